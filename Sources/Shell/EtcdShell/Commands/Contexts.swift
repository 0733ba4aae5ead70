import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  static let context = Command(
    "context", group: .session, summary: "Names a cluster, with its endpoints and credentials",
    parameters: [Parameter("name", .text)],
    flags: ContextFlags.all + GlobalFlags.connection.filter { $0.name != GlobalFlags.context.flag.name },
    details: """
      Takes the connection flags of etch itself. With --readonly, sessions on this cluster refuse commands that may write,
      until `:set readonly off`. Define contexts in ~/.etchrc: then `use NAME` connects to the cluster in every session,
      and `etch --context NAME …` starts there.
      """,
    examples: [
      "context dev --endpoints 10.0.0.1:2379,10.0.0.2:2379 --cacert ca.pem --user alice",
      "context prod --endpoints 10.0.1.1:2379 --readonly --color red",
    ], place: .session
  ) { invocation in
    let context = try Connection(context: invocation.flags, at: invocation.words[0])
    invocation.session.change { $0.contexts[invocation.words[0].text] = context }
  }

  static let use = Command(
    "use", group: .session, summary: "Switches to a context, or lists them",
    parameters: [Parameter("context", .context, optional: true)], flags: [Confirmation.yes],
    details: """
      `context` defines contexts, here or in ~/.etchrc. Takes a missing password from ETCDCTL_PASSWORD, or asks for
      it. Stops background watches, and discards an in-memory node with its data. At the prompt, asks before it does.
      """,
    examples: ["context local --endpoints 127.0.0.1:2379", "use"], place: .session,
    checkForm: { if $0.words.isEmpty { try $0.show(Records([])) } }
  ) { invocation in
    let session = invocation.session
    let contexts = try session.contexts()
    guard let word = invocation.words.first else {
      // Scripts may count the columns.
      let showsReadOnly = invocation.audience == .person
      var records = Records(["context", "endpoints", "user"] + (showsReadOnly ? ["read-only"] : []))
      for (name, context) in contexts.known.sorted(by: { $0.key < $1.key }) {
        var row: [Records.Field] = [
          .text(name), .text(context.endpointsText), context.user.map { .text($0) } ?? .nothing,
        ]
        if showsReadOnly { row.append(context.readOnlyContext == nil ? .nothing : .flag(true)) }
        records.rows.append(row)
      }
      try invocation.show(records)
      for failure in contexts.failures { invocation.console.writeErrorLine(failure.text(forPerson: true)) }
      return
    }
    let connection = try contexts.connection(named: word)
    try await invocation.confirmLeaving()
    try await session.connect(by: try await connection.completed(in: session))
    invocation.console.writeErrorLine("connected to \(word.shown) at \(session.node.name)")
  }
}

/// The flags of `context` that mark a cluster.
private enum ContextFlags {
  static let isReadOnly = Flag.bool("readonly", "begin sessions on this cluster read-only")
  static let color = Flag.choice(
    "color", of: Connection.ClusterColor.self, "show the cluster's name at the prompt on this background"
  ) { "no colour \($0)" }

  static let all = Flag.list(isReadOnly, color)
}

extension Connection {
  /// Reads the flags of a `context` command.
  init(context flags: FlagValues, at name: Word) throws(ShellError) {
    self.init()
    try apply(flags)
    context = name.text
    readOnlyContext = flags[ContextFlags.isReadOnly] ? name.text : nil
    color = flags[ContextFlags.color]
    if !namesNodes {
      throw .badArguments("the context \(name.shown) has no endpoint", remedy: "give it --endpoints", at: name)
    }
  }

  static let ofContext: Session.ContextFinder = { name, session in
    try await session.contexts().connection(named: name).completed(in: session)
  }

  /// Adds the password and the endpoints that a context leaves open.
  func completed(in session: Session) async throws -> Connection {
    var connection = self
    connection.takePassword(from: session.credentials)
    if let user, connection.password == nil {
      connection.password = try await session.input.nextSecret(prompt: "Password for \(user): ")
    }
    return try await connection.withDiscoveredEndpoints()
  }

  /// The endpoints, or the domain to look them up in.
  fileprivate var endpointsText: String {
    discovery.domain.isEmpty ? endpoints.joined(separator: ",") : "SRV \(discovery.domain)"
  }
}

extension ShellError {
  static func noContext(_ word: Word, among contexts: Contexts) -> ShellError {
    let names = contexts.known.keys.sorted()
    let near = NearMiss.best(for: word.text, among: names)
    return ShellError(
      "no context \(word.shown)", cause: contexts.failure?.message,
      remedy: near.map { "did you mean \($0)?" }
        ?? (names.isEmpty
          ? "put a line `context \(word.shown) --endpoints …` into ~/.etchrc"
          : "there are: \(names.joined(separator: ", "))"),
      at: word)
  }
}
