import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite("The prompt outlives its endpoint", .timeLimit(.minutes(20))) struct FailoverEndpointsTests {
  /// A prompt at a terminal that is wide enough for any line.
  private struct Prompt {
    let terminal: PseudoTerminal

    init(on endpoint: String) throws {
      terminal = try PseudoTerminal.run(
        Program.etch, arguments: ["--endpoints", endpoint], environment: .defaultTimeouts.adding(["NO_COLOR": "1"]),
        columns: 300, rows: 100)
      try awaitPrompt()
    }

    /// The editor turns bracketed paste on for each line.
    @discardableResult
    private func awaitPrompt() throws -> String { try terminal.wait(for: "\u{1b}[?2004h", seconds: 120) }

    /// Repeats a line until its output has the text, because an election or a new member takes a while.
    @discardableResult
    func insist(_ line: String, until text: String) async throws -> String {
      var output = ""
      try await eventually(every: .milliseconds(200), orElse: "\(line) never prints \(text): \(output)") {
        terminal.type(line + "\r")
        try terminal.wait(for: "\u{1b}[?2004l", seconds: 120)
        output = try awaitPrompt()
        return output.contains(text)
      }
      return output
    }

    /// Waits for a line with all these texts, after this many bytes of output.
    func isTold(_ texts: String..., after start: Int) async throws {
      var told: String { String(decoding: terminal.output.utf8.dropFirst(start), as: UTF8.self) }
      try await eventually(every: .milliseconds(200), orElse: "no line has \(texts): \(told)") {
        told.split(whereSeparator: \.isNewline).contains { line in texts.allSatisfy(line.contains) }
      }
    }
  }

  @Test("The founding story on five processes, with the prompt given only the first, and every pair destroyed in turn")
  func story() async throws {
    let cluster = GrowingCluster()
    try await cluster.start("a")
    let prompt = try Prompt(on: cluster.clientURL("a"))
    try await prompt.insist("set one uno", until: "uno")
    for letter in GrowingCluster.letters.dropFirst() {
      let printed = try await prompt.insist(
        "member add node-\(letter) \(cluster.peerURL(letter)) -y", until: "existing")
      try await cluster.start(letter, GrowingCluster.variables(in: printed))
      try await prompt.insist("cluster-health", until: "cluster is healthy")
    }
    try await prompt.insist("member list", until: cluster.clientURL("e"))
    try await prompt.insist("watch --prefix /pairs/ &", until: "[1] watching")
    try await prompt.insist("lock --ttl 3600 /locks/story &", until: "[2] holding")

    let isWhole = TestTier.current == .release
    for (first, second) in isWhole ? GrowingCluster.pairs : [GrowingCluster.pairs[Int(TestSeed.make() % 4)]] {
      let start = prompt.terminal.output.utf8.count
      await cluster.kill(first)
      await cluster.kill(second)
      try await prompt.insist("put /pairs/\(first)\(second) 1", until: "OK")
      try await prompt.isTold("[1] ", "/pairs/\(first)\(second)", after: start)
      try await prompt.insist("get one", until: "uno")
      try await prompt.insist("locks /locks/", until: "held")
      try await prompt.insist("status", until: "cluster is degraded")
      try await prompt.insist("cluster-health", until: "cluster is degraded")
      if first == "a" {
        try await prompt.isTold("* failed over to node-", after: start)
        try await prompt.isTold("\(cluster.clientURL("a")) 3/5 via node-", after: start)
        let script = try await etch(
          "--endpoints", cluster.clientURL("a"), "-c", "get one", environment: .defaultTimeouts)
        #expect(script.errorText.contains("cannot reach etcd"), "\(script)")
      }
      try await cluster.start(first)
      try await cluster.start(second)
      try await prompt.insist("status", until: "cluster is healthy")
      if first == "a" { try await prompt.isTold("* reconnected to \(cluster.clientURL("a"))", after: start) }
    }

    for letter in cluster.running { await cluster.kill(letter) }
    try await prompt.insist("status", until: "the cluster's health is unknown")
    try await prompt.insist("cluster-health", until: "the cluster's health is unknown")
    #expect(!prompt.terminal.output.contains("] ended"))
  }
}
