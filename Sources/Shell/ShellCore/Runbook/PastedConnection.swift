import Connections
import EtcdAPI
import ShellFlags
import ShellLanguage

/// The cluster and user that a pasted line names. The line may run only if they are the session's.
///
/// The check never contacts the named endpoints. It compares addresses, because separate clusters can have the same ID.
struct PastedConnection {
  private let session: Session
  private var requested = Connection()
  private var context: String?
  /// The value of `--ssh`. If it is nil, the line is assumed to be for the session's SSH host.
  private var sshValue: String?
  /// The connection variables in the line's environment. Errors list them, since an earlier line may have set them.
  private var variableNames: [String] = []
  /// True if an `export` line has set a connection variable.
  private let hasExportedVariables: Bool

  /// Nil if the line has no connection flag or variable, and so agrees with any session.
  ///
  /// - Parameter expand: replaces the variables in a value.
  init?(
    environment: [String: Word], flags: [(flag: Flag, value: Word)], in session: Session,
    exported: [String: Word], expand: (Word) -> Word?
  ) throws(ShellError) {
    guard !flags.isEmpty || environment.keys.contains(where: { Self.flagsByVariable[$0] != nil }) else { return nil }
    self.session = session
    hasExportedVariables = exported.keys.contains { Self.flagsByVariable[$0] != nil }
    let fromEnvironment = environment.sorted { $0.key < $1.key }.compactMap { name, value in
      Self.flagsByVariable[name].map { (flag: $0, value: value) }
    }
    variableNames = environment.keys.filter { Self.flagsByVariable[$0] != nil }.sorted()
    for source in [fromEnvironment, flags] {  // Flags come last, so that they override the environment.
      var values = FlagValues()
      // Drop the password, also from `USER:PASSWORD`, because the session is already logged in.
      for (flag, value) in source where flag.name != GlobalFlags.password.flag.name {
        var value = value
        if flag.role == .account { value = value.part(value.bytes.prefix { $0 != UInt8(ascii: ":") }.indices) }
        guard let expanded = expand(value) else {
          throw ShellError(
            "the command was not run, because --\(flag.name) uses a variable that is not set",
            remedy: session.mode == .prompt
              ? "set the variable with `NAME=VALUE`, or remove the flag to use \(session.node.name)"
              : "set the variable with `-v NAME=VALUE`, or remove the flag")
        }
        try values.set(flag, to: expanded.bytes, word: expanded)
      }
      try requested.apply(values)
      sshValue = values.given(GlobalFlags.ssh)
      context = values.given(GlobalFlags.context) ?? context
    }
    // `--ssh` without endpoints or a context selects the etcd on that host, which `retarget` does for an empty list.
    if sshValue != nil, context == nil { requested.retarget(to: requested.endpoints) }
  }

  private static let flagsByVariable: [String: Flag] = {
    let flags = GlobalFlags.connection.filter { flag in GlobalFlags.withVariable.contains { $0.name == flag.name } }
    let v2Pairs = V2GlobalFlags.flags.compactMap { flag in
      V2GlobalFlags.successor(ofVariable: flag.variable).map { (flag.variable, $0) }
    }
    return Dictionary(flags.map { ($0.variable, $0) } + v2Pairs) { first, _ in first }
  }()

  /// Throws an error that says how to connect, unless the session already uses the requested cluster and user.
  ///
  /// - Parameter needsSameEndpoints: true for commands such as `defrag`, for which another member is no substitute.
  func verify(needsSameEndpoints: Bool) async throws {
    let current = session.node.isEmbedded ? Connection() : session.connection
    if let context, context != current.context { throw mismatch("another context", run: ["use \(context)"]) }
    if !requested.discovery.domain.isEmpty {
      throw mismatch("a discovery domain (--discovery-srv)", run: [.system("etch \(arguments: requested.arguments())")])
    }
    if sshValue != nil, requested.sshHost != current.sshHost { throw mismatch("another SSH host", run: connectCommand) }
    if let source = requested.localSource {  // `--local` must name the session's configuration and endpoints.
      let hasOtherEndpoints = requested.endpoints.isEmpty && !current.usesConfiguredEndpoints
      if source != current.localSource || hasOtherEndpoints {
        throw mismatch("another configuration", run: connectCommand)
      }
    }
    if !requested.endpoints.isEmpty, await !session.isConnected(to: requested.endpoints, exactly: needsSameEndpoints) {
      throw mismatch("other endpoints", run: connectCommand)
    }
    for field in [\Connection.user, \.token, \.certificateFile, \.caFile, \.serverName] {
      guard let value = requested[keyPath: field], value != current[keyPath: field] else { continue }
      if field == \.caFile, value == current.localConfiguration?.ca?.path { continue }
      if field == \.certificateFile, await isEquivalentToConfiguredCertificate(value, of: current) { continue }
      throw mismatch("another user or other certificates", run: connectCommand)
    }
  }

  /// True for the certificate that `--local` found, or for any other that is used with the same CA while auth is off.
  private func isEquivalentToConfiguredCertificate(_ path: String, of current: Connection) async -> Bool {
    guard current.certificateFile == nil, let configuration = current.localConfiguration else { return false }
    if path == configuration.certificate?.path { return true }
    guard let ca = configuration.ca, requested.caFile == ca.path else { return false }
    return (try? await session.etcd.authStatus(AuthStatusRequest()).enabled) == false
  }

  /// The `connect` command to suggest. It omits the password, which `connect` asks for.
  private var connectCommand: [SuggestedCommand] {
    var endpoints = requested.endpoints
    if endpoints.isEmpty, requested.localSource == nil {
      endpoints = session.node.isEmbedded ? Connection.defaultEndpoints : session.connection.endpoints
    }
    var identity = Connection()
    for field in [\Connection.user, \.certificateFile, \.keyFile, \.caFile, \.serverName] {
      identity[keyPath: field] = requested[keyPath: field]
    }
    var arguments = endpoints.isEmpty ? [] : [endpoints.joined(separator: ",")]
    if let sshValue { arguments += ["--\(GlobalFlags.ssh.flag.name)", sshValue] }
    if let local = requested.localArgument { arguments.append(local) }
    arguments += identity.arguments()
    return ["connect \(arguments: arguments)"]
  }

  private func mismatch(_ subject: String, run commands: [SuggestedCommand]) -> any Error {
    var cause = "this session uses \(session.node.name)"
    if !variableNames.isEmpty {
      cause += ", and the command's environment sets \(variableNames.joined(separator: ", "))"
    }
    var error = ShellError(
      "the command was not run, because it specifies \(subject)", cause: cause,
      remedy: "connect first, and then repeat the command", run: commands)
    if session.script[\.isSeed] {
      error.remedy = "remove the line's connection settings, or give the embedded node that address with --listen"
      error.commands = []
    } else if session.mode == .script, hasExportedVariables {
      // Suggest no command, because it would put the values of exported variables into the script's log.
      error.remedy = "set these variables before you start etch, or pass the corresponding flags to etch"
      error.commands = []
    }
    return SecretMask((["connect"] + requested.endpoints).map { Word($0) }, table: session.table).applied(to: error)
  }
}
