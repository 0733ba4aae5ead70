import ShellCore
import ShellLanguage

extension Command {
  static let connect = Command(
    "connect", group: .session, summary: "Connects to other nodes",
    parameters: [Parameter("endpoint", .endpoint, repeated: true)],
    flags: Flag.list(Confirmation.yes) + GlobalFlags.identity,
    details: """
      Separate endpoints with commas or blanks. Certificates and user stay the same, unless flags name others.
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
    (connection.endpoints, connection.context, connection.readOnlyContext) = (endpoints, nil, nil)
    if invocation.isGiven(GlobalFlags.user) { connection.password = nil }
    try connection.apply(invocation.flags)
    try await invocation.session.connect(by: try await connection.completed(in: invocation.session))
    invocation.console.writeErrorLine("connected to \(invocation.session.node.name)")
  }
}
