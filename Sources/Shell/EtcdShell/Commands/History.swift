import LineEditing
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  static let history = Command(
    "history", group: .session, summary: "Lists the commands previously entered at the prompt",
    parameters: [Parameter("count", .integer, optional: true, remedy: "for the history of a key, use `log KEY`")],
    details: """
      Lists commands from this session and earlier ones, oldest first. Press Ctrl-R to search the history, or the Up
      arrow to recall commands that contain what you have typed. The Up arrow does not recall commands that other
      sessions added after this session started.

      The history is saved in ~/.etch_history. Set the environment variable ETCH_HISTORY to use another file, or set it
      to an empty string to save nothing. etch skips lines in which it recognises a secret, but it can miss one. To keep
      a line out of the history, start it with a space.
      """,
    examples: ["history 20"], output: .list, place: .session
  ) { invocation in
    guard let file = invocation.session.historyFile else {
      throw ShellError(
        invocation.session.mode == .prompt
          ? "command history is disabled: ETCH_HISTORY is empty, HOME is not set, or line editing is unavailable"
          : "there is no history: lines are kept only when they are typed at the prompt")
    }
    // By default, show only what fits on the screen with four rows to spare. A pager would open at the oldest entry.
    var count = Int.max
    if invocation.personTypesAndReads, let size = Terminal.size { count = max(1, size.rows - 4) }
    if !invocation.words.isEmpty { count = max(0, Int(invocation.integer(at: 0))) }
    let entries: [String]
    do throws(LineEditor.Failure) {
      entries = try LineEditor.entries(inHistory: file)
    } catch {
      throw ShellError("cannot read the history: \(error.message)", status: ExitStatus.io)
    }
    if invocation.words.isEmpty, entries.count > count {
      invocation.teach("history", saying: "use `history COUNT` to see older commands")
    }
    for (index, entry) in entries.enumerated().suffix(count) {
      let lines = entry.split(separator: "\n", omittingEmptySubsequences: false)
      invocation.reportRow(
        "\(index + 1)  \(lines.joined(separator: "\n   "))", ["number": .count(index + 1), "line": .text(entry)])
    }
  }
}
