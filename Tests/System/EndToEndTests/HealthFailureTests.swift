import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5))) struct HealthFailureTests {
  @Test(
    "Without a report, health exits with no verdict's status",
    arguments: [
      "etch --context prod health -w json", "etch health --context prod", "etch --bogus health",
      "etch --bogus value health", "etch --command-timeout soon health", "etch --nodes 2 health",
      "ETCDCTL_DIAL_TIMEOUT=soon etch health", "ulimit -n 5; etch --nodes 1 health",
    ])
  func noReport(line: String) async throws {
    let output = try await runInShell(line)
    #expect((3...128).contains(output.status) && output.text.contains("Error: "), "\(output)")
  }

  @Test(
    "Other commands keep their status",
    arguments: ["endpoint health", "cluster-health", "get health", "--user health get a", "-c health"])
  func otherCommands(words: String) async throws {
    let output = try await runInShell("etch --context prod \(words)")
    #expect(output.status == 1, "\(output)")
  }
}
