import Foundation
import TestSupport
import Testing

@testable import EtcdShell

@Suite(.timeLimit(.minutes(5))) struct PromptInteropTests {
  @Test("The restart of a server is reported above the line being typed", .needsEtcd35)
  func restart() async throws {
    let etcd = try await RealEtcd.start(.v35)
    let terminal = try PseudoTerminal.prompt(["--endpoints", etcd.clientURL])
    terminal.type("put a 1\r")
    try terminal.wait(for: "OK")
    try terminal.wait(for: "\r\n")
    terminal.type("put b ")
    etcd.kill()
    try terminal.wait(for: " at \(etcd.clientURL) is not responding: connection refused")
    try await etcd.restart()
    try terminal.wait(for: " at \(etcd.clientURL) is responding again after ")
    terminal.type("2\r")
    try terminal.wait(for: "OK")
  }

  @Test("A watch prints above the line being typed and leaves the line intact", .needsEtcd35, .needsTmux)
  func printsAbove() async throws {
    let etcd = try await RealEtcd.start(.v35)
    let screen = try Tmux("'\(Program.etch)' --endpoints \(etcd.clientURL)", columns: 60, rows: 20)
    try await screen.waitForText { $0.hasSuffix(">") }
    try screen.press("watch --prefix /app/ &", "Enter")
    try await screen.waitForText { $0.contains("[1] watching the prefix /app/ from revision") }
    try screen.press("put /other a-value-that-is-being-ty")
    try await screen.waitForText { $0.contains("being-ty") }
    for number in 1...3 { _ = try await etcd.etcdctl(["put", "/app/\(number)", "value-\(number)"]) }
    let lines = try await screen.waitForText { $0.contains("value-3") }.split(separator: "\n").map(String.init)
    let typed = try #require(lines.last)
    #expect(typed.hasSuffix("> put /other a-value-that-is-being-ty"))
    let events = lines.filter { $0.contains(" PUT ") }
    #expect(events.count == 3)
    for (number, event) in zip(1..., events) {
      // The line may be wider than this screen.
      let form = try Regex("\\[1\\] \\d\\d:\\d\\d:\\d\\d PUT /app/\(number)@\\d+ = value-\(number)")
      #expect(event.wholeMatch(of: form) != nil, "\(event)")
    }

    try screen.press("ped", "Enter")
    try await screen.waitForText { $0.contains("OK") }
    #expect(try await etcd.etcdctl(["get", "/other"]).text == "/other\na-value-that-is-being-typed\n")
  }
}
