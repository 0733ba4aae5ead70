import GoText
import Keyspace
import LineEditing
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  static let every = Command(
    "every", group: .session, summary: "Reruns a command periodically and shows its latest output",
    parameters: [Parameter("pause", .duration), Parameter("command", .command, repeated: true)],
    details: """
      Specify the pause between runs in seconds, or with a unit such as 500ms. Press q to quit. Only read-only commands
      are allowed.

      If the output goes to a pipe or a file, the output of each run is appended until you press Ctrl-C.
      """,
    examples: ["every 2 status", "every 500ms get /app/port"], effects: .keepsRunning, syntax: .wrapper
  ) { invocation in
    let session = invocation.session
    let commandWord = invocation.words[1]
    let effects = invocation.inner?.allEffects ?? []
    let refusal = ShellError.badArguments(
      "`every` can only run read-only commands", remedy: "to repeat a write, use `repeat COUNT PAUSE COMMAND`",
      at: commandWord)
    if effects.writes { throw refusal }
    if !effects.isDisjoint(with: [.keepsRunning, .readsInput]) {
      throw ShellError.badArguments(
        "`every` cannot repeat a command that keeps running or reads input", remedy: "run the command without `every`",
        at: commandWord)
    }
    let pause = invocation.duration(at: 0)
    @Sendable func run(on console: Console) async {
      do {
        try await WriteBan.imposing(refusal) { try await invocation.runInner(on: console) }
      } catch {
        if !(error is ExitAfterReport), !Task.isCancelled {
          console.writeErrorLine("Error: \(invocation.session.describe(ShellError(any: error)))")
        }
      }
      console.flush()
    }
    // Append each run's output unless the full-screen view can be used. The view needs a terminal, and can't contain
    // external programs, which write directly to the terminal.
    guard invocation.personReadsResults, LineEditor.isPossible(), !effects.contains(.runsPrograms) else {
      return try await invocation.untilInterrupted {
        while true {
          await run(on: invocation.console)
          try await Task.sleep(for: pause)
        }
      }
    }
    let loop = try ScreenLoop<RefreshedOutput>(for: invocation, remedy: "")
    let title = "every \(GoValue.text(pause)): \(invocation.words.dropFirst().map(\.shown).joined(separator: " "))"
    let isColored = session.console.isColored
    try await invocation.untilInterrupted {
      _ = try await loop.run(RefreshedOutput(title: title)) { request, answer in
        if !request.isFirst { try? await Task.sleep(for: pause) }
        let output = CollectedText()
        let console = Console(sink: output, to: .terminal(isColored: isColored))
        await run(on: console)
        answer(.init(text: output.all, time: ClockTime.now.description))
      }
    }
  }
}

/// The state of `every`: the latest output of the command.
struct RefreshedOutput: ScreenView {
  struct Request: Sendable { var isFirst = false }

  struct Answer: Sendable {
    var text: String
    var time: String
  }

  let title: String
  private var output: Answer?
  private var isRunning = false
  private var size = (columns: 80, rows: 24)
  private(set) var isFinished = false

  init(title: String) { self.title = title }

  mutating func handle(_ input: ScreenInput<Answer>) -> [Request] {
    switch input {
    case .key(.scalar("q")), .key(.scalar("\u{3}")), .key(.scalar("\u{1b}")): isFinished = true  // q, Ctrl-C, Esc
    case .key, .time: break
    case .size(let columns, let rows): size = (columns, rows)
    case .answer(let answer):
      output = answer
      isRunning = false
    }
    if isRunning { return [] }
    isRunning = true
    return [Request(isFirst: output == nil)]
  }

  var lines: [ScreenLine] {
    let time = output?.time ?? "reading"
    let header =
      ScreenLine(title, TerminalStyle.heading).fitted(to: max(0, size.columns - time.count - 1)) + " "
      + ScreenLine(time, TerminalStyle.dim)
    var rows = (output?.text ?? "").split(separator: "\n", omittingEmptySubsequences: false).map {
      ScreenLine(written: $0)
    }
    if rows.last?.pieces.isEmpty == true { rows.removeLast() }
    let availableRows = max(2, size.rows - 2)  // The header and the blank line below it take two rows.
    if rows.count > availableRows {
      let hiddenCount = rows.count - availableRows + 1  // One more, to make room for the notice.
      rows.removeLast(hiddenCount)
      rows.append(ScreenLine("… \(hiddenCount) more lines", TerminalStyle.dim))
    }
    return ([header, ""] + rows).map { $0.fitted(to: size.columns) }
  }
}

extension ScreenLine {
  /// Parses a line that contains ANSI colour (SGR) escape sequences.
  init(written text: Substring) {
    self.init()
    var style = ""
    for (index, part) in text.split(separator: "\u{1b}[", omittingEmptySubsequences: false).enumerated() {
      var part = part
      if index > 0, let end = part.firstIndex(of: "m") {
        style = String(part[..<end])
        part = part[part.index(after: end)...]
      }
      add(String(part).replacing("\t", with: "    "), style)
    }
  }
}
