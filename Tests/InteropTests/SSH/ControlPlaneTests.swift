import Foundation
import TestSupport
import Testing

/// Runs the scripts that stage a kubeadm cluster. In the release tier, every recovery runs, also on
/// etcd 3.5.1. That takes about two hours.
@Suite(
  .serialized, .timeLimit(.minutes(60)), .needsEtcd35, .needsOpenSSL, .needsProgram("python3"),
  .needsProgram("sshd", package: "openssh-server"), .needsProgram("sudo"),
  .enabled(if: Program.isInstalled("kubeadm"), "kubeadm (conda-forge: kubernetes-server) is not installed"),
  .enabled("creating network namespaces needs root and iproute2") { canCreateNetworks })
struct ControlPlaneTests {
  private func run(_ script: String, on release: RealEtcd.Release, _ arguments: [String] = []) async throws {
    let path = URL(filePath: #filePath).deletingLastPathComponent().appending(path: script).path
    let etcd = try #require(RealEtcd.program("etcd", release))
    let output = try await Program.run(
      "python3", ["-B", path, "--etch", Program.etch, "--etcd", etcd] + arguments, timeout: .seconds(3000))
    #expect(output.status == 0, "\(output)")
  }

  @Test("A kubeadm cluster is reached through a real sshd")
  func ssh() async throws { try await run("scenarios.py", on: RealEtcd.newest) }

  /// This release's snapshots lack the names of the members that were added.
  @Test("Following the printed steps restores Kubernetes on etcd 3.5.1")
  func restore() async throws {
    try await run("../Kubeadm/recovery.py", on: .v35, ["--stay", "0", "restore_in_place"])
  }

  @Test("So does every other procedure", .releaseTier, arguments: [RealEtcd.Release.v35, .newest])
  func allRecoveries(release: RealEtcd.Release) async throws { try await run("../Kubeadm/recovery.py", on: release) }

  @Test("No command is more optimistic than an injected fault allows", .needsProgram("socat"), .needsDebianUnit)
  func faultMatrix() async throws {
    // Seed 0 is a machine without power.
    for seed in [0, TestSeed.make() % 1_000_000] {
      try await run("../Incidents/matrix.py", on: RealEtcd.newest, ["--busy", "--seconds", "5", "\(seed)"])
    }
  }

  @Test("So it is for every fault and size", .releaseTier, .needsProgram("socat"), .needsDebianUnit, arguments: 0..<42)
  func wholeFaultMatrix(seed: Int) async throws {
    let releases = RealEtcd.releases + [.etch]
    try await run("../Incidents/matrix.py", on: releases[seed / 6 % releases.count], ["\(seed)"])
  }

  @Test("A slip in a printed procedure loses nothing", .needsDebianUnit, arguments: ["restore_all", "replace_first"])
  func slips(procedure: String) async throws {
    let sample = ["--seed", "\(TestSeed.make())", "--count", "2"]
    try await run("../Kubeadm/slips.py", on: RealEtcd.newest, sample + ["debian", procedure])
  }

  @Test(
    "Nor does any other slip", .releaseTier, .needsDebianUnit, arguments: ["kubeadm", "debian", "plain"],
    ["restore_all", "restore_survivor", "replace_first", "replace_other"])
  func allSlips(layout: String, procedure: String) async throws {
    try await run("../Kubeadm/slips.py", on: RealEtcd.newest, [layout, procedure])
  }

  @Test(
    "Machines that return after a recovery are shown as a second cluster", .needsDebianUnit,
    arguments: ["debian", "kubeadm"])
  func returningMachines(layout: String) async throws {
    try await run("../Kubeadm/returning.py", on: RealEtcd.newest, [layout])
  }

  @Test("The steps for joining work on a newly installed machine", .needsDebianUnit)
  func newMachine() async throws { try await run("../Kubeadm/new_machine.py", on: RealEtcd.newest) }

  @Test(
    "Through a forwarded port or a balancer, the verdict is known, and so are its limits", .needsDebianUnit,
    .needsProgram("haproxy"))
  func limitedReach() async throws { try await run("../Kubeadm/limited_reach.py", on: RealEtcd.newest) }

  @Test("health says why etcd won't start", .releaseTier, arguments: [RealEtcd.Release.v35, .newest])
  func startFailures(release: RealEtcd.Release) async throws {
    try await run("../Kubeadm/start_failures.py", on: release)
  }
}

extension Trait where Self == ConditionTrait {
  fileprivate static var needsDebianUnit: Self {
    .enabled(
      if: FileManager.default.fileExists(atPath: "/lib/systemd/system/etcd.service"),
      "Debian's etcd-server is not installed")
  }
}

/// sshd and sudo switch users, so a user namespace isn't enough.
private var canCreateNetworks: Bool {
  let probe = ["--net", "--mount", "--pid", "--fork", "ip", "link", "add", "name", "lan", "type", "bridge"]
  return (try? Program.runBlocking("unshare", probe))?.status == 0
}
