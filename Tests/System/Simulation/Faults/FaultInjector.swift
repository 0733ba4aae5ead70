import EtcdAPI

/// Injects random faults, and restarts machines that are off.
final class FaultInjector: @unchecked Sendable {
  private let cluster: Cluster
  /// Some kinds hide the effects of others, so each run uses only some of them.
  private let kinds: [Fault]
  private var isStopped = false
  /// How often each kind was injected.
  private(set) var counts: [Fault: Int] = [:]
  private static let interval = Duration.milliseconds(10) ... .milliseconds(800)

  init(of cluster: Cluster, among all: [Fault]) {
    self.cluster = cluster
    let share = Double(cluster.world.number(in: 0..<4)) / 4
    kinds = all.filter { _ in cluster.world.chance(share) }
    if kinds.contains(.upgrade) {
      for machine in cluster.machines {
        if let release = cluster.world.pick(["3.4.23", "3.5.1", EtcdRelease.version]) { machine.begin(as: release) }
      }
    }
    cluster.world.log("faults: \(kinds)")
  }

  func run() {
    let world = cluster.world
    for machine in cluster.machines where world.chance(0.3) { cluster.start(machine) }
    Administrator.startNewMembers(of: cluster)
    if !isStopped, let fault = world.pick(kinds) {
      fault.inject(into: cluster)
      counts[fault, default: 0] += 1
    }
    world.after(world.duration(in: Self.interval)) { [weak self] in self?.run() }
  }

  /// Repairs everything and injects no more faults.
  func stopAndRepair() {
    isStopped = true
    cluster.world.log("everything is repaired")
    cluster.network.conditions = SimulatedNetwork.Conditions()
    for machine in cluster.machines {
      machine.repairDisk()
      machine.process?.runtime.setClockRate(1)
      cluster.start(machine)
    }
  }
}
