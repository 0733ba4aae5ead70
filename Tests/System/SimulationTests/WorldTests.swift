import EtcdAPI
import EtcdServer
import Testing

@testable import Simulation

/// Records everything it receives.
private final class RecordingNode: NetworkNode, @unchecked Sendable {
  private(set) var notes: [String] = []
  var removed: Set<UInt64> = []

  func receive(_ messages: [RaftMessage]) { notes += messages.map { "\($0.index)" } }
  func receive(_ snapshot: SnapshotMessage) { notes.append("snapshot") }
  func answer(_ question: PeerQuestion, then: @escaping @Sendable (Result<PeerAnswer, EtcdError>) -> Void) {
    notes.append("asked")
    then(.success(.versions(server: "3.5.1", cluster: "3.5.0")))
  }
  func hasRemoved(_ member: UInt64) -> Bool { removed.contains(member) }
  func reportUnreachable(_ member: UInt64) { notes.append("unreachable \(member)") }
  func reportLost(_ member: UInt64) { notes.append("lost \(member)") }
  func reportSnapshot(to member: UInt64, isDelivered: Bool) { notes.append("snapshot to \(member): \(isDelivered)") }
  func reportRemoved() { notes.append("removed") }
}

private final class Notes: @unchecked Sendable {
  var list: [Int] = []
}

@Suite struct WorldTests {
  private let world = World(seed: 1)
  private let notes = Notes()

  @Test func `Events are executed in order of time`() {
    for number in [5, 1, 4, 1, 3] { world.after(.seconds(number)) { [notes] in notes.list.append(number) } }
    world.after(.seconds(2)) { [world, notes] in
      world.after(.seconds(1)) { notes.list.append(Int(world.now / .seconds(1))) }
    }
    world.run(for: .seconds(4))
    #expect(notes.list == [1, 1, 3, 3, 4])
    #expect(world.now == .seconds(4))
  }

  @Test func `A lane keeps its order, and neither a held nor an ended process executes work`() {
    let runtime = SimulatedRuntime(world)
    for number in 0..<20 { runtime.run(on: .commit) { [notes] in notes.list.append(number) } }
    runtime.hold(for: .seconds(1))
    world.run(for: .milliseconds(999))
    #expect(notes.list == [])
    world.run(for: .milliseconds(2))
    #expect(notes.list == Array(0..<20))
    runtime.run(on: .commit) { [notes] in notes.list.append(99) }
    runtime.end()
    world.run(for: .seconds(1))
    #expect(notes.list.count == 20)
  }

  @Test func `Changing a clock's speed doesn't change its time`() {
    let runtime = SimulatedRuntime(world)
    let start = runtime.now
    world.run(for: .seconds(1))
    runtime.setClockRate(2)
    #expect(runtime.now - start == .seconds(1))
    runtime.after(.seconds(4)) { [world, notes] in notes.list.append(Int(world.now / .milliseconds(1))) }
    world.run(for: .seconds(3))
    #expect(runtime.now - start == .seconds(7))
    #expect(notes.list == [3000])
  }

  // MARK: Network

  private func attach(_ count: Int, to network: SimulatedNetwork) -> ([RecordingNode], [SimulatedLinks]) {
    let nodes = (0..<count).map { _ in RecordingNode() }
    let links = nodes.enumerated().map { index, node in
      network.attach(node, id: UInt64(index + 1), machine: index + 1, runtime: SimulatedRuntime(world))
    }
    return (nodes, links)
  }

  /// Attaches nodes that know each other, and waits until they are connected.
  private func connect(_ count: Int, on network: SimulatedNetwork) -> ([RecordingNode], [SimulatedLinks]) {
    let (nodes, links) = attach(count, to: network)
    for links in links { links.setMembers((1...UInt64(count)).map(member)) }
    world.run(for: .milliseconds(10))
    return (nodes, links)
  }

  private func member(_ id: UInt64) -> Member {
    var member = Member()
    member.id = id
    return member
  }

  private func messages(_ indices: ClosedRange<UInt64>, to member: UInt64) -> [RaftMessage] {
    indices.map { index in
      var message = RaftMessage()
      message.to = member
      message.index = index
      return message
    }
  }

  @Test func `A process reaches members that its node has named, and members that have called it`() {
    let (nodes, links) = attach(3, to: SimulatedNetwork(world))
    links[0].setMembers([member(2)])
    links[1].send(messages(1...1, to: 3))
    links[1].send(messages(2...2, to: 1))
    world.run(for: .milliseconds(10))
    #expect(nodes.map(\.notes) == [[], [], []])
    links[1].send(messages(3...3, to: 3))
    links[1].send(messages(4...4, to: 1))
    world.run(for: .milliseconds(10))
    #expect(nodes.map(\.notes) == [["4"], [], []])
    // Only one of the two keeps up a connection.
    #expect(links[0].connectedTime(of: 2) == nil)
  }

  @Test func `Messages arrive in order unless the network loses, duplicates and reorders them`() {
    let network = SimulatedNetwork(world)
    let (nodes, links) = connect(2, on: network)
    links[0].send(messages(1...50, to: 2))
    world.run(for: .seconds(1))
    #expect(nodes[1].notes == (1...50).map { "\($0)" })

    network.conditions.loss = 0.2
    network.conditions.duplication = 0.2
    network.conditions.reorders = true
    links[0].send(messages(51...150, to: 2))
    world.run(for: .seconds(1))
    let arrived = nodes[1].notes.dropFirst(50).compactMap { Int($0) }
    #expect(arrived != arrived.sorted())
    #expect(Set(arrived).count < 100)
    #expect(Set(arrived).count < arrived.count)
  }

  @Test func `An expired certificate blocks only new connections, until it is renewed`() {
    let network = SimulatedNetwork(world)
    let (nodes, links) = connect(2, on: network)
    func send(_ index: UInt64) {
      links[0].send(messages(index...index, to: 2))
      world.run(for: .seconds(1))
    }
    network.conditions.certificateExpiry[2] = world.now
    send(1)
    network.conditions.cut = [.init(from: 1, to: 2)]
    network.conditions.cut = []
    send(2)
    network.conditions.certificateExpiry = [:]
    send(3)
    #expect(nodes[1].notes == ["1", "3"])
  }

  @Test func `A cut route blocks one direction, and its sender may be notified`() {
    let network = SimulatedNetwork(world)
    let (nodes, links) = connect(2, on: network)
    network.conditions.cut = [.init(from: 1, to: 2)]
    links[0].send(messages(1...20, to: 2))
    links[1].send(messages(1...1, to: 1))
    world.run(for: .seconds(1))
    #expect(nodes[1].notes == [])
    #expect(nodes[0].notes.contains("1"))
    #expect(nodes[0].notes.contains("unreachable 2"))
    #expect(links[0].connectedTime(of: 2) == nil)
    network.conditions.cut = []
    world.run(for: .seconds(3))
    #expect(links[0].connectedTime(of: 2) == .seconds(3))
  }

  @Test func `Questions are answered or time out, and members notice the end of a process`() {
    let network = SimulatedNetwork(world)
    let (nodes, links) = connect(3, on: network)
    let answers = Notes()
    for member in [UInt64(2), 3] {
      links[0].ask(member, .versions, timeout: .seconds(1)) { result in
        answers.list.append((try? result.get()) == nil ? 0 : 1)
      }
    }
    links[2].runtime.hold(for: .seconds(5))
    world.run(for: .seconds(2))
    #expect(answers.list == [1, 0])
    links[1].runtime.end()
    network.detach(links[1], isNoticed: true)
    world.run(for: .seconds(5))
    #expect(nodes[0].notes == ["lost 2"])
    #expect(nodes[2].notes == ["asked", "lost 2"])
  }

  @Test func `A removed member is refused and learns of its removal`() {
    let network = SimulatedNetwork(world)
    let (nodes, links) = connect(2, on: network)
    nodes[1].removed = [1]
    links[0].send(messages(1...1, to: 2))
    world.run(for: .milliseconds(500))
    #expect(nodes[0].notes == ["removed"])
    #expect(nodes[1].notes == [])
  }
}
