import ClusterCommands
import Scripting
import ShellCore
import ShellLanguage
import ShellTerminal

extension Command {
  static let explain = Command(
    "explain", group: .session, summary: "Shows a command's requests without sending them",
    parameters: [Parameter("command", .command, repeated: true)],
    details: """
      Prints the gRPC method and the fields of each request that the command would send to etcd. The output stops at the
      first read, because later requests may depend on its response.
      """,
    examples: ["explain get --prefix /app/ --limit 10", "explain put /app/lock me --ttl 30s"], output: .list,
    syntax: .quotation
  ) { invocation in
    let session = invocation.session
    let words = invocation.words
    guard let parsed = invocation.inner, let command = parsed.layers.last?.command else { return }
    guard command.place != .session, command !== Command.monitor, command.name != invocation.command.name else {
      throw ShellError("\(command.name) only affects this session, and sends nothing to etcd", at: words[0])
    }
    guard parsed.allEffects.isDisjoint(with: [.readsFiles, .writesFiles, .runsPrograms]) else {
      throw ShellError(
        "\(command.name) cannot be explained, because it also uses files or programs on this machine", at: words[0])
    }
    let recorder = CallRecorder(imitating: session.etcd)
    // Run the command in a throwaway session that can reach only the recorder, and can't control an embedded cluster.
    var node = session.node
    node.etcd = recorder
    node.lab = nil
    node.growIntoCluster = nil
    node.growsOnDemand = false
    let rehearsal = Session(
      node: node, console: Console(sink: DiscardingSink()), input: session.input, mode: .script, table: session.table,
      program: session.program
    ) { _ in throw ShellError("`explain` cannot open new connections") }
    rehearsal.viewpoint = invocation.viewpoint
    rehearsal.change { $0.aliases = session.settings.aliases }
    rehearsal.changeVariables { $0 = session.variables }
    try await recorder.rehearse { try await rehearsal.run(parsed) }
    if recorder.all.isEmpty { return invocation.reportRow("\(command.name) sends no requests to etcd") }
    for call in recorder.all {
      invocation.reportRow(call.text, ["method": .text(String(call.method.path.dropFirst()))])
    }
  }
}

private struct DiscardingSink: Console.Sink {
  func write(_ bytes: [UInt8], toErrors: Bool) {}
}
