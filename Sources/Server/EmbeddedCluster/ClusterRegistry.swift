import EtcdAPI
import EtcdServer
import Synchronization

/// The current state of a cluster: its nodes, its members, its leader, and whether there is a quorum.
///
///     messages between nodes --observe-->  [ slots, membership, timeline, faults ]  --> quorum, events
///     nodes themselves       --refresh-->
///
/// Never call a node while holding the lock: the node may be calling the registry.
final class ClusterRegistry: Sendable {
  /// A slot for a node, running or not.
  struct NodeSlot: Sendable {
    let name: String
    /// Numbers the slots from 0, in the order of their creation.
    let number: Int
    var memberID: UInt64?
    var process: NodeProcess?
    var isPaused = false
    /// Why the node has stopped by itself, until it is started again.
    var failure: StorageFailure?

    /// The node's process, if it is running and not paused.
    var active: NodeProcess? { isPaused ? nil : process }
  }

  struct State: Sendable {
    var slots: [NodeSlot]
    var membership: Membership
    var faults = Faults()
    /// The slot numbers of removed nodes, by name. A replacement reuses the number, and so gets the same port.
    var formerNumbers: [String: Int] = [:]
    fileprivate(set) var timeline = ClusterTimeline()
    fileprivate(set) var quorum: LabQuorum
    var observer: @Sendable (LabEvent) -> Void = { _ in }

    subscript(name: String) -> NodeSlot? { slots.first { $0.name == name } }
  }

  private let state: Mutex<State>
  /// Serializes the removal of nodes. Acquire this lock before `state`.
  private let removal = Mutex(())
  private let folder: ClusterDirectory
  private let runtime: any NodeRuntime
  private let start: Duration
  /// The calls that wait for a leader.
  private let leaderWaiters: PendingCalls

  init(names: [String], in folder: ClusterDirectory, runtime: any NodeRuntime) {
    self.folder = folder
    self.runtime = runtime
    start = runtime.now
    leaderWaiters = PendingCalls(runtime: runtime)
    state = Mutex(
      State(
        slots: names.enumerated().map { NodeSlot(name: $1, number: $0) },
        membership: Membership(initialMembers: names, names: folder.addedNames),
        quorum: LabQuorum(voterCount: names.count, reachableCount: 0)))
  }

  func read<Result>(_ body: (borrowing State) -> Result) -> Result { state.withLock { body($0) } }

  /// Changes the state, then updates the quorum, and interrupts the watches at nodes that are cut off from the leader.
  func change<Result: Sendable>(_ body: (inout State) -> Result) -> Result {
    let (result, cutOffNodes) = state.withLock { state in
      let result = body(&state)
      return (result, updateQuorum(&state))
    }
    for process in cutOffNodes { process.watches.interrupt(.cutOff) }
    return result
  }

  /// Adds an event to the timeline.
  func record(_ kind: LabEvent.Kind) {
    let time = runtime.now - start
    state.withLock { state in
      state.observer(state.timeline.record(kind, at: time))
    }
  }

  /// Removes a node from its slot, so that it can be stopped.
  @discardableResult
  func takeNode(_ name: String) -> NodeProcess? {
    change { state in
      guard let index = state.slots.firstIndex(where: { $0.name == name }) else { return nil }
      state.timeline.resign(name, in: .max)  // It no longer leads, whatever the term.
      state.slots[index].isPaused = false
      return state.slots[index].process.take()
    }
  }

  /// Removes the slot of a stopped node that has left the cluster. Repeated calls do nothing. The data directory is
  /// moved aside first, because a new member may reuse the name as soon as the slot is gone.
  func remove(_ name: String, member id: UInt64?) {
    removal.withLock { _ in
      guard read({ state in state.slots.contains { $0.name == name && $0.memberID == id } }) else { return }
      // Ignore a failure: the node then starts again with the cluster, and finds out again that it was removed.
      try? folder.remove(name)
      change { state in
        state.formerNumbers[name] = state[name]?.number
        state.slots.removeAll { $0.name == name }
      }
      record(.removed(name))
    }
  }

  /// Waits until the quorum differs from `quorum`.
  func waitForChange(from quorum: LabQuorum, until deadline: Duration?) async throws(EtcdError) {
    do throws(EtcdError) {
      try await leaderWaiters.wait(until: deadline) { (done: @escaping @Sendable (Result<Void, EtcdError>) -> Void) in
        if read(\.quorum) != quorum { done(.success(())) }
      }
    } catch {
      guard error == .quorumChanged else { throw error }  // `updateQuorum` wakes waiters with this error.
    }
  }

  func close() {
    change { state in state.observer = { _ in } }
    leaderWaiters.end(.closed)
  }

  // MARK: Observing nodes

  /// Observes the messages that a node sends. Called by the node.
  func observe(_ messages: [RaftMessage]) {
    let time = runtime.now - start
    let cutOffNodes = state.withLock { state -> [NodeProcess] in
      let leader = state.timeline.leader
      for message in messages {
        guard let sender = state.slots.first(where: { $0.memberID == message.from })?.name else { continue }
        if let event = state.timeline.observe(message, from: sender, at: time) { state.observer(event) }
      }
      return state.timeline.leader == leader ? [] : updateQuorum(&state)
    }
    for process in cutOffNodes { process.watches.interrupt(.cutOff) }
  }

  /// Updates the status of all nodes, and the membership from the node with the highest applied index.
  func refresh() {
    let active = read { state in state.slots.compactMap { slot in slot.active.map { (slot.name, $0.node) } } }
    let raftStatuses = active.map { name, node in (name: name, node: node, status: node.raftStatus) }
    let time = runtime.now - start
    change { state in
      for (name, _, raftStatus) in raftStatuses {
        guard raftStatus.role == .leader else {
          // Record that the node doesn't lead. Exclude a candidate's current term, which it may have won meanwhile.
          state.timeline.resign(name, in: raftStatus.role == .candidate ? raftStatus.term - 1 : raftStatus.term)
          continue
        }
        let event = state.timeline.observe(
          leader: name, term: raftStatus.term, committed: raftStatus.committed, at: time)
        if let event { state.observer(event) }
      }
    }
    guard let (_, node, raftStatus) = raftStatuses.max(by: { $0.status.applied < $1.status.applied }) else { return }
    node.memberList(MemberListRequest(), by: .root) { [weak self] result in
      guard let self, case .success(let response) = result else { return }
      adopt(response.members, appliedIndex: raftStatus.applied)
    }
  }

  private func adopt(_ members: [Member], appliedIndex: UInt64) {
    let gone = change { state in
      state.membership.adopt(members, appliedIndex: appliedIndex)
      // Remove only stopped nodes. A running node finds out by itself that it was removed.
      return state.slots.filter { slot in
        guard slot.process == nil, let id = slot.memberID else { return false }
        return state.membership.removed.contains(id)
      }
    }
    for slot in gone { remove(slot.name, member: slot.memberID) }
  }

  // MARK: Leader and quorum

  /// Determines the leader, and whether there is a quorum.
  ///
  /// - Returns: the running nodes that are cut off from the leader.
  private func updateQuorum(_ state: inout State) -> [NodeProcess] {
    let before = state.quorum
    let voters = state.membership.voters
    let up = state.slots.filter { $0.active != nil }.map(\.name)
    let quorum = LabQuorum(
      voterCount: voters.count, up: up.filter(voters.contains), leader: state.timeline.leader, faults: state.faults)
    state.quorum = quorum
    if before.isReached, !quorum.isReached {
      state.observer(state.timeline.record(.quorumLost(quorum), at: runtime.now - start))
    }
    if before != quorum { leaderWaiters.interrupt(.quorumChanged) }
    guard let leader = quorum.leader else { return [] }
    return state.slots.filter { slot in
      slot.name != leader && !state.faults.areConnected(slot.name, leader)
    }.compactMap(\.active)
  }
}

extension EtcdError {
  /// Ends the wait of a watch that should continue at another node.
  static let cutOff = EtcdError(.unavailable, "the node is cut off from the leader")
  /// Wakes the calls that are waiting for a leader, so that they check again.
  static let quorumChanged = EtcdError(.aborted, "the quorum has changed")
}
