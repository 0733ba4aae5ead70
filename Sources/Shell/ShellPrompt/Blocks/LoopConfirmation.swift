import KeyCommands
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellTerminal

/// Asks once for all the changes of a loop at the prompt.
package struct LoopConfirmation: Sendable {
  private let invocation: Invocation

  package init(invocation: Invocation) { self.invocation = invocation }

  /// True if this command of the loop may change keys, and has no `--yes`.
  package func isNeeded(for command: CommandTable.Parsed) -> Bool {
    let layers = command.layers + command.substitutedLayers
    guard invocation.asksForConfirmation, !layers.contains(where: { $0.flags[Confirmation.yes] }) else { return false }
    return layers.contains { $0.effects.contains(.writesKeys) || $0.effects.contains(.runsLines) }
  }

  /// Runs the loop on an overlay, and then writes its changes together. Its output waits until it is true.
  package func runWithPreview(_ loop: (_ output: Console) async throws -> Void) async throws {
    let overlay = OverlayEtcd(
      PrefetchingEtcd.wrapping(invocation.etcd), user: invocation.session.node.user, isAtomic: false)
    let held = HeldOutput(for: invocation)
    // If nothing is written, a counter must have its old value when the loop is repeated.
    var earlier: Variables? = invocation.session.variables
    defer { if let earlier { invocation.session.changeVariables { $0 = earlier } } }
    // List on the overlay too, so that a key that changes after it was selected is not written.
    try await StagedWrites.$overlay.withValue(overlay) { try await loop(held.console) }
    let output = try held.bytes()
    let changes = try await overlay.writes()
    try await invocation.confirmAndWrite(changes)
    earlier = nil
    invocation.console.writeRaw(output)
    if !changes.isEmpty { invocation.teach("undo", saying: "use `undo` to revert the whole line") }
  }

  /// Asks before a loop that can't be previewed.
  package func ask(toRun subject: String, for items: (all: AnySequence<Item>, count: Int)?) async throws {
    let session = invocation.session
    let question = "etch cannot preview these changes; run \(subject)"
    guard let (all, count) = items else { return try await invocation.confirm(question + "?") }
    var facts = all.prefix(ChangeSet.Sample.size).filter { $0.isShown(in: session) }.map { $0.shown(in: session) }
    if !facts.isEmpty, count > facts.count { facts.append("… and \(count - facts.count) more") }
    try await invocation.confirm(Question("\(question) for \(count) \(count == 1 ? "item" : "items")?", facts: facts))
  }
}

/// Keeps the results of commands, in the form that they would have had on the invocation's console.
private struct HeldOutput {
  /// Hides the ``KeptResult``, from which a command would conclude that `let` stores its output.
  private struct Sink: Console.Sink {
    let kept: KeptResult

    func write(_ bytes: [UInt8], toErrors: Bool) { kept.write(bytes, toErrors: toErrors) }
  }

  let console: Console
  private let kept: KeptResult

  init(for invocation: Invocation) {
    let real = invocation.console
    var destination = Console.Destination.stream
    if real.isTerminal { destination = .terminal(isColored: real.isColored) }
    if real.isRedirected { destination = .redirection(isPlain: real.isPlain) }
    kept = KeptResult(errors: invocation.session.console)
    console = Console(sink: Sink(kept: kept), to: destination)
  }

  func bytes() throws(ShellError) -> [UInt8] {
    console.flush()
    guard kept.isFull else { return kept.output }
    throw ShellError(
      "the output is larger than \(KeptResult.limit), so nothing was written",
      remedy: "select fewer items, or add --yes to the command to run it without a preview")
  }
}
