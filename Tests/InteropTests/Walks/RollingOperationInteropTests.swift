import Foundation
import TestSupport
import Testing

/// Restarts, replaces and defragments real members. In the release tier, all of `walks.py` runs, also on etch's own
/// members. That takes more than a quarter of an hour.
@Suite(.serialized, .timeLimit(.minutes(60))) struct RollingOperationInteropTests {
  private func walk(on release: RealEtcd.Release, _ arguments: [String]) async throws {
    let etcd = RealEtcd.program("etcd", release)
    try Peers.need(etcd != nil, orElse: release.missing)
    let path = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "walks.py").path
    let output = try await Program.run(
      "python3", ["-B", path, "--etch", Program.etch, "--etcd", etcd!] + arguments, timeout: .seconds(3000))
    #expect(output.status == 0, "\(output)")
  }

  @Test("Real members are restarted and replaced under a writer", .needsEtcd35, .needsProgram("python3"))
  func basic() async throws { try await walk(on: RealEtcd.newest, ["restart-all", "replace-dead"]) }

  @Test(
    "An operation doesn't spread a failure or corrupt data, and waits for a backup", .needsEtcd35,
    .needsProgram("python3"),
    arguments: [
      "restart-without-the-data", "replace-under-a-corrupt-leader", "defragment-during-a-backup",
    ])
  func hazard(scenario: String) async throws { try await walk(on: RealEtcd.newest, [scenario]) }

  @Test(
    "Operations survive interruptions and failures", .releaseTier, arguments: [RealEtcd.Release.newest, .etch])
  func all(release: RealEtcd.Release) async throws {
    try await walk(on: release, ["--from-etcd", try #require(RealEtcd.program("etcd", .v35))])
  }
}
