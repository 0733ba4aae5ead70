import Foundation
import TestSupport
import Testing

/// Runs the scripts that stage a kubeadm cluster. In the release tier, every recovery runs, also on
/// etcd 3.5.1. That takes about half an hour.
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

  @Test("health says why etcd won't start", .releaseTier, arguments: [RealEtcd.Release.v35, .newest])
  func startFailures(release: RealEtcd.Release) async throws {
    try await run("../Kubeadm/start_failures.py", on: release)
  }
}

/// sshd and sudo switch users, so a user namespace isn't enough.
private var canCreateNetworks: Bool {
  let probe = ["--net", "--mount", "--pid", "--fork", "ip", "link", "add", "name", "lan", "type", "bridge"]
  return (try? Program.runBlocking("unshare", probe))?.status == 0
}
