import Foundation
import TestSupport
import Testing

@testable import LineEditing

/// Tests with a real terminal, tmux, especially for resizing and its own widths of characters.
@Suite(.needsTmux, .timeLimit(.minutes(5)))
struct TmuxTests {
  private func startDemo(columns: Int, rows: Int, environment: [String: String] = [:]) async throws -> Tmux {
    let tmux = try Tmux(Demo.shellCommand(environment: environment), columns: columns, rows: rows)
    try await tmux.waitForLines { $0[0].hasPrefix("demo>") }
    return tmux
  }

  @Test("Text printed while editing a wrapped line of wide characters leaves it intact")
  func events() async throws {
    let tmux = try await startDemo(columns: 30, rows: 12)
    try tmux.type("tick 400")
    try tmux.press("Enter")
    try tmux.type("put 日本語日本語日本語日本語日本語日本語 größe")
    try await tmux.waitForLines { $0.contains("tick 400") }
    try await tmux.waitForLines {
      $0.suffix(3) == ["tick 400", "demo> put 日本語日本語日本語日", "本語日本語日本語 größe"]
    }
    #expect(try tmux.cursor == [11, 22])
    try tmux.press("Left", "Left", "BSpace", "Enter")
    try await tmux.waitForLines { $0.contains { $0.hasSuffix("語 grße\"") } }
  }

  @Test("After resizing the screen twice, the line is shown once")
  func resize() async throws {
    let tmux = try await startDemo(columns: 60, rows: 12, environment: ["DEMO_RIGHT": "node 1"])
    try tmux.type("some words that will not fit into thirty columns")
    try await tmux.waitForLines { $0[0].hasSuffix("columns") }
    try tmux.command("resize-window", "-x", "30", "-y", "12")
    try await tmux.waitForLines {
      $0[0] == "demo> some words that will not" && $0[1] == " fit into thirty columns" && $0[2] == ""
    }
    try tmux.press("Home")
    try tmux.type("1 ")
    try await tmux.waitForLines {
      $0[0] == "demo> 1 some words that will n" && $0[1] == "ot fit into thirty columns" && $0[2] == ""
    }
    #expect(try tmux.cursor == [0, 8])
    try tmux.command("resize-window", "-x", "70", "-y", "6")
    try await tmux.waitForLines {
      $0[0] == "demo> 1 some words that will not fit into thirty columns       node 1" && $0[1] == ""
    }
    #expect(try tmux.cursor == [0, 8])
  }

  @Test("A paste higher than the screen shows its end, and its start when the cursor moves there")
  func tallPaste() async throws {
    let tmux = try await startDemo(columns: 40, rows: 8)
    let value = (1...40).map { "  \"key\($0)\": \"value\"," }.joined(separator: "\n")
    try tmux.folder.write("put config {\n\(value)\n}", to: "paste")
    try tmux.command("load-buffer", tmux.folder.file("paste"))
    try tmux.command("paste-buffer", "-p")
    try await tmux.waitForLines { $0[7] == "...> }" && $0[6] == "...>   \"key40\": \"value\"," }
    try tmux.command("send-keys", "-N", "41", "Up")
    try tmux.press("Home")
    try await tmux.waitForLines { $0[0] == "demo> put config {" && $0[7] == "...>   \"key7\": \"value\"," }
    #expect(try tmux.cursor == [0, 6])
    try tmux.command("resize-window", "-x", "30", "-y", "5")
    try await tmux.waitForLines { $0[0] == "demo> put config {" && $0[4] == "...>   \"key4\": \"value\"," }
    try tmux.press("C-c")
    try await tmux.waitForLines { $0.contains("interrupted") }
  }

  @Test("Resizing rearranges the menu and keeps the selection, even on a screen of one row")
  func resizedMenu() async throws {
    let tmux = try await startDemo(columns: 50, rows: 8)
    try tmux.type("x \t\t\t\t")
    let wide = ["demo> x 日本", "größe     grünkohl  日本      日本語"]
    try await tmux.waitForLines { $0.filter { !$0.isEmpty } == wide }
    try tmux.command("resize-window", "-x", "20", "-y", "8")
    try await tmux.waitForLines { $0.filter { !$0.isEmpty } == ["demo> x 日本", "größe     日本", "grünkohl  日本語"] }
    try tmux.command("resize-window", "-x", "20", "-y", "1")
    try tmux.press("Down")
    try await tmux.waitForLines { $0 == ["demo> x 日本語"] }
  }

  @Test("A list of candidates at the bottom of the screen doesn't move the line")
  func listing() async throws {
    let tmux = try await startDemo(columns: 40, rows: 6)
    for _ in 0..<4 { try tmux.press("Enter") }
    try await tmux.waitForLines { $0[5] == "demo>" }
    try tmux.type("g")
    try tmux.press("Tab")
    try await tmux.waitForLines { Array($0[3...]) == ["demo> g", "get   read keys", "grep  search values"] }
    try tmux.type("r")
    try tmux.press("Tab")
    try await tmux.waitForLines { Array($0[3...]) == ["demo> grep", "", ""] }
    #expect(try tmux.cursor == [3, 11])
  }
}
