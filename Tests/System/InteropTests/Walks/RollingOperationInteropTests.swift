import TestSupport
import Testing

/// Restarts, replaces and defragments real members. ``LongScenarioTests`` has more cases.
@Suite(.serialized, .timeLimit(.minutes(60))) struct RollingOperationInteropTests {
  @Test("Real members are restarted and replaced under a writer", .needsEtcd35, .needsProgram("python3"))
  func basic() async throws { try await Scenario.walks.run(["restart-all", "replace-dead"]) }

  @Test(
    "An operation doesn't spread a failure or corrupt data, and waits for a backup", .needsEtcd35,
    .needsProgram("python3"),
    arguments: [
      "restart-without-the-data", "replace-under-a-corrupt-leader", "defragment-during-a-backup",
    ])
  func hazard(scenario: String) async throws { try await Scenario.walks.run([scenario]) }

  @Test("`member add --wait` claims no addition for an existing member", .needsEtcd35, .needsProgram("python3"))
  func existingMember() async throws { try await Scenario.walks.run(["add-a-stopped-member-again"]) }

  @Test(
    "After a timeout, `defrag --cluster` blocks no second member, unless it runs as etcdctl", .needsEtcd35,
    .needsProgram("python3"), .needsProgram("strace"),
    arguments: [
      "defragment-past-the-timeout", "defragment-with-a-crash-after-the-timeout",
      "defragment-past-the-timeout-as-etcdctl",
    ])
  func slowDefragmentation(scenario: String) async throws { try await Scenario.walks.run([scenario]) }
}
