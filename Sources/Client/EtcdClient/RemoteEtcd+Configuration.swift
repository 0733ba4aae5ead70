import EtcdAPI

extension RemoteEtcd {
  /// The settings for connecting to a cluster. The defaults are etcdctl's.
  public struct Configuration: Sendable {
    /// The endpoints in etcdctl's formats: `HOST:PORT`, `http://…`, `https://…`, `unix://…`.
    public var endpoints: [String]
    /// The time limit for an endpoint to accept a connection.
    public var dialTimeout: Duration = .seconds(2)
    /// The time limit for a unary call, including all attempts.
    public var commandTimeout: Duration = .seconds(5)
    /// The time after which a silent server is sent a PING, while calls are open. At least 10 s, because etcd closes
    /// connections with more than one PING every 5 s.
    public var keepAliveInterval: Duration = .seconds(10)
    public var keepAliveTimeout: Duration = .seconds(6)
    /// How often a watch requests a progress notification, or checks that its member is up to date.
    public var watchProgressInterval: Duration = .seconds(5)
    public var tls: TLS?
    public var user: User?
    /// Called once if the server has authentication disabled and so ignores the user. Called on any thread.
    public var onAuthDisabled: @Sendable () -> Void = {}
    /// A token to send instead of one that the server gives a user (`--auth-jwt-token`).
    public var token: String?
    /// Called on any thread for every attempt of a call once it has ended, and for a stream once it is open.
    public var observer: (@Sendable (CallReport) -> Void)?
    public var waitObserver: WaitObserver?
    /// Lets the first call wait until a server has started. Otherwise it fails once all endpoints have failed.
    public var waitsForFirstServer = false
    /// Sends the password of an `https://` proxy without TLS, as etcdctl does, instead of refusing it.
    package var allowsClearProxyPassword = false
    /// The time until which the first call waits for a server that is still starting. The call's timeout begins later.
    package var startupDeadline: ContinuousClock.Instant?
    /// Lets the client fail over to other members of the cluster.
    package var roster: MemberRoster?
    /// The tunnel that carries every connection. Addresses are then resolved on the SSH host.
    package var tunnel: SSHTunnel?
    /// Returns the remedy to show for a failed connection. Called on any thread.
    package var improveRemedy: RemedyImprover = { _, _, remedy in remedy }

    package typealias RemedyImprover =
      @Sendable (EtcdError.ConnectionProblem, _ endpoint: String, _ remedy: String) -> String

    public init(endpoints: [String] = ["127.0.0.1:2379"]) { self.endpoints = endpoints }
  }

  /// The TLS settings for `https` endpoints and, by default, for those without a scheme.
  public struct TLS: Sendable {
    /// A PEM file with the trusted CAs (`--cacert`); nil for those of the system.
    public var caFile: String?
    /// The PEM files with this client's certificate chain and its key (`--cert`, `--key`).
    public var certificateFile: String?
    public var keyFile: String?
    /// The contents of those files that are not on this machine, by name.
    package var filesInMemory: [String: [UInt8]] = [:]
    /// The name that the server's certificate must contain, instead of the endpoint's host (`--server-name`).
    public var serverName: String?
    /// Accepts any server certificate (`--insecure-skip-tls-verify`).
    public var skipsVerification = false
    /// Uses TLS for endpoints without a scheme.
    public var coversBareEndpoints = true

    public init() {}
  }

  /// Receives a report when a call has to wait for a connection.
  public struct WaitObserver: Sendable {
    /// The time after which a wait is reported.
    public var reportDelay: Duration
    /// Called with the reason, and with nil once there is a connection. Called on any thread.
    public var report: @Sendable (EtcdError?) -> Void

    public init(reportDelay: Duration = .seconds(10), report: @escaping @Sendable (EtcdError?) -> Void) {
      self.reportDelay = reportDelay
      self.report = report
    }
  }

  /// The result of one attempt of a call.
  public struct CallReport: Sendable {
    /// The path of the RPC, such as `/etcdserverpb.KV/Range`.
    public var method: String
    public var endpoint: String
    public var took: Duration
    /// The error message if the attempt failed.
    public var failure: String?
  }

  public struct User: Sendable {
    public var name: String
    public var password: String

    public init(name: String, password: String) {
      self.name = name
      self.password = password
    }
  }
}
