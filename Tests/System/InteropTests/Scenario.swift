import Foundation
import TestSupport
import Testing

/// A Python script that stages real members, and fails if etch misbehaves.
enum Scenario: String {
  case incidents = "Incidents/incidents.py"
  case judgedIncidents = "Incidents/judge.py"
  case soundClusters = "Incidents/sound.py"
  case faultMatrix = "Incidents/matrix.py"
  case walks = "Walks/walks.py"
  case ssh = "SSH/scenarios.py"
  case recovery = "Kubeadm/recovery.py"
  case slips = "Kubeadm/slips.py"
  case returningMachines = "Kubeadm/returning.py"
  case manualSteps = "Kubeadm/manual_steps.py"
  case loneMembers = "Kubeadm/lone_members.py"
  case newMachine = "Kubeadm/new_machine.py"
  case limitedReach = "Kubeadm/limited_reach.py"
  case startFailures = "Kubeadm/start_failures.py"

  func run(on release: RealEtcd.Release = RealEtcd.newest, _ arguments: [String] = []) async throws {
    guard let etcd = RealEtcd.program("etcd", release) else { try Peers.skip(release.missing) }
    let path = Repository.file("Tests/System/InteropTests/\(rawValue)")
    let output = try await Program.run(
      "python3", ["-B", path, "--etch", Program.etch, "--etcd", etcd] + arguments, timeout: .seconds(3000))
    #expect(output.status == 0, "\(output)")
  }
}

extension Trait where Self == ConditionTrait {
  static var needsDebianUnit: Self {
    .enabled(
      if: FileManager.default.fileExists(atPath: "/lib/systemd/system/etcd.service"),
      "Debian's etcd-server is not installed")
  }

  static var needsKubeadm: Self {
    .enabled(if: Program.isInstalled("kubeadm"), "kubeadm (conda-forge: kubernetes-server) is not installed")
  }

  /// sshd and sudo switch users, so a user namespace isn't enough.
  static var needsNetworkNamespaces: Self {
    .enabled("creating network namespaces needs root and iproute2") {
      let probe = ["--net", "--mount", "--pid", "--fork", "ip", "link", "add", "name", "lan", "type", "bridge"]
      return (try? Program.runBlocking("unshare", probe))?.status == 0
    }
  }
}
