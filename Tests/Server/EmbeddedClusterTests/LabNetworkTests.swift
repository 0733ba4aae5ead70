import EtcdAPI
import EtcdServer
import Synchronization
import TestSupport
import Testing

@testable import EmbeddedCluster

/// A runtime whose clock and threads are driven by the test.
final class ManualRuntime: NodeRuntime {
  private struct State {
    var now = Duration.zero
    var timers: [(due: Duration, work: @Sendable () -> Void)] = []
  }

  private let state = Mutex(State())

  var now: Duration { state.withLock { $0.now } }

  func after(_ delay: Duration, _ work: @escaping @Sendable () -> Void) {
    state.withLock { $0.timers.append(($0.now + delay, work)) }
  }

  func run(on lane: NodeLane, _ work: @escaping @Sendable () -> Void) { after(.zero, work) }

  /// Advances the clock, and runs the work that is due in order.
  func pass(_ time: Duration = .zero) {
    let end = now + time
    while true {
      let work = state.withLock { state -> (@Sendable () -> Void)? in
        guard let first = state.timers.indices.min(by: { state.timers[$0].due < state.timers[$1].due }),
          state.timers[first].due <= end
        else {
          state.now = end
          return nil
        }
        let timer = state.timers.remove(at: first)
        state.now = max(state.now, timer.due)
        return timer.work
      }
      guard let work else { return }
      work()
    }
  }
}

/// Records the calls of the network.
final class ScribeNode: NetworkNode {
  let removed = Mutex<Set<UInt64>>([])
  private let notes = Mutex<[String]>([])

  func take() -> [String] {
    notes.withLock { notes in
      defer { notes = [] }
      return notes
    }
  }

  private func note(_ text: String) { notes.withLock { $0.append(text) } }

  func receive(_ messages: [RaftMessage]) { note(messages.map { "\($0.index)" }.joined(separator: " ")) }
  func receive(_ snapshot: SnapshotMessage) { note("snapshot \(snapshot.message.index)") }

  func answer(_ question: PeerQuestion, then: @escaping @Sendable (Result<PeerAnswer, EtcdError>) -> Void) {
    note("asked")
    then(.success(.versions(server: "3.5.1", cluster: "3.5.0")))
  }

  func reportUnreachable(_ member: UInt64) { note("unreachable \(member)") }
  func reportLost(_ member: UInt64) { note("lost \(member)") }
  func reportSnapshot(to member: UInt64, isDelivered: Bool) { note("snapshot to \(member): \(isDelivered)") }
  func reportRemoved() { note("removed") }
  func hasRemoved(_ member: UInt64) -> Bool { removed.withLock { $0.contains(member) } }
}

@Suite("The network of an embedded cluster", .timeLimit(.minutes(5))) struct LabNetworkTests {
  let runtime = ManualRuntime()
  let network: LabNetwork
  let nodes = [ScribeNode(), ScribeNode(), ScribeNode()]
  let links: [LabLinks]

  init() {
    let network = LabNetwork(runtime: runtime, generator: SeededGenerator(seed: 7))
    links = nodes.enumerated().map { index, node in
      network.attach(node, id: UInt64(index + 1), name: "node-\(index + 1)")
    }
    self.network = network
  }

  func send(_ index: UInt64, from: Int, to: Int) {
    links[from - 1].send([
      .with {
        $0.to = UInt64(to); $0.index = index
      }
    ])
  }

  @Test("Messages arrive at once, in order, at the member they are addressed to")
  func delivers() {
    let messages = [(2, 1), (2, 2), (3, 3), (2, 4)].map { to, index in
      RaftMessage.with {
        $0.to = UInt64(to); $0.index = UInt64(index)
      }
    }
    links[0].send(messages)
    #expect(nodes[1].take() == ["1 2", "4"])
    #expect(nodes[2].take() == ["3"])
    #expect(nodes[0].take() == [])
  }

  @Test("A partition stops messages between its groups, and reports that to the sender")
  func partitions() {
    network.setFaults { $0.partition = [["node-2"]] }
    send(1, from: 1, to: 2)
    send(2, from: 1, to: 3)
    send(3, from: 2, to: 3)
    #expect(nodes[0].take() == [], "reported only after `send` has returned")
    runtime.pass()
    #expect(nodes.map { $0.take() } == [["unreachable 2"], ["unreachable 3"], ["2"]])
    network.setFaults { $0 = Faults() }
    send(4, from: 1, to: 2)
    #expect(nodes[1].take() == ["4"])
  }

  @Test("A route can lose messages in one direction only")
  func dropsOneWay() {
    network.setFaults { $0.dropRates[.init(from: "node-1", to: "node-2")] = 1 }
    send(1, from: 1, to: 2)
    send(2, from: 2, to: 1)
    runtime.pass()
    #expect(nodes[0].take() == ["2", "unreachable 2"])
    #expect(nodes[1].take() == [])
    #expect(!network.faults.areConnected("node-1", "node-2"))
    #expect(network.faults.areConnected("node-1", "node-3"))
  }

  @Test("A lossy route loses about the given share of messages")
  func dropsSome() {
    network.setFaults { $0.dropRates[.init(from: "node-1", to: "node-2")] = 0.3 }
    for index in 0..<10_000 { send(UInt64(index), from: 1, to: 2) }
    #expect((6800...7200).contains(nodes[1].take().count))
  }

  @Test("Delayed messages keep their order, even if the delay changes")
  func delays() {
    let route = LabNetwork.Route(from: "node-1", to: "node-2")
    network.setFaults { $0.delays[route] = .milliseconds(200) }
    send(1, from: 1, to: 2)
    send(9, from: 2, to: 1)
    #expect(nodes[0].take() == ["9"])
    runtime.pass(.milliseconds(150))
    network.setFaults { $0.delays[route] = .milliseconds(100) }
    send(2, from: 1, to: 2)
    network.setFaults { $0 = Faults() }
    send(3, from: 1, to: 2)
    runtime.pass(.milliseconds(49))
    #expect(nodes[1].take() == [])
    runtime.pass(.milliseconds(1))
    #expect(nodes[1].take() == ["1"])
    runtime.pass(.milliseconds(50))
    #expect(nodes[1].take() == ["2", "3"])
    send(4, from: 1, to: 2)
    #expect(nodes[1].take() == ["4"])
  }

  @Test("Messages in transit are lost when the network is cut")
  func losesWhatIsLate() {
    network.setFaults { $0.delays[.init(from: "node-1", to: "node-2")] = .milliseconds(200) }
    send(1, from: 1, to: 2)
    network.setFaults { $0.partition = [["node-1"]] }
    runtime.pass(.seconds(1))
    #expect(nodes[1].take() == [])
    #expect(nodes[0].take() == ["unreachable 2"])
  }

  @Test("A paused node gets its messages when it resumes, up to a limit")
  func pauses() {
    network.pause(2)
    for index in 0..<LabNetwork.heldLimit + 5 { send(UInt64(index), from: 1, to: 2) }
    runtime.pass()
    #expect(nodes[1].take() == [])
    #expect(nodes[0].take() == Array(repeating: "unreachable 2", count: 5))
    #expect(links[0].connectedTime(of: 2) != nil)
    network.resume(2)
    #expect(nodes[1].take() == (0..<LabNetwork.heldLimit).map { "\($0)" })
    send(1, from: 1, to: 2)
    #expect(nodes[1].take() == ["1"])
  }

  @Test("A removed member that campaigns is refused and notified")
  func removals() {
    nodes[1].removed.withLock { $0 = [3] }
    for type in [RaftMessageType.msgHeartbeatResp, .msgPreVote] {
      links[2].send([
        .with {
          $0.to = 2; $0.type = type; $0.index = 7
        }
      ])
    }
    runtime.pass()
    #expect(nodes.map { $0.take() } == [[], ["7"], ["removed"]])
  }

  @Test("When a process ends, its peers are notified, and its messages are dropped")
  func detaches() async {
    network.setFaults { $0.partition = [["node-3"]] }
    await links[0].close()
    #expect(nodes.map { $0.take() } == [[], ["lost 1"], []])
    send(1, from: 1, to: 2)
    send(2, from: 2, to: 1)
    runtime.pass()
    #expect(nodes.map { $0.take() } == [[], ["unreachable 1"], []])
    #expect(links[1].connectedTime(of: 1) == nil)
  }

  @Test("Members are connected while messages pass in both directions")
  func connectedTimes() {
    runtime.pass(.seconds(5))
    #expect(links[0].connectedTime(of: 2) == .seconds(5))
    network.setFaults { $0.dropRates[.init(from: "node-2", to: "node-1")] = 1 }
    #expect(links[0].connectedTime(of: 2) == nil)
    network.setFaults { $0 = Faults() }
    runtime.pass(.seconds(1))
    #expect(links[0].connectedTime(of: 2) == .seconds(1))
    #expect(links[1].connectedTime(of: 3) == .seconds(6))
    #expect(links[1].connectedTime(of: 4) == nil)
  }

  @Test("The delivery of a snapshot is reported once, after `send` has returned")
  func sendsSnapshots() {
    let snapshot = SnapshotMessage(
      message: .with {
        $0.to = 2; $0.index = 5
      },
      checkpoint: Checkpoint(state: .init(), position: LogPosition(index: 5, term: 1)))
    links[0].send(snapshot)
    #expect(nodes[1].take() == ["snapshot 5"])
    network.setFaults { $0.partition = [["node-2"]] }
    links[0].send(snapshot)
    #expect(nodes[0].take() == [])
    runtime.pass()
    #expect(nodes[0].take() == ["snapshot to 2: true", "snapshot to 2: false"])
  }

  @Test("A question needs both directions of the network, and times out")
  func asks() {
    let answers = Mutex<[String]>([])
    func ask(_ member: UInt64) {
      links[0].ask(member, .versions, timeout: .seconds(1)) { result in
        answers.withLock {
          switch result {
          case .success: $0.append("answered")
          case .failure(let error): $0.append(error.message)
          }
        }
      }
    }
    ask(2)
    #expect(answers.withLock { $0 } == ["answered"])
    network.setFaults { $0.dropRates[.init(from: "node-2", to: "node-1")] = 1 }
    ask(2)
    runtime.pass(.milliseconds(999))
    #expect(answers.withLock { $0.count } == 1)
    runtime.pass(.milliseconds(1))
    ask(9)
    runtime.pass()
    #expect(
      answers.withLock { $0 }
        == ["answered", "node-2 did not respond within 1.0 seconds", "cannot connect to the member"])
    #expect(nodes[1].take() == ["asked", "asked"])
  }
}
