import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellHelp
@testable import ShellTestSupport

@Suite("The manual's transcripts", .timeLimit(.minutes(5)))
struct ManualTranscriptTests {
  /// Types the commands in a `console` block, and expects the screen to look like the block. The blocks of a page share a
  /// session:
  ///
  ///     etch:memory> put a 1      typed at the prompt of a fresh node, or of the one that `$ etch …` has started
  ///     OK                        read
  ///     $ etch -c 'get a'         run by bash
  @Test("The console transcripts match the screen", arguments: ManualDocument.all)
  func transcripts(document: ManualDocument) async throws {
    // On a busy machine, a lab can hold an election that the page doesn't expect.
    for _ in 0..<(document.markdown.contains("$ etch --nodes") ? 2 : 0) {
      do { return try await check(document) } catch { continue }
    }
    try await check(document)
  }

  private func check(_ document: ManualDocument) async throws {
    let folder = TemporaryFolder()
    var terminal: PseudoTerminal?
    for case .code("console", var lines) in document.blocks {
      let begins =
        lines[0].hasPrefix("$ etch") && lines.count > 1 && !lines[1].hasPrefix("$ ")
        && lines.contains { $0.hasPrefix("etch:") }
      if lines[0].hasPrefix("$ "), !begins {
        try await runShell(lines, in: folder)
        continue
      }
      if begins || terminal == nil {
        let fresh = lines[0].hasPrefix("etch:node-1 1/1>") ? "etch --nodes 1" : "etch"
        let command = begins ? String(lines.removeFirst().dropFirst(2)) : fresh
        terminal = try PseudoTerminal.run(
          "/bin/sh", arguments: ["-c", #"cd && exec "$0"\#(command.trimmingPrefix("etch"))"#, Program.etch],
          environment: ["HOME": folder.path, "NO_COLOR": "1"], columns: 120, rows: 120)
      }
      if !begins {
        try terminal!.waitForScreen { $0.lines[$0.cursorRow].hasPrefix("etch:") }
        terminal!.type("\u{c}")
        try terminal!.waitForScreen { $0.cursorRow == 0 && $0.lines[0].hasPrefix("etch:") }
      }
      try follow(lines, at: terminal!)
    }
  }

  private func follow(_ lines: [String], at terminal: PseudoTerminal) throws {
    // Events appear before or after a command's result, and the rows of a lab's tables depend on who leads.
    let isOrdered = !lines.contains { $0.hasSuffix(" &") || $0.hasPrefix("etch:node-") }
    var seen: [String] = []
    func isSeen(on screen: Screen) -> Bool {
      let (shown, wanted) = (screen.lines[..<screen.cursorRow].compactMap(steady), seen.compactMap(steady))
      return isOrdered ? shown == wanted : shown.sorted() == wanted.sorted()
    }
    for line in lines {
      // The prompt, the prompt of a continued line, or a question, followed by the typed text.
      if let typed = line.wholeMatch(of: /(etch:[^>]*>|>|.*\[y\/N\])(?: (.*))?/) {
        try terminal.waitForScreen { steady($0.lines[$0.cursorRow]) == steady(String(typed.1)) && isSeen(on: $0) }
        terminal.type("\(typed.2 ?? "")\r")
      }
      seen.append(line)
    }
    try terminal.waitForScreen { $0.lines[$0.cursorRow].hasPrefix("etch:") && isSeen(on: $0) }
  }

  /// The line without what differs from run to run: the time of day, a new ID, who wins an election, and in which term.
  private func steady(_ line: String) -> String? {
    if line.wholeMatch(of: /node-\d leads term \d+/) != nil { return nil }
    if line.hasPrefix("node-"), line.contains("  ") { return line.replacing(/\b\d+\b\ */, with: "N ") }
    return line.replacing(/\d\d:\d\d:\d\d/, with: "TIME").replacing(/node-\d/, with: "NODE")
      .replacing(/ID [0-9a-f]+/, with: "ID")
  }

  private func runShell(_ lines: [String], in folder: TemporaryFolder) async throws {
    var commands: [(typed: String, read: [String])] = []
    for line in lines {
      if line.hasPrefix("$ ") {
        commands.append((String(line.dropFirst(2)), []))
      } else {
        commands[commands.count - 1].read.append(line)
      }
    }
    for (typed, read) in commands {
      let output = try await folder.bash("exec 2>&1\n\(typed)")
      #expect(output.text == read.map { $0 + "\n" }.joined(), "\(typed)")
    }
  }
}
