import EtcdClient
import GoText
import ShellFlags
import ShellLanguage

/// How to reach remote nodes: etcdctl's connection flags and `--server-name`, from the command line or from ETCDCTL_
/// variables.
package struct Connection: Sendable, Equatable {
  /// Empty if neither the flag nor the variable was given.
  package var endpoints: [String] = [] { didSet { if endpoints != oldValue { roster = nil } } }
  /// The members to fail over to when these endpoints fail. Set only for an interactive session.
  package var roster: MemberRoster?
  /// True in an interactive session, where remedies suggest commands instead of flags.
  package private(set) var isAtPrompt = false
  /// The name of the context (a saved set of connection settings) that the endpoints come from.
  package var context: String? { didSet { if context == nil { color = nil } } }
  /// The context that this connection began with, even if its endpoints have been replaced since.
  private(set) var baseContext: String?
  /// The flags that a suggested command needn't repeat, because the context or a default supplies them.
  var impliedFlags: [[String]] = []
  /// The name of the context, if it is read-only. Unlike `context`, this is kept when `--endpoints` overrides it.
  package var readOnlyContext: String?
  /// The background color of the cluster's name at the prompt.
  package var color: ClusterColor?
  /// Where to look up the endpoints, if they aren't given.
  package var discovery = ServiceDiscovery()
  var acceptsPlaintextDiscovery = true
  /// The value of `--ssh`.
  package internal(set) var sshDestination: String?
  /// The SSH tunnel. It is opened on first use, so that merely defining a context doesn't keep ssh running.
  package internal(set) var tunnel: SSHTunnel?
  /// The value of `--local`.
  package var localSource: LocalConfiguration.Source?
  /// The settings that `--local` has found; nil until they have been read.
  package internal(set) var localConfiguration: LocalConfiguration?
  /// The root directory for the paths that `--local` reads. With the default value, no file is found.
  package var localRoot = "/dev/null"
  package var caFile: String?
  package var certificateFile: String?
  package var keyFile: String?
  /// The name expected in the server's certificate, if it isn't the endpoint's host.
  package var serverName: String?
  package var user: String?
  package var password: String? { didSet { isPasswordTiedToUser = false } }
  /// True if the password was given as `name:password`. Another user doesn't inherit it then.
  private var isPasswordTiedToUser = false
  /// Where the user name, password or token came from; nil if they were given directly to this session.
  package internal(set) var credentialSource: CredentialSource?
  /// A token to use instead of a user and password.
  package var token: String?
  /// Earlier connections of the session, whose credentials are withheld until it returns to their endpoints.
  package private(set) var earlierLogins: [Connection] = []
  var dialTimeout = Duration.seconds(2)
  var isDialTimeoutExplicit = false
  var keepAliveTime = Duration.seconds(2)
  var keepAliveTimeout = Duration.seconds(6)
  package var commandTimeout = Duration.seconds(5)
  var skipsVerification = false
  package var allowsPlaintext = true
  package var isDebugging = false
  /// True if the program runs under the name etcdctl. The first command then waits for a server to start.
  package var followsEtcdctl = false
  /// Whether to report on standard error that a command is waiting for a connection, or that authentication is
  /// disabled. The prompt and `login` have their own messages for these cases.
  package var reportsProblems = false

  package enum CredentialSource: Sendable, Equatable {
    case context(String)
    /// The files that `--local` has read.
    case configuration
  }

  package enum ClusterColor: String, FlagChoice {
    case red, yellow, green, blue, magenta, cyan

    /// The parameters of an SGR sequence.
    package var style: String {
      switch self {
      case .red: "1;97;41"
      case .yellow: "30;43"
      case .green: "30;42"
      case .blue: "1;97;44"
      case .magenta: "1;97;45"
      case .cyan: "30;46"
      }
    }
  }

  package static let defaultEndpoints = ["127.0.0.1:2379"]

  package init() {}

  /// Records that the current settings define a context, so that suggested commands can use its name instead of flags.
  package mutating func define(asContext name: String) {
    context = name
    baseContext = name
    var shown = self
    shown.user = shownUser
    impliedFlags = shown.flags
    if hasCredentials { credentialSource = .context(name) }
  }

  /// The user's name for messages. The text after a colon may be a password, although it is sent as part of the name.
  package var shownUser: String? { user.map { $0.contains(":") ? "\($0.prefix { $0 != ":" }):***" : $0 } }

  package var hasCredentials: Bool { user != nil || token != nil }

  package mutating func dropCredentials() {
    user = nil
    password = nil
    token = nil
    credentialSource = nil
  }

  /// Call this before leaving the endpoints.
  package mutating func rememberCredentials() {
    guard hasCredentials else { return }
    var login = self
    login.earlierLogins = []
    earlierLogins.removeAll { $0.endpoints == login.endpoints && $0.sshHost == login.sshHost }
    earlierLogins.append(login)
  }

  package mutating func restoreCredentials(of earlier: Connection) {
    user = earlier.user
    password = earlier.password
    isPasswordTiedToUser = earlier.isPasswordTiedToUser
    token = earlier.token
    credentialSource = earlier.credentialSource
  }

  package static func credentialsAreWithheld(because reason: String) -> String {
    "\(reason), so your credentials are not sent; to log in anyway, pass --user"
  }

  /// True if TLS is used for an endpoint without a scheme.
  package var hasTLSOptions: Bool {
    caFile != nil || certificateFile != nil || serverName != nil || keyFile != nil || !allowsPlaintext
  }

  package func usesTLS(at endpoint: String) -> Bool {
    let scheme = endpoint.lowercased().prefix { $0 != ":" }
    return ["https", "unixs"].contains(scheme) || (scheme != "http" && hasTLSOptions)
  }

  /// The first endpoint without TLS, if `earlier` used TLS for all of its endpoints.
  package func plaintextEndpoint(after earlier: Connection) -> String? {
    guard !earlier.endpoints.isEmpty, earlier.endpoints.allSatisfy(earlier.usesTLS) else { return nil }
    return endpoints.first { !usesTLS(at: $0) }
  }

  package mutating func useDefaultEndpoints() {
    endpoints = Self.defaultEndpoints
    impliedFlags.append(["--\(GlobalFlags.endpoints.flag.name)"] + endpoints)
  }

  /// Splits a list of endpoints at its commas. Ignores spaces and quotes around each.
  package static func endpoints(in text: String) -> [String] {
    let isPadding: (Character) -> Bool = { $0.isWhitespace || $0 == "\"" || $0 == "'" }
    return text.split(separator: ",").compactMap { part in
      guard let first = part.firstIndex(where: { !isPadding($0) }), let last = part.lastIndex(where: { !isPadding($0) })
      else { return nil }
      return String(part[first...last])
    }
  }

  /// Returns a copy for an interactive session, which tracks the cluster's members so that it can fail over.
  package func forInteractiveSession() -> Connection {
    var connection = self
    connection.roster = MemberRoster()
    connection.isAtPrompt = true
    return connection
  }

  /// Whether any setting selects a cluster to connect to.
  package var specifiesCluster: Bool {
    !endpoints.isEmpty || !discovery.domain.isEmpty || localSource != nil || sshDestination != nil
  }

  /// Returns a copy with the endpoints from the SRV records of the discovery domain, if one is set. As in etcdctl,
  /// they replace any endpoints that were given.
  package func withDiscoveredEndpoints() async throws -> Connection {
    if discovery.domain.isEmpty { return self }
    var resolved = self
    resolved.endpoints = try await discovery.endpoints()
    resolved.discovery = ServiceDiscovery()
    if !acceptsPlaintextDiscovery {
      resolved.endpoints.removeAll { !$0.hasPrefix("https:") }
      if resolved.endpoints.isEmpty {
        throw ShellError(
          "the SRV records of \(discovery.domain) do not list any TLS endpoints",
          remedy: "remove --insecure-discovery=false, or specify the addresses with --endpoints")
      }
      // With secure discovery, the servers' certificates have to be valid for the domain.
      resolved.serverName = serverName ?? discovery.domain
    }
    return resolved
  }

  /// Returns a copy with only the timeouts and reporting options: no endpoints, certificates or credentials.
  package func keepingOnlyTimeoutsAndReporting() -> Connection {
    var connection = Connection()
    connection.dialTimeout = dialTimeout
    connection.isDialTimeoutExplicit = isDialTimeoutExplicit
    connection.keepAliveTime = keepAliveTime
    connection.keepAliveTimeout = keepAliveTimeout
    connection.commandTimeout = commandTimeout
    connection.isDebugging = isDebugging
    connection.followsEtcdctl = followsEtcdctl
    connection.reportsProblems = reportsProblems
    return connection
  }

  /// Sets the user from etcdctl's notation, `NAME` or `NAME:PASSWORD`.
  ///
  /// - Parameter separatePassword: a password from the same source. As in etcdctl, the whole text is then the name.
  package mutating func setUser(_ text: String, password separatePassword: String? = nil) {
    let splitCount = separatePassword?.isEmpty == false ? 0 : 1
    let parts = text.split(separator: ":", maxSplits: splitCount, omittingEmptySubsequences: false).map(String.init)
    if parts[0] != user, isPasswordTiedToUser { password = nil }
    user = parts[0]
    token = nil
    credentialSource = nil
    if parts.count == 2 {
      password = parts[1]
      isPasswordTiedToUser = true
    } else if let separatePassword {
      password = separatePassword
    }
  }

  /// Copies the password of `other` if this connection has none, unless `other` names a different user.
  package mutating func takePassword(from other: Connection) {
    guard password == nil, let user, other.user == nil || other.user == user else { return }
    password = other.password
  }

  package mutating func takeCredentials(from flags: FlagValues) {
    if let text = flags.given(GlobalFlags.user) {
      setUser(text, password: flags.given(GlobalFlags.password))
    } else if let text = flags.given(GlobalFlags.password) {
      password = text
      credentialSource = nil
    }
  }

  package mutating func apply(_ flags: FlagValues) throws(ShellError) {
    if let value = flags.given(GlobalFlags.ssh) { try setSSHDestination(value) }
    if let value = flags.given(GlobalFlags.local) { try setLocalSource(value) }
    if flags.isGiven(GlobalFlags.endpoints) {
      endpoints = flags.all(GlobalFlags.endpoints).flatMap(Self.endpoints)
      context = nil
      if endpoints.isEmpty {
        throw .badArguments(
          "--endpoints contains no address",
          remedy: "specify at least one address, such as `--endpoints 127.0.0.1:2379`")
      }
    }
    caFile = flags.given(GlobalFlags.caFile) ?? caFile
    certificateFile = flags.given(GlobalFlags.certificateFile) ?? certificateFile
    keyFile = flags.given(GlobalFlags.keyFile) ?? keyFile
    if let name = flags.given(GlobalFlags.serverName) {
      if name.isEmpty {
        throw .badArguments(
          "--server-name is empty",
          remedy: "specify the host name in the server's certificate, such as `--server-name etcd.example.com`")
      }
      serverName = name
    }
    takeCredentials(from: flags)
    if let text = flags.given(GlobalFlags.token) {
      // A token that was read from a file often ends with a newline, which no HTTP/2 header may contain.
      let trimmed = String(text.trimmingWhitespace())
      guard trimmed.utf8.allSatisfy({ $0 >= UInt8(ascii: " ") }) else {
        throw .badArguments(
          "--\(GlobalFlags.token.flag.name) contains a line break or another control character",
          remedy: "pass only the token, on one line")
      }
      token = trimmed
      user = nil
      credentialSource = nil
    }
    dialTimeout = flags.given(GlobalFlags.dialTimeout) ?? dialTimeout
    if flags.isGiven(GlobalFlags.dialTimeout) { isDialTimeoutExplicit = true }
    keepAliveTime = flags.given(GlobalFlags.keepAliveTime) ?? keepAliveTime
    keepAliveTimeout = flags.given(GlobalFlags.keepAliveTimeout) ?? keepAliveTimeout
    commandTimeout = flags.given(GlobalFlags.commandTimeout) ?? commandTimeout
    skipsVerification = flags.given(GlobalFlags.skipsVerification) ?? skipsVerification
    allowsPlaintext = flags.given(GlobalFlags.allowsPlaintext) ?? allowsPlaintext
    isDebugging = flags.given(GlobalFlags.debug) ?? isDebugging
    discovery.domain = flags.given(GlobalFlags.discoveryDomain) ?? discovery.domain
    discovery.cluster = flags.given(GlobalFlags.discoveryName) ?? discovery.cluster
    acceptsPlaintextDiscovery = flags.given(GlobalFlags.insecureDiscovery) ?? acceptsPlaintextDiscovery
  }
}
