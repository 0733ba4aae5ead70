/// How the shell's embedded nodes are configured, and where they serve other clients.
public struct EmbeddedOptions: Sendable {
  /// URLs, `HOST:PORT`, `:PORT` or `PORT`. They replace the client URLs of ``configFile``.
  public var addresses: [String]
  /// Whether to listen on a free local port if there are no other addresses.
  public var needsPort = false
  /// The path of a configuration file in etcd's format.
  public var configFile: String?
  /// Whether a script must load the initial data (the seed) before the nodes are reported as ready.
  public var awaitsSeed = false
  /// Whether the session never writes. Other clients still may.
  public var isReadOnly = false
  /// Tells the user that a private port has refused a client.
  public var reportRefusal: @Sendable (EtcdError) -> Void = { _ in }

  public init(addresses: [String] = []) { self.addresses = addresses }

  public var listens: Bool { needsPort || !addresses.isEmpty }
}
