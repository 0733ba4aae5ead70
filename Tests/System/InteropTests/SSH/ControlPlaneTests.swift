import TestSupport
import Testing

/// Runs the scripts that stage a kubeadm cluster. ``LongScenarioTests`` has more of their cases.
@Suite(
  .serialized, .timeLimit(.minutes(60)), .needsEtcd35, .needsOpenSSL, .needsProgram("python3"),
  .needsProgram("sshd", package: "openssh-server"), .needsProgram("sudo"),
  .needsKubeadm, .needsNetworkNamespaces)
struct ControlPlaneTests {
  @Test("A kubeadm cluster is reached through a real sshd")
  func ssh() async throws { try await Scenario.ssh.run() }

  /// This release's snapshots lack the names of the members that were added.
  @Test("Following the printed steps restores Kubernetes on etcd 3.5.1")
  func restore() async throws {
    try await Scenario.recovery.run(on: .v35, ["--stay", "0", "restore_in_place"])
  }

  @Test("No command is more optimistic than an injected fault allows", .needsProgram("socat"), .needsDebianUnit)
  func faultMatrix() async throws {
    // Seed 0 is a machine without power.
    for seed in [0, TestSeed.make() % 1_000_000] {
      try await Scenario.faultMatrix.run(["--busy", "--seconds", "5", "\(seed)"])
    }
  }

  @Test("A slip in a printed procedure loses nothing", .needsDebianUnit, arguments: ["restore_all", "replace_first"])
  func slips(procedure: String) async throws {
    let sample = ["--seed", "\(TestSeed.make())", "--count", "2"]
    try await Scenario.slips.run(sample + ["debian", procedure])
  }

  @Test("A survivor is restored without a configuration that etch knows", .needsDebianUnit)
  func plainSurvivor() async throws { try await Scenario.slips.run(["--count", "0", "plain", "restore_survivor"]) }

  @Test(
    "Machines that return after a recovery are shown as a second cluster", .needsDebianUnit,
    arguments: ["debian", "kubeadm"])
  func returningMachines(layout: String) async throws {
    try await Scenario.returningMachines.run([layout])
  }

  @Test(
    "The manual's steps for quorum loss and split brain lose no key", .needsDebianUnit,
    arguments: ["running", "restarted"])
  func manualSteps(survivor: String) async throws { try await Scenario.manualSteps.run([survivor]) }

  @Test("--local reports a total outage, separate clusters and a damaged sole member", .needsDebianUnit)
  func loneMembers() async throws { try await Scenario.loneMembers.run() }

  @Test("The steps for joining work on a newly installed machine", .needsDebianUnit)
  func newMachine() async throws { try await Scenario.newMachine.run() }

  @Test(
    "Through a forwarded port or a balancer, the verdict is known, and so are its limits", .needsDebianUnit,
    .needsProgram("haproxy"))
  func limitedReach() async throws { try await Scenario.limitedReach.run() }
}
