import EtcdClient
import Keyspace
import ShellCore
import ShellLanguage

extension Command {
  static let connect = Command(
    "connect", group: .session, summary: "Connects to other nodes",
    parameters: [Parameter("endpoint", .endpoint, repeated: true)],
    flags: Flag.list(Confirmation.yes) + GlobalFlags.identity,
    details: """
      Separate endpoints with commas or blanks. Certificates and user stay the same, unless flags name others.
      From TLS to plain text, the prompt leaves the credentials behind unless --user is given, and a script warns.
      Stops background watches, and discards an in-memory node with its data. At the prompt, asks before it does.
      """,
    examples: ["connect 10.0.0.1:2379,10.0.0.2:2379"], place: .session
  ) { invocation in
    let endpoints = invocation.words.flatMap { Connection.endpoints(in: $0.text) }
    guard !endpoints.isEmpty else {
      throw ShellError.badArguments("no endpoint in \"\(invocation.words[0].shown)\"", at: invocation.words[0])
    }
    try await invocation.confirmLeaving()
    var connection = invocation.session.connection
    connection.endpoints = endpoints
    connection.context = nil
    connection.readOnlyContext = nil
    if invocation.isGiven(GlobalFlags.user) { connection.password = nil }
    try connection.apply(invocation.flags)
    invocation.protectInheritedCredentials(of: &connection)
    try await invocation.session.connect(by: try await connection.completed(in: invocation.session))
    invocation.console.writeErrorLine("connected to \(invocation.session.node.name)")
  }
}

extension Invocation {
  /// Keeps the credentials of a TLS session from going to an endpoint without TLS unnoticed.
  fileprivate func protectInheritedCredentials(of connection: inout Connection) {
    let hasCredentials = connection.user != nil || connection.token != nil
    let areInherited =
      !isGiven(GlobalFlags.user) && !isGiven(GlobalFlags.password) && connection.token == session.connection.token
    guard hasCredentials, areInherited, let current = etcd.unwrapped as? RemoteEtcd,
      current.givenEndpoints.allSatisfy(current.usesTLS),
      let next = try? session.open(connection).etcd.unwrapped as? RemoteEtcd,
      let plain = next.givenEndpoints.first(where: { !next.usesTLS(at: $0) })
    else { return }
    // Released scripts may rely on the user staying the same.
    guard session.mode == .prompt else {
      return console.writeErrorLine("warning: \(plain) has no TLS, so the credentials are sent unencrypted")
    }
    connection.user = nil
    connection.password = nil
    connection.token = nil
    console.writeErrorLine("\(plain) has no TLS, so your credentials are not sent; to log in there, give --user")
  }
}
