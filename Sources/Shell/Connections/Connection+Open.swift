import Essentials
import EtcdAPI
import EtcdClient
import Keyspace
import ShellLanguage
import ShellOutput
import ShellTerminal

extension RemoteEtcd: RemoteReader {}

extension Connection {
  /// Returns a copy that has the user's password. Like etcdctl, prompts for the password if none was given.
  ///
  /// - Parameter isInputTaken: whether standard input belongs to the command, so that only a terminal can be asked.
  package func withPassword(isInputTaken: Bool) throws(ShellError) -> Connection {
    guard let user, password == nil else { return self }
    let prompt = "Password for \(user): "
    guard let typed = try isInputTaken ? Secret.ask(prompt) : Secret.read(prompt) else { throw noPassword(user) }
    var complete = self
    complete.password = typed
    return complete
  }

  package static let authenticationIsDisabled =
    "authentication is disabled: every client has full access until you run `auth enable`"

  /// The line that etcdctl logs if the server ignores the user.
  private static func etcdctlWarning() -> String {
    let time = Date.now.formatted(Date.ISO8601FormatStyle(includingFractionalSeconds: true))
    return """
      {"level":"warn","ts":"\(time)","logger":"etcd-client","msg":"retrying of unary invoker failed",\
      "method":"\(RPCs.authenticate.path)","attempt":0,\
      "error":"rpc error: code = FailedPrecondition desc = \(EtcdError.authNotEnabled.message)"}
      """
  }

  private func noPassword(_ user: String) -> ShellError {
    .badArguments(
      "no password was specified for user \(user)",
      remedy: "pass `--user \(user):PASSWORD` or --password, or set the environment variable ETCDCTL_PASSWORD")
  }

  /// Creates a client for these nodes. It connects on the first call.
  ///
  /// - Parameter console: receives the log of `--debug`.
  package func makeClient(_ console: Console) throws -> RemoteEtcd {
    var configuration = RemoteEtcd.Configuration(endpoints: endpoints)
    // In etcdctl zero means no limit. Then only the command timeout applies.
    configuration.dialTimeout = dialTimeout == .zero ? CommandTimeout.unlimited : dialTimeout
    configuration.commandTimeout = commandTimeout
    configuration.keepAliveInterval = keepAliveTime
    configuration.keepAliveTimeout = keepAliveTimeout
    var tls = RemoteEtcd.TLS()
    tls.caFile = caFile
    tls.certificateFile = certificateFile
    tls.keyFile = keyFile
    addConfiguredFiles(to: &tls)
    let hasTLSFile = tls.caFile != nil || tls.certificateFile != nil || tls.keyFile != nil
    let impliesTLS = hasTLSFile || serverName != nil || !allowsPlaintext
    if impliesTLS || skipsVerification {
      tls.serverName = serverName
      tls.skipsVerification = skipsVerification
      // As in etcdctl, skipping verification doesn't enable TLS.
      tls.coversBareEndpoints = impliesTLS
      configuration.tls = tls
    }
    if let user {
      guard let password else { throw noPassword(user) }
      configuration.user = RemoteEtcd.User(name: user, password: password)
    }
    configuration.token = token
    configuration.roster = roster
    configuration.tunnel = try sshDestination.map(SSHTunnel.to)
    configuration.improveRemedy = { remedy(for: $0, at: $1, insteadOf: $2) }
    configuration.waitsForFirstServer = followsEtcdctl
    configuration.allowsClearProxyPassword = followsEtcdctl
    if isDialTimeoutExplicit, !followsEtcdctl { configuration.startupDeadline = .now + dialTimeout }
    if reportsProblems {
      configuration.waitObserver = RemoteEtcd.WaitObserver { failure in
        guard let failure else { return console.writeErrorLine("connected") }
        console.writeErrorLine("waiting: \(failure.message): \(failure.cause ?? "")")
      }
      configuration.onAuthDisabled = { [followsEtcdctl] in
        console.writeErrorLine(followsEtcdctl ? Self.etcdctlWarning() : Connection.authenticationIsDisabled)
      }
    }
    if isDebugging { configuration.observer = { console.writeErrorLine("debug: \($0.text)") } }
    do throws(EtcdError) {
      return try RemoteEtcd(configuration)
    } catch {
      // etcdctl exits with status 128 for an unusable file, and with 1 for an unreachable address.
      var refusal = ShellError(error)
      if impliesTLS { refusal.status = ExitStatus.badArguments }
      explainMissingTLSFile(in: &refusal)
      throw refusal
    }
  }

  /// The text that follows the endpoints in messages; empty for a direct connection.
  package var routeText: String { sshDestination.map { " through ssh \($0)" } ?? "" }

  /// The cluster's name at the prompt: its context, `local:HOST`, `ssh:HOST`, or `FIRST-ENDPOINT (COUNT)`.
  package var promptLabel: String {
    if let context { return context }
    let addresses = endpoints.count > 1 ? "\(endpoints[0]) (\(endpoints.count))" : endpoints[0]
    let wasFoundOnHost = localSource == .knownLocations && usesConfiguredEndpoints
    guard let sshHost else { return wasFoundOnHost ? "local:\(Self.localHostName)" : addresses }
    let isHostsOwnCluster = endpoints == Self.defaultEndpoints || wasFoundOnHost
    return isHostsOwnCluster ? "ssh:\(sshHost)" : "ssh:\(sshHost) \(addresses)"
  }
}

extension RemoteEtcd.CallReport {
  /// `KV/Range at 127.0.0.1:2379 took 812 µs`, `Lease/LeaseRevoke at … failed after 1.20 ms: …`
  fileprivate var text: String {
    let name = method.split(separator: ".").last ?? method[...]
    guard let failure else { return "\(name) at \(endpoint) took \(Timing.text(took))" }
    return "\(name) at \(endpoint) failed after \(Timing.text(took)): \(failure)"
  }
}
