import Foundation
import TestSupport
import Testing

/// Stages incidents on real processes, with `incidents.py`. In the release tier, all of them run,
/// also on etch's own members, and so do 150 incidents of `judge.py` and the runs on sound clusters. That takes about an hour.
@Suite(.serialized, .timeLimit(.minutes(60)), .needsProgram("python3"), .needsOpenSSL) struct IncidentTests {
  /// A sample. These wait for conditions, and judge no times.
  private static let quick = [
    "nospace", "member-cut-off", "two-clusters", "diverged-data", "quorum-lost-for-good", "prefix-deleted",
  ]

  private func run(_ script: String, on release: RealEtcd.Release, _ arguments: [String]) async throws {
    let etcd = RealEtcd.program("etcd", release)
    try Peers.need(etcd != nil, orElse: release.missing)
    let path = URL(filePath: #filePath).deletingLastPathComponent().appending(path: script).path
    let output = try await Program.run(
      "python3", ["-B", path, "--etch", Program.etch, "--etcd", etcd!] + arguments, timeout: .seconds(3000))
    #expect(output.status == 0, "\(output)")
  }

  @Test("The cause and the member are named, and the remedy works", .needsEtcd35, arguments: quick)
  func incident(name: String) async throws {
    try await run("incidents.py", on: RealEtcd.newest, ["--seed", "\(TestSeed.make())", name])
  }

  #if os(Linux)
    @Test("A member whose data directory was deleted is found, and is not restarted", .needsEtcd35)
    func deletedDataDirectory() async throws { try await incident(name: "deleted-data-directory") }

    @Test("Another client's expired certificate is found in the member's log", .needsEtcd35)
    func expiredClientCertificate() async throws { try await incident(name: "client-certificate-expired") }
  #endif

  @Test("So it is for all incidents", .releaseTier, arguments: [RealEtcd.Release.newest, .etch])
  func allIncidents(release: RealEtcd.Release) async throws {
    let old = try #require(RealEtcd.program("etcd", .v35))
    try await run("incidents.py", on: release, ["--seed", "\(TestSeed.make())", "--old-etcd", old])
  }

  /// These faults look the same on an overloaded machine.
  @Test("A few incidents by seed are diagnosed truly", .needsEtcd35)
  func judged() async throws {
    let kinds = "killed,never-started,other-quota,certificate-ends-soon,alarm-left-over"
    try await run("judge.py", on: RealEtcd.newest, ["--busy", "--kinds", kinds, "\(TestSeed.make() % 1_000_000)", "2"])
  }

  @Test("So are many", .releaseTier, arguments: [RealEtcd.Release.v34, .newest, .etch])
  func allJudged(release: RealEtcd.Release) async throws {
    try await run("judge.py", on: release, ["--jobs", "4", "\(TestSeed.make() % 1_000_000)", "50"])
  }

  @Test("A sound cluster raises no alarm", .releaseTier, arguments: [RealEtcd.Release.v34, .newest, .etch])
  func sound(release: RealEtcd.Release) async throws { try await run("sound.py", on: release, []) }
}
