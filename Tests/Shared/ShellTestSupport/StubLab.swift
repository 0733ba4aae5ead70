import EtcdAPI
import Synchronization

/// A lab with three nodes that only records the actions.
final class StubLab: Lab {
  private struct State {
    var down: Set<String> = []
    var faults: [LabAction] = []
    var timeline: [LabEvent] = []
    var observer: @Sendable (LabEvent) -> Void = { _ in }
  }

  static let names = ["node-1", "node-2", "node-3"]
  private let state = Mutex(State())

  var done: [LabAction] {
    timeline.compactMap { if case .done(let action) = $0.kind { action } else { nil } }
  }

  var quorum: LabQuorum {
    let up = Self.names.filter { name in state.withLock { !$0.down.contains(name) } }
    return LabQuorum(leader: up.count > 1 ? up[0] : nil, voterCount: 3, reachableCount: up.count)
  }

  var members: [LabMember] {
    let down = state.withLock(\.down)
    return Self.names.enumerated().map { index, name in
      guard !down.contains(name) else { return LabMember(name: name, id: UInt64(index + 1), condition: .stopped) }
      let isLeader = quorum.leader == name
      return LabMember(
        name: name, id: UInt64(index + 1), condition: .up,
        raftStatus: .init(role: isLeader ? .leader : .follower, term: 2, lastIndex: 9, committed: 8, applied: 7),
        progress: .init(match: 6, state: "replicate"))
    }
  }

  var faults: [LabAction] { state.withLock(\.faults) }
  var timeline: [LabEvent] { state.withLock(\.timeline) }

  func perform(_ action: LabAction) async throws(EtcdError) {
    let refusal = state.withLock { state -> EtcdError? in
      switch action {
      case .stop(let name), .kill(let name), .pause(let name):
        guard state.down.insert(name).inserted else {
          return EtcdError(.unavailable, "\(name) is stopped", remedy: "lab start \(name)")
        }
      case .start(let name), .resume(let name): state.down.remove(name)
      case .heal: state.faults = []
      case .partition, .delay, .drop, .slowDisk: state.faults.append(action)
      }
      let event = LabEvent(time: .milliseconds(1500 * (state.timeline.count + 1)), kind: .done(action))
      state.timeline.append(event)
      return nil
    }
    if let refusal { throw refusal }
  }

  func name(_ member: UInt64, _ name: String) {}
  func observe(_ observer: @escaping @Sendable (LabEvent) -> Void) { state.withLock { $0.observer = observer } }
  func tell(_ event: LabEvent) { state.withLock(\.observer)(event) }
}
