import TestSupport
import Testing

/// Stages incidents on real processes. ``LongScenarioTests`` has more of them.
@Suite(.serialized, .timeLimit(.minutes(60)), .needsProgram("python3"), .needsOpenSSL) struct IncidentTests {
  /// A sample. These wait for conditions, and judge no times.
  private static let quick = [
    "nospace", "member-cut-off", "two-clusters", "diverged-data", "quorum-lost-for-good", "prefix-deleted",
    "other-token-key", "own-watches",
  ]

  @Test("The cause and the member are named, and the remedy works", .needsEtcd35, arguments: quick)
  func incident(name: String) async throws {
    try await Scenario.incidents.run(["--seed", "\(TestSeed.make())", name])
  }

  #if os(Linux)
    @Test("A member whose data directory was deleted is found, and is not restarted", .needsEtcd35)
    func deletedDataDirectory() async throws { try await incident(name: "deleted-data-directory") }

    @Test("Another client's expired certificate is found in the member's log", .needsEtcd35)
    func expiredClientCertificate() async throws { try await incident(name: "client-certificate-expired") }
  #endif

  /// These faults look the same on an overloaded machine.
  @Test("A few incidents by seed are diagnosed truly", .needsEtcd35)
  func judged() async throws {
    let kinds = "killed,never-started,other-quota,certificate-ends-soon,alarm-left-over"
    try await Scenario.judgedIncidents.run(["--busy", "--kinds", kinds, "\(TestSeed.make() % 1_000_000)", "2"])
  }
}
