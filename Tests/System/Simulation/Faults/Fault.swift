import DiskIO
import EtcdServer

/// A kind of fault.
enum Fault: CaseIterable, Sendable {
  case kill, powerFailure, pause
  case partition, oneWayPartition, slowRoute, unreliableNetwork
  case slowDisk, failingDisk
  case clockDrift
  case leadershipTransfer, membershipChange
  /// All machines go off at once. Each is started again after a while, as any that is off.
  case blackout
  case fullDisk
  case clockJump
  /// Some members begin as older releases, for which the others write the log differently. One after the other is upgraded.
  case upgrade
  case expiredCertificate

  /// How long temporary faults last.
  private static let lasting = Duration.milliseconds(50) ... .seconds(4)

  func inject(into cluster: Cluster) {
    let world = cluster.world
    guard let machine = world.pick(cluster.running), let process = machine.process else { return }
    switch self {
    case .kill: machine.kill()
    case .powerFailure:
      // Failures during a write find the most.
      if world.chance(0.8) { process.disk.callsToPowerFailure = world.number(in: 0..<40) } else { machine.losePower() }
    case .pause:
      // Overlapping pauses would add up and keep it paused for too long.
      if process.runtime.freeAt > world.now { return }
      let time = world.duration(in: .milliseconds(10) ... .seconds(3))
      world.log("\(machine.name) pauses for \(time)")
      process.runtime.hold(for: time)
    case .partition: cut(cluster, between: cluster.machines.map(\.number).filter { _ in world.chance(0.5) })
    case .oneWayPartition: cut(cluster, between: [machine.number], isOneWay: true)
    case .slowRoute: slowDown(cluster, machine)
    case .unreliableNetwork: degrade(cluster)
    case .slowDisk:
      world.log("\(machine.name)'s disk becomes slow")
      process.disk.syncTime = .milliseconds(1)...world.duration(in: .milliseconds(5) ... .milliseconds(400))
    case .failingDisk:
      let operations: [DiskError.Operation] = [.write, .write, .sync, .sync, .create, .rename, .remove, .reserve]
      let operation = operations[world.number(in: 0..<operations.count)]
      world.log("\(machine.name)'s disk will fail to \(operation)")
      machine.failDisk(operation, after: world.number(in: 0..<20), world.chance(0.5) ? .full : .deviceFailed)
    case .clockDrift:
      let rate = Double(world.number(in: 70..<140)) / 100
      world.log("\(machine.name)'s clock runs at \(rate)")
      process.runtime.setClockRate(rate)
    case .leadershipTransfer: Administrator.moveLeadership(of: cluster)
    case .membershipChange: Administrator.changeMembership(of: cluster)
    case .blackout: for machine in cluster.running { machine.kill() }
    case .fullDisk: machine.fillDisk(for: world.duration(in: Self.lasting))
    case .clockJump:
      let time = world.duration(in: .milliseconds(100) ... .seconds(3))
      world.log("\(machine.name)'s clock jumps by \(time)")
      process.runtime.setClockForward(by: time)
    case .upgrade: machine.upgrade()
    case .expiredCertificate: expireCertificate(cluster, machine)
    }
  }

  private func cut(_ cluster: Cluster, between some: [Int], isOneWay: Bool = false) {
    let world = cluster.world
    var routes: Set<SimulatedNetwork.Route> = []
    for one in some {
      for other in cluster.machines.map(\.number) where !some.contains(other) {
        let route = SimulatedNetwork.Route(from: other, to: one)
        routes.insert(route)
        if !isOneWay { routes.insert(route.reversed) }
      }
    }
    world.log("\(some) \(isOneWay ? "receive nothing from" : "are cut off from") the others")
    cluster.network.conditions.cut.formUnion(routes)
    world.after(world.duration(in: Self.lasting)) { [routes] in
      world.log("\(some) are connected again")
      cluster.network.conditions.cut.subtract(routes)
    }
  }

  private func slowDown(_ cluster: Cluster, _ machine: Machine) {
    guard let other = cluster.world.pick(cluster.machines), other !== machine else { return }
    let route = SimulatedNetwork.Route(from: machine.number, to: other.number)
    let delay = cluster.world.duration(in: .milliseconds(5) ... .milliseconds(800))
    cluster.world.log("messages from \(machine.name) to \(other.name) take \(delay) longer")
    cluster.network.conditions.slow[route] = delay
    cluster.world.after(cluster.world.duration(in: Self.lasting)) { cluster.network.conditions.slow[route] = nil }
  }

  private func expireCertificate(_ cluster: Cluster, _ machine: Machine) {
    let world = cluster.world
    guard cluster.network.conditions.certificateExpiry[machine.number] == nil else { return }
    world.log("\(machine.name)'s certificate expires")
    cluster.network.conditions.certificateExpiry[machine.number] = world.now
    world.after(world.duration(in: Self.lasting)) {
      world.log("\(machine.name)'s certificate is renewed")
      cluster.network.conditions.certificateExpiry[machine.number] = nil
    }
  }

  private func degrade(_ cluster: Cluster) {
    let world = cluster.world
    world.log("messages are lost, duplicated and reordered")
    cluster.network.conditions.loss = Double(world.number(in: 0..<30)) / 100
    cluster.network.conditions.duplication = Double(world.number(in: 0..<20)) / 100
    cluster.network.conditions.reorders = true
    world.after(world.duration(in: Self.lasting)) {
      cluster.network.conditions.loss = 0
      cluster.network.conditions.duplication = 0
      cluster.network.conditions.reorders = false
    }
  }
}
