import Foundation
import TestSupport
import Testing

@testable import EtcdShell

@Suite(.timeLimit(.minutes(2))) struct TypingInteropTests {
  @Test("A line has its colours at any size of the screen", .needsTmux, arguments: [(80, 24), (160, 50)])
  func colours(columns: Int, rows: Int) async throws {
    let screen = try Tmux("'\(Program.etch)'", columns: columns, rows: rows)
    try await screen.waitForText { $0.hasSuffix("etch:memory>") }
    let value = String(repeating: "日本語", count: 40)
    try screen.press("put /a '\(value)' --hex --wrong")
    let shown = try await screen.waitForText { $0.hasSuffix("--wrong") }
    #expect(shown.replacing("\n", with: "").hasSuffix("put /a '\(value)' --hex --wrong"))
    let styled = try screen.command("capture-pane", "-e", "-p")
    for part in ["\u{1b}[1mput\u{1b}[0m", "\u{1b}[32m'日本語", "\u{1b}[36m--hex", "\u{1b}[31m--wrong"] {
      #expect(styled.contains(part), "\(styled.debugDescription)")
    }
  }
}
