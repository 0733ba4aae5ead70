import Foundation
import TestSupport
import Testing

@testable import EtcdShell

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
    let folder = TemporaryFolder()
    try FileManager.default.createSymbolicLink(atPath: folder.file("etch"), withDestinationPath: Program.etch)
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
        let command = begins ? String(lines.removeFirst().dropFirst(2)) : "etch"
        terminal = try PseudoTerminal.run(
          "/bin/sh", arguments: ["-c", "cd '\(folder.path)' && exec ./\(command)"],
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
    var seen: [String] = []
    for line in lines {
      // The prompt, the prompt of a continued line, or a question, followed by the typed text.
      guard let typed = line.wholeMatch(of: /(etch:[^>]*>|>|.*\[y\/N\])(?: (.*))?/) else {
        seen.append(line)
        continue
      }
      let expected = seen + [String(typed.1)]
      try terminal.waitForScreen { isShown(expected, on: $0) }
      terminal.type("\(typed.2 ?? "")\r")
      seen.append(line)
    }
    try terminal.waitForScreen { screen in
      isShown(seen, on: screen) && screen.lines[seen.count].hasPrefix("etch:")
    }
  }

  /// Compares the first lines of the screen, except for the time of day.
  private func isShown(_ lines: [String], on screen: Screen) -> Bool {
    func timeless(_ line: String) -> String { line.replacing(/\d\d:\d\d:\d\d/, with: "TIME") }
    return screen.lines.prefix(lines.count).map(timeless) == lines.map(timeless)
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
      let output = try await Program.run(
        "bash",
        [
          "-c",
          "cd '\(folder.path)'; export HOME=$PWD PATH=\"$PWD:$PATH\"; unset ETCDCTL_ENDPOINTS; { \(typed)\n} 2>&1",
        ])
      #expect(output.text == read.map { $0 + "\n" }.joined(), "\(typed)")
    }
  }
}
