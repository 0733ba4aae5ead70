import Testing

@testable import Simulation

@Suite struct ClusterTests {
  private let world = World(seed: 1)

  @Test func `Without a leader, clients can read from a member that was part of the cluster`() {
    let cluster = Cluster(3, in: world)
    defer { cluster.end() }
    for machine in cluster.machines { cluster.start(machine) }
    world.run(for: .seconds(4))
    #expect(cluster.serving.count == 3)
    for machine in cluster.machines { machine.kill() }
    cluster.start(cluster.machines[0])
    world.run(for: .seconds(4))
    #expect(cluster.serving.isEmpty)
    world.run(for: .seconds(4))
    #expect(cluster.serving.map(\.name) == ["node-1"])
  }

  @Test func `A member that never had a leader takes no clients`() {
    let cluster = Cluster(3, in: world)
    defer { cluster.end() }
    cluster.start(cluster.machines[0])
    world.run(for: .seconds(60))
    #expect(cluster.serving.isEmpty)
    cluster.start(cluster.machines[1])
    world.run(for: .seconds(4))
    #expect(cluster.serving.count == 2)
  }
}
