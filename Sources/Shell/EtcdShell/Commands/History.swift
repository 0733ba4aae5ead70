import LineEditing
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  static let history = Command(
    "history", group: .session, summary: "Lists the lines typed at the prompt, in this session and earlier ones",
    parameters: [Parameter("count", .integer, optional: true)],
    details: """
      The newest come last. Lines that hold a password or begin with a space are not kept. Ctrl-R searches. Up finds
      the lines that begin with what you have typed, but none that other sessions have added since this one began.

      The lines are in ~/.etch_history, or in the file that ETCH_HISTORY names. If that is empty, none are saved.
      """,
    examples: ["history 20"], output: .list, place: .session
  ) { invocation in
    guard let file = invocation.session.historyFile else {
      throw ShellError(
        invocation.session.mode == .prompt
          ? "no history is saved: ETCH_HISTORY is empty, HOME is not set, or this terminal cannot edit lines"
          : "there is no history: lines are kept only when they are typed at the prompt")
    }
    let count = invocation.words.isEmpty ? Int.max : max(0, Int(invocation.integer(at: 0)))
    let entries: [String]
    do throws(LineEditor.Failure) {
      entries = try LineEditor.entries(inHistory: file)
    } catch {
      throw ShellError("cannot read the history: \(error.message)", status: ExitStatus.io)
    }
    for (index, entry) in entries.enumerated().suffix(count) {
      let lines = entry.split(separator: "\n", omittingEmptySubsequences: false)
      invocation.reportRow(
        "\(index + 1)  \(lines.joined(separator: "\n   "))", ["number": .count(index + 1), "line": .text(entry)])
    }
  }
}
