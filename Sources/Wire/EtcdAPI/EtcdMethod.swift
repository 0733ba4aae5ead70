/// A type-erased description of an RPC, for use in tables of all methods.
public struct EtcdMethod: Sendable {
  public enum Streaming: String, Sendable {
    case unary
    case server = "server_stream"
    case both = "bidi_stream"
  }

  public enum Effect: Sendable {
    case reads
    case writes
    /// Calling it twice has the same result as calling it once.
    case writesIdempotently
  }

  /// The gRPC path, such as `/etcdserverpb.KV/Range`.
  public let path: String
  public let streaming: Streaming
  public let effect: Effect
  /// Full names of the messages, for `MessageSchema`.
  public let request: String
  public let response: String
  /// The paths in the JSON gateway, below `/v3`.
  public let gatewayPaths: [String]

  /// The service name, such as `etcdserverpb.KV`.
  public var service: String { String(path.dropFirst().prefix { $0 != "/" }) }
  /// The method name, such as `Range`.
  public var name: String { String(path[path.index(after: path.lastIndex(of: "/")!)...]) }

  public var retryPolicy: RetryPolicy { effect == .writes ? .writeOnce : .repeatable }
}
