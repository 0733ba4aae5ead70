import Connections
import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  static let context = Command(
    "context", group: .session, summary: "Defines a name for a cluster's endpoints and credentials",
    parameters: [Parameter("name", .text)],
    flags: ContextFlags.all + GlobalFlags.connection.filter { $0.name != GlobalFlags.context.flag.name },
    details: """
      A context is a named set of connection flags. Switch to it with `use NAME`, or start etch with `etch --context
      NAME`. To make a context available in every session, put its `context` command in ~/.etchrc.

      With --readonly, sessions that use the context reject commands that could write, until you run `:set readonly
      off`.
      """,
    examples: [
      "context dev --endpoints 10.0.0.1:2379,10.0.0.2:2379 --cacert ca.pem --user alice",
      "context prod --endpoints 10.0.1.1:2379 --readonly --color red",
    ], place: .session
  ) { invocation in
    let current = invocation.session.node.isEmbedded ? nil : invocation.session.connection
    let name = invocation.words[0]
    let context = try Connection(context: invocation.flags, at: name, suggesting: current)
    invocation.session.change { $0.contexts[name.text] = context }
  }

  static let use = Command(
    "use", group: .session, summary: "Switches to a cluster by context name, or lists contexts",
    parameters: [Parameter("context", .context, optional: true)], flags: [Confirmation.yes],
    details: """
      Define contexts with the `context` command, in the session or in ~/.etchrc. If the context has a user but no
      password, etch reads the password from ETCDCTL_PASSWORD or prompts for it.

      Switching stops background watches. If the session is using an in-memory node, the node and its keys are
      discarded. In an interactive session, etch asks for confirmation before any keys are lost.
      """,
    examples: ["context local --endpoints 127.0.0.1:2379", "use"], effects: .connects, place: .session,
    options: UseOptions.self
  ) { options, invocation in
    let session = invocation.session
    let contexts = try session.contexts()
    guard let word = options.context else {
      var records = Records(["context", "endpoints", "user", "read-only"])
      for (name, context) in contexts.known.sorted(by: { $0.key < $1.key }) {
        records.rows.append([
          .text(name), .text(context.endpointsText), context.shownUser.map { .text($0) } ?? .nothing,
          context.readOnlyContext == nil ? .nothing : .flag(true),
        ])
      }
      try invocation.show(records)
      for failure in contexts.failures { invocation.console.writeErrorLine(failure.inOwnWords.text()) }
      return
    }
    let connection = try contexts.connection(named: word)
    try await invocation.confirmSwitching()
    try await session.connect(by: try await connection.completed(in: session))
    invocation.console.writeErrorLine("connected to \(word.shown) at \(session.node.name)")
  }
}

private struct UseOptions: CommandOptions {
  /// The context to switch to; nil to list the contexts.
  let context: Word?

  init(_ arguments: some Arguments) throws {
    context = arguments.words.first
    guard context == nil else { return }  // Only the listing depends on the output format.
    do { try arguments.format.check(canWrite: .records) } catch { throw ShellError(error) }
  }
}

/// The flags that `context` takes in addition to the connection flags.
private enum ContextFlags {
  static let isReadOnly = Flag.bool("readonly", "start sessions that use this context in read-only mode")
  static let color = Flag.choice(
    "color", of: Connection.ClusterColor.self, "background colour of the context's name in the prompt"
  ) { "no colour \($0)" }

  static let all = Flag.list(isReadOnly, color)
}

extension Connection {
  /// Reads the flags of a `context` command. If they select no cluster, the error suggests saving `current`.
  init(context flags: FlagValues, at name: Word, suggesting current: Connection? = nil) throws(ShellError) {
    self.init()
    try apply(flags)
    define(asContext: name.text)
    readOnlyContext = flags[ContextFlags.isReadOnly] ? name.text : nil
    color = flags[ContextFlags.color]
    if !specifiesCluster {
      var error = ShellError.badArguments(
        "the context \(name.shown) has no endpoint", remedy: "add --endpoints, --local or --ssh to its definition",
        at: name)
      if ["list", "ls", "show"].contains(name.text) {
        error.remedy = "to list the contexts, run `use`"
      } else if let current {
        error.remedy = current.remedy(forSavingAs: name)
      }
      throw error
    }
  }

  /// A remedy that shows the `context` line with which to save this connection in ~/.etchrc.
  func remedy(forSavingAs name: Word) -> String {
    let line: SuggestedCommand = "context \(arguments: [name.text] + flags.joined())"
    return "to save this connection, add this line to ~/.etchrc: \(line.text)"
  }

  static let findContext: Session.ContextFinder = { name, session in
    try await session.contexts().connection(named: name).completed(in: session)
  }

  /// Fills in what the connection doesn't specify: the host's configuration, the password and discovered endpoints.
  func completed(in session: Session) async throws -> Connection {
    var connection = self
    connection.localRoot = session.connection.localRoot
    connection = try await connection.withHostAccess(reportingTo: session.console)
    if session.isTypedAtPrompt {
      await connection.fallBackToAnotherMember(
        storedMembers: session.localNodes.storedMembers, reportingTo: session.console)
    }
    connection.takePassword(from: session.credentials)
    if let user = connection.user, connection.password == nil {
      connection.password = try await session.input.nextSecret(prompt: "Password for \(user): ")
    }
    return try await connection.withDiscoveredEndpoints()
  }

  /// The endpoints, or where to look them up.
  fileprivate var endpointsText: String {
    if !discovery.domain.isEmpty { return "SRV \(discovery.domain)" + routeText }
    if !endpoints.isEmpty { return endpoints.joined(separator: ",") + routeText }
    return (localArgument ?? Self.defaultEndpoints[0]) + routeText
  }
}

extension ShellError {
  static func noContext(_ word: Word, among contexts: Contexts) -> ShellError {
    let names = contexts.known.keys.sorted()
    let remedy: String
    if let near = NearMiss.best(for: word.text, among: names) {
      remedy = "did you mean \(near)?"
    } else if names.isEmpty {
      remedy = "define it by adding `context NAME --endpoints …` to ~/.etchrc"
    } else {
      remedy = "use one of the defined contexts: \(names.joined(separator: ", "))"
    }
    return ShellError(
      "there is no context named \(word.shown)", cause: contexts.failure?.message,
      remedy: remedy, at: word)
  }
}
