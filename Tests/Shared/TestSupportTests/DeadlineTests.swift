import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5))) struct DeadlineTests {
  @Test("A condition that stays false fails with its location and message")
  func condition() async throws {
    let failure = try await #require(throws: Program.Failure.self) {
      try await eventually(within: .milliseconds(5), orElse: "no leader") { false }
    }
    #expect(failure.description.contains(/DeadlineTests.swift:\d+: timed out after 0.005 seconds: no leader$/))
  }

  @Test("A callback that never comes is a failure")
  func callback() async throws {
    let value: Int = try await awaitCallback { $0(7) }
    #expect(value == 7)
    await #expect(throws: Program.Failure.self) { try await awaitCallback(within: .zero) { _ in } as Int }
  }

  @Test("A program that closes its output must still exit in time")
  func closedOutput() async {
    await #expect(throws: Program.Failure.self) {
      try await Program.run("sh", ["-c", "exec sleep 60 >&- 2>&-"], timeout: .milliseconds(200))
    }
  }

  @Test("A failure shows only the start and the end of a long output")
  func shortMessages() throws {
    let script = ["-c", "printf '%020000d' 0; echo $((40 + 2)); read line"]
    let conversation = try Conversation("sh", script)
    try conversation.write("\n")
    let terminal = try PseudoTerminal.run("sh", arguments: script)
    try terminal.waitForScreen { $0.text.contains("42") }
    let unanswered = try #require(throws: Program.Failure.self) { try conversation.answer { _ in false } }
    let unseen = try #require(throws: PseudoTerminal.Failure.self) { try terminal.wait(for: "absent", seconds: 0) }
    for message in [unanswered.description, unseen.description] {
      #expect(message.count < 4000 && message.contains("00042"))
    }
  }
}
