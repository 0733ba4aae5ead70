import Foundation
import TestSupport
import Testing

@testable import EtcdShell

@Suite(.timeLimit(.minutes(2))) struct BrowseTerminalInteropTests {
  @Test("browse fills the screen, gives it back, and suggests a line for the selected key", .needsTmux)
  func wholeScreen() async throws {
    let screen = try Tmux("'\(Program.etch)'", columns: 80, rows: 24)
    try await screen.waitForText { $0.hasSuffix("etch:memory>") }
    try screen.press("put /app/port 8080", "Enter")
    try await screen.waitForText { $0.contains("OK") }
    try screen.press("browse /app", "Enter")
    let shown = try await screen.waitForText { $0.contains("8080") && $0.contains("1 entry") }
    #expect(shown.hasPrefix("memory  /app/") && !shown.contains("etch:memory>"))
    try screen.press("q")
    let after = try await screen.waitForText { $0.hasSuffix("etch:memory> get /app/port") }
    #expect(after.contains("etch:memory> browse /app") && after.contains("OK"))
    try screen.press("Right", "Enter")
    try await screen.waitForText { $0.hasSuffix("8080\netch:memory>") }
  }
}
