import TestSupport
import Testing

/// Seeded samples of the scenarios that take hours in all; `ETCH_TEST_SCALE=20` runs them whole. Some judge times, so
/// `.ci/run scenarios` runs nothing beside them.
@Suite(
  .serialized, .timeLimit(.minutes(60)), .releaseTier, .needsEtcd35, .needsOpenSSL, .needsProgram("python3"),
  .needsProgram("sshd", package: "openssh-server"), .needsProgram("sudo"), .needsProgram("socat"), .needsKubeadm,
  .needsDebianUnit, .needsNetworkNamespaces)
struct LongScenarioTests {
  private static let servers = TestTier.draw(1, from: [RealEtcd.Release.v34, .newest, .etch])
  private static let kubeadmServers = TestTier.draw(1, from: [RealEtcd.Release.v35, .newest])
  private static let procedures = ["kubeadm", "debian", "plain"].flatMap { layout in
    ["restore_all", "restore_survivor", "replace_first", "replace_other"].map { [layout, $0] }
  }

  private func sample(of count: Int) -> [String] {
    ["--seed", "\(TestSeed.make())", "--count", "\(count * TestTier.scale)"]
  }

  @Test("An incident's cause and member are named, and its remedy works", arguments: [RealEtcd.Release.newest, .etch])
  func incidents(release: RealEtcd.Release) async throws {
    let old = try #require(RealEtcd.program("etcd", .v35))
    try await Scenario.incidents.run(on: release, sample(of: 4) + ["--old-etcd", old])
  }

  @Test("The diagnosis of a random incident agrees with what then happens", arguments: servers)
  func judgedIncidents(release: RealEtcd.Release) async throws {
    try await Scenario.judgedIncidents.run(
      on: release, ["--jobs", "4", "\(TestSeed.make() % 1_000_000)", "\(4 * TestTier.scale)"])
  }

  @Test("A sound cluster raises no alarm", arguments: servers)
  func soundClusters(release: RealEtcd.Release) async throws {
    try await Scenario.soundClusters.run(on: release, ["--runs", "\(TestTier.scale)"])
  }

  @Test("No command is more optimistic than a fault allows", arguments: TestTier.draw(3, from: 0..<42))
  func faultMatrix(seed: Int) async throws {
    let releases = RealEtcd.releases + [.etch]
    try await Scenario.faultMatrix.run(on: releases[seed / 6 % releases.count], ["\(seed)"])
  }

  @Test("Rolling operations survive interruptions and failures", arguments: [RealEtcd.Release.newest, .etch])
  func walks(release: RealEtcd.Release) async throws {
    let old = try #require(RealEtcd.program("etcd", .v35))
    try await Scenario.walks.run(on: release, sample(of: 3) + ["--from-etcd", old])
  }

  @Test("Following the printed steps recovers Kubernetes", arguments: kubeadmServers)
  func recovery(release: RealEtcd.Release) async throws { try await Scenario.recovery.run(on: release, sample(of: 2)) }

  @Test("A slip in a printed procedure loses nothing", arguments: TestTier.draw(1, from: procedures))
  func slips(layoutAndProcedure: [String]) async throws {
    try await Scenario.slips.run(sample(of: 2) + layoutAndProcedure)
  }

  @Test("health says why etcd won't start", arguments: kubeadmServers)
  func startFailures(release: RealEtcd.Release) async throws {
    try await Scenario.startFailures.run(on: release, sample(of: 3))
  }

  @Test("An old member stays out of a restored cluster every time", arguments: 1...TestTier.scale)
  func repeatedRestore(round: Int) async throws {
    let story = try #require(GuideStory.hazards.first { $0.name == "guided-restore.sh" })
    try await story.tell(with: .etch)
  }
}
