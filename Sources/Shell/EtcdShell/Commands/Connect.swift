import Connections
import EtcdAPI
import EtcdClient
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

extension Command {
  static let connect = Command(
    "connect", group: .session, summary: "Connects the session to different endpoints",
    parameters: [Parameter("endpoint", .endpoint, optional: true, repeated: true)],
    flags: Flag.list(Confirmation.yes) + GlobalFlags.host + GlobalFlags.identity,
    details: """
      Separate the endpoints with commas or spaces. The session keeps its current SSH host and certificates unless you
      override them with flags. Use `--ssh none` to stop using an SSH host.

      With --local, the endpoints, certificates and user come from the machine's configuration instead. See `help
      connecting`.

      Connecting stops background watches. If the session is using an in-memory node, the node and its keys are
      discarded. In an interactive session, etch asks for confirmation before any keys are lost.

      In an embedded cluster, `connect NODE` keeps the cluster running, and sends your reads and writes
      to that node only. Use `connect all` to return to the whole cluster. See `help fault-lab` for an example.

      Your credentials are not sent if you leave the cluster that they were given for, or switch from TLS to an
      unencrypted endpoint. Pass --user to log in anyway. They are sent again when you return to their endpoints.
      """,
    examples: ["connect 10.0.0.1:2379,10.0.0.2:2379"], effects: .connects, place: .session,
    options: ConnectOptions.self
  ) { options, invocation in
    var endpoints = options.endpoints
    if let word = invocation.words.first, endpoints.isEmpty {
      throw ShellError.badArguments("\"\(word.shown)\" does not contain an endpoint", at: word)
    }
    let mayNameNodes = !options.hasHostFlag && !endpoints.contains { $0.contains(":") }
    if mayNameNodes, invocation.session.node.growsOnDemand { try await invocation.session.growIntoCluster() }
    if mayNameNodes, let lab = invocation.session.node.lab,
      Set(endpoints).isSubset(of: lab.members.map(\.name) + ["all", "leader"])
    {
      return try invocation.connect(toNodes: endpoints, of: lab)
    }
    if invocation.isTypedAtPrompt, !options.hasHostFlag { endpoints = await invocation.resolvingMemberNames(endpoints) }
    try await invocation.confirmSwitching()
    var connection = invocation.session.connection
    connection.rememberCredentials()
    connection.context = nil
    connection.readOnlyContext = nil
    if invocation.isGiven(GlobalFlags.user) { connection.password = nil }
    try connection.apply(invocation.flags)
    // With explicit endpoints, a new SSH host may be just a jump host, so don't look for etcd's configuration there.
    let changesHost = connection.sshHost != invocation.session.connection.sshHost
    if changesHost, !endpoints.isEmpty, !invocation.isGiven(GlobalFlags.local) { connection.localSource = nil }
    connection.retarget(to: endpoints)
    await invocation.protectCredentialsFromOtherCluster(&connection)
    connection = try await connection.withHostAccess(reportingTo: invocation.session.console)
    if !invocation.isGiven(GlobalFlags.local) { invocation.protectCredentialsFromPlaintext(&connection) }
    if !connection.hasCredentials, let earlier = invocation.earlierLogin(at: connection) {
      connection.restoreCredentials(of: earlier)
    }
    try await invocation.session.connect(by: try await connection.completed(in: invocation.session))
    invocation.console.writeErrorLine("connected to \(invocation.session.node.name)")
  }
}

private struct ConnectOptions: CommandOptions {
  let endpoints: [String]
  let hasHostFlag: Bool  // True with --local or --ssh.

  init(_ arguments: some Arguments) throws {
    try Connection.rejectFileAfterBareLocal(arguments.words.first, after: arguments.flags)
    endpoints = arguments.words.flatMap { Connection.endpoints(in: $0.text) }
    hasHostFlag = GlobalFlags.host.contains { arguments.isGiven($0) }
    guard arguments.words.isEmpty, !hasHostFlag else { return }
    throw ShellError.badArguments(
      "connect needs an endpoint, --local or --ssh",
      usage: arguments.command.usage)
  }
}

extension Invocation {
  /// Replaces the names of the remote cluster's members by their client URLs.
  fileprivate func resolvingMemberNames(_ endpoints: [String]) async -> [String] {
    guard !session.node.isEmbedded, endpoints.contains(where: { !$0.contains(":") }) else { return endpoints }
    let list = await CommandTimeout.$current.withValue(.seconds(1)) { try? await etcd.memberList(MemberListRequest()) }
    return endpoints.map { name in list?.members.first { $0.name == name }?.clientUrls.first ?? name }
  }

  fileprivate func connect(toNodes names: [String], of lab: any Lab) throws(ShellError) {
    if let flag = GlobalFlags.identity.first(where: { isGiven($0) }) {
      throw .badArguments("--\(flag.name) does not apply to the nodes of an embedded cluster", at: word(of: flag))
    }
    if names == ["all"] || Set(names) == Set(etcd.endpoints) {
      try session.pin(to: nil)
      return console.writeErrorLine("connected to the whole cluster")
    }
    let argument = words[0]
    guard names.count == 1 else {
      throw .badArguments("cannot connect to only some of the nodes", remedy: "specify one node, or all", at: argument)
    }
    let name = names == ["leader"] ? lab.quorum.leader : names[0]
    guard let name else { throw ShellError("there is no leader", cause: "\(lab.quorum)", at: argument) }
    guard etcd.endpoints.contains(name) else {
      throw ShellError("\(name) has not been started", run: ["lab start \(name)"], at: argument)
    }
    try session.pin(to: name)
    console.writeErrorLine("connected to \(name); use `connect all` to return to the whole cluster")
  }

  /// True if the credentials are the session's, and not given on this line.
  private func inheritsCredentials(_ connection: Connection) -> Bool {
    connection.hasCredentials && !isGiven(GlobalFlags.user) && !isGiven(GlobalFlags.password)
      && connection.token == session.connection.token
  }

  /// Drops the session's credentials, unless the cluster stays the same or they weren't given for one.
  fileprivate func protectCredentialsFromOtherCluster(_ connection: inout Connection) async {
    guard inheritsCredentials(connection), connection.credentialSource != nil || !session.node.isEmbedded else {
      return
    }
    if connection.sshHost == session.connection.sshHost, await session.isConnected(to: connection.endpoints) { return }
    let cluster =
      switch connection.credentialSource {
      case .context(let name): "the cluster of context \(name)"
      case .configuration: "the cluster of the configuration that --local read"
      case nil: "the same cluster"
      }
    dropCredentials(of: &connection, because: "this may not be \(cluster)")
  }

  /// Drops the credentials if a new endpoint has no TLS, although the session used TLS there or everywhere.
  fileprivate func protectCredentialsFromPlaintext(_ connection: inout Connection) {
    guard inheritsCredentials(connection), let current = etcd.unwrapped as? RemoteEtcd else { return }
    let secured = current.givenEndpoints.filter(current.usesTLS)
    func hadTLS(_ endpoint: String) -> Bool {
      secured == current.givenEndpoints || Session.addresses([endpoint]).isSubset(of: Session.addresses(secured))
    }
    guard !secured.isEmpty, let next = try? session.open(connection).etcd.unwrapped as? RemoteEtcd,
      let endpoint = next.givenEndpoints.first(where: { !next.usesTLS(at: $0) && hadTLS($0) })
    else { return }
    dropCredentials(of: &connection, because: "\(endpoint) does not use TLS")
  }

  /// The connection with whose credentials the session last used these endpoints; nil if they would lose their TLS.
  fileprivate func earlierLogin(at connection: Connection) -> Connection? {
    guard !isGiven(GlobalFlags.password), !connection.endpoints.isEmpty else { return nil }
    return connection.earlierLogins.last { earlier in
      earlier.sshHost == connection.sshHost
        && connection.endpoints.allSatisfy { endpoint in
          earlier.endpoints.contains { known in
            Session.addresses([known]) == Session.addresses([endpoint])
              && (connection.usesTLS(at: endpoint) || !earlier.usesTLS(at: known))
          }
        }
    }
  }

  private func dropCredentials(of connection: inout Connection, because reason: String) {
    connection.dropCredentials()
    guard earlierLogin(at: connection) == nil else { return }
    console.writeErrorLine(Connection.credentialsAreWithheld(because: reason))
  }
}
