import EtcdAPI
import EtcdServer
import Raft

extension EmbeddedCluster: Lab {
  public var quorum: LabQuorum { registry.read(\.quorum) }
  public var faults: [LabAction] { registry.read { $0.faults.actions } }

  public var timeline: [LabEvent] {
    registry.refresh()
    return registry.read { $0.timeline.events }
  }

  public func observe(_ observer: @escaping @Sendable (LabEvent) -> Void) { registry.change { $0.observer = observer } }

  public func name(_ member: UInt64, _ name: String) {
    registry.change { $0.membership.name(member, name) }
    folder.addedNames = registry.read { $0.membership.names }
  }

  public var members: [LabMember] {
    registry.refresh()
    let (slots, membership, leader) = registry.read { ($0.slots, $0.membership, $0.quorum.leader) }
    let raftStatuses = slots.map { $0.active?.node.raftStatus }
    let leaderStatus = slots.firstIndex { $0.name == leader }.flatMap { raftStatuses[$0] }
    let progress = leaderStatus?.progress ?? []
    var members = zip(slots, raftStatuses).map { slot, raftStatus in
      LabMember(
        name: slot.name, id: slot.memberID ?? 0, condition: condition(of: slot, membership),
        raftStatus: raftStatus.map(LabMember.RaftStatus.init),
        progress: progress.first { $0.id == slot.memberID }.map { .init(match: $0.match, state: $0.state.rawValue) })
    }
    for member in membership.members where !slots.contains(where: { $0.memberID == member.id }) {
      members.append(LabMember(name: membership.name(of: member), id: member.id, condition: .unstarted))
    }
    return members
  }

  private func condition(of slot: ClusterRegistry.NodeSlot, _ membership: Membership) -> LabMember.Condition {
    if slot.process == nil { return .stopped }
    if let id = slot.memberID, membership.removed.contains(id) { return .removed }
    return slot.isPaused ? .paused : .up
  }

  public func perform(_ action: LabAction) async throws(EtcdError) {
    switch action {
    case .start(let name): try await start(name)
    case .stop(let name):
      _ = try running(name)
      registry.record(.done(action))
      if let process = registry.takeNode(name), let failure = await stop(process, named: name) { throw failure }
    case .kill(let name):
      if try slot(name).process == nil { throw .stopped(name) }
      registry.record(.done(action))
      registry.takeNode(name)?.kill()
    case .pause(let name):
      let process = try running(name)
      registry.record(.done(action))
      setPaused(name, true)
      process.pause()
    case .resume(let name):
      let slot = try slot(name)
      guard let process = slot.process else { throw .stopped(name) }
      guard slot.isPaused else { throw EtcdError(.failedPrecondition, "\(name) is not paused") }
      registry.record(.done(action))
      process.resume()
      setPaused(name, false)
    case .partition, .delay, .drop, .slowDisk, .heal:
      registry.record(.done(action))
      let faults = registry.change { state in
        state.faults.apply(action)
        return state.faults
      }
      network.setFaults { $0 = faults }
    }
    registry.refresh()
  }

  private func setPaused(_ name: String, _ isPaused: Bool) {
    registry.change { state in
      if let index = state.slots.firstIndex(where: { $0.name == name }) { state.slots[index].isPaused = isPaused }
    }
  }

  // MARK: Nodes

  /// The running node with this name.
  func running(_ name: String) throws(EtcdError) -> NodeProcess {
    let slot = try slot(name)
    guard let process = slot.process else { throw .stopped(name) }
    if slot.isPaused { throw EtcdError(.unavailable, "\(name) is paused", run: ["lab resume \(name)"]) }
    return process
  }

  private func slot(_ name: String) throws(EtcdError) -> ClusterRegistry.NodeSlot {
    let (slot, names) = registry.read { ($0[name], $0.slots.map(\.name)) }
    if let slot { return slot }
    throw EtcdError(
      .notFound, "there is no node \(name)", remedy: "use one of these nodes: \(names.joined(separator: ", "))")
  }

  /// Called when a node has stopped by itself, with the reason.
  func nodeDidStop(_ name: String, _ error: EtcdError) {
    let id = registry.read { $0[name]?.memberID }
    runtime.run(on: .reads) { [self] in  // Continue on a background thread.
      let current = registry.read { $0[name]?.memberID }
      // Do nothing if a new member has taken the name meanwhile.
      if id != nil, current != id { return }
      if error.is(.memberRemoved) {
        registry.takeNode(name)?.kill(because: error)
        return registry.remove(name, member: current)
      }
      recordFailure(of: name, error.explained(remedy: error.remedy, run: ["lab start \(name)"]))
      registry.takeNode(name)?.kill(because: error)
      registry.record(.failed(name, reason: error.message))
    }
  }

  /// Stops a node gracefully. Returns an error if the node failed to save its data.
  func stop(_ process: NodeProcess, named name: String, othersKeepRunning: Bool = true) async -> EtcdError? {
    await process.stop(othersKeepRunning: othersKeepRunning)
    guard let failure = process.node.closingFailure else { return nil }
    recordFailure(of: name, failure)
    return failure
  }

  private func recordFailure(of name: String, _ error: EtcdError) {
    let failure = StorageFailure(endpoint: name, error: error, needsRestart: true)
    registry.change { state in
      if let index = state.slots.firstIndex(where: { $0.name == name }) { state.slots[index].failure = failure }
    }
  }

  /// Starts a stopped node with its data, or a member that was added.
  private func start(_ name: String) async throws(EtcdError) {
    if name.isEmpty {
      throw EtcdError(.invalidArgument, "the name of the node is empty", remedy: "use `lab start NAME`")
    }
    let slot = registry.read { $0[name] }
    if slot?.process != nil {
      throw EtcdError(
        .failedPrecondition, "\(name) is already running", run: slot?.isPaused == true ? ["lab resume \(name)"] : [])
    }
    if slot != nil {
      try checkHasData(name)
      return try await recordAndLaunch(name, .alone)  // A node that has data ignores the bootstrap mode.
    }

    guard let member = registry.read({ $0.membership.unstarted(for: name) }) else {
      throw EtcdError(
        .notFound, "there is no member \(name)",
        remedy: "add the member to the cluster first",
        run: ["member add \(name) \(InitialMember(named: name).peerURLs[0])"])
    }
    guard let clusterID = registry.read({ state in state.slots.lazy.compactMap(\.process).first?.node.clusterID })
    else {
      throw EtcdError(
        .unavailable, "\(name) can't join: no other node is running", remedy: "start another node first")
    }
    let (members, names) = registry.change { state in
      let usedNumbers = state.slots.map(\.number)
      var number = (usedNumbers.max() ?? -1) + 1  // The slot number determines the node's port.
      // A node that replaces a removed node of the same name gets that node's number, if it is still free.
      if let former = state.formerNumbers[name], !usedNumbers.contains(former) { number = former }
      let newSlot = ClusterRegistry.NodeSlot(name: name, number: number, memberID: member.id)
      state.slots.insert(newSlot, at: usedNumbers.count { $0 < number })
      return (state.membership.members, state.slots.map(\.name))
    }
    do throws(EtcdError) {
      try await recordAndLaunch(name, .joining(clusterID: clusterID, members: members), peerURLs: member.peerUrls)
      try folder.setNames(names)
    } catch {
      registry.change { state in state.slots.removeAll { $0.name == name } }
      throw error
    }
  }

  /// Throws if one of several members has lost its data, because it would bootstrap a second, separate cluster.
  private func checkHasData(_ name: String) throws(EtcdError) {
    let hasOthers = registry.read { $0.slots.count > 1 || $0.membership.members.count > 1 }
    guard hasOthers, try !folder.holdsData(of: name) else { return }
    throw EtcdError(
      .failedPrecondition, "\(name) has lost its data", cause: "\(folder.path)/\(name) has no WAL and no database",
      remedy: "move the data directory back, or replace the member if the other members have a quorum",
      run: ["member replace \(name)"])
  }

  private func recordAndLaunch(_ name: String, _ bootstrap: ClusterBootstrap, peerURLs: [String]? = nil)
    async throws(EtcdError)
  {
    registry.record(.done(.start(name)))
    do throws(EtcdError) { try await launch(name, bootstrap, peerURLs: peerURLs) } catch {
      registry.record(.failed(name, reason: error.message))
      throw error
    }
  }
}

extension EtcdError {
  static func stopped(_ name: String) -> EtcdError {
    EtcdError(.unavailable, "\(name) is stopped", run: ["lab start \(name)"])
  }
}

extension LabMember.RaftStatus {
  fileprivate init(_ raftStatus: RaftStatus) {
    let role: LabMember.Role =
      switch raftStatus.role {
      case .leader: .leader
      case .candidate: .candidate
      case .preCandidate: .preCandidate
      case .follower: raftStatus.isLearner ? .learner : .follower
      }
    self.init(
      role: role, term: raftStatus.term, lastIndex: raftStatus.lastIndex, committed: raftStatus.committed,
      applied: raftStatus.applied)
  }
}

extension Faults {
  mutating func apply(_ action: LabAction) {
    switch action {
    case .partition(let groups): partition = groups
    case .delay(let time, let from, let to): delays[.init(from: from, to: to)] = time == .zero ? nil : time
    case .drop(let share, let from, let to): dropRates[.init(from: from, to: to)] = share == 0 ? nil : share
    case .slowDisk(let name, let time): syncDelays[name] = time == .zero ? nil : time
    case .heal: self = Faults()
    case .start, .stop, .kill, .pause, .resume: break
    }
  }

  /// The commands that create these faults in a healthy cluster.
  var actions: [LabAction] {
    let isBefore = { (one: LabNetwork.Route, other: LabNetwork.Route) in (one.from, one.to) < (other.from, other.to) }
    return (partition.isEmpty ? [] : [.partition(partition)])
      + delays.sorted { isBefore($0.key, $1.key) }.map { .delay($1, from: $0.from, to: $0.to) }
      + dropRates.sorted { isBefore($0.key, $1.key) }.map { .drop($1, from: $0.from, to: $0.to) }
      + syncDelays.sorted { $0.key < $1.key }.map { .slowDisk($0, by: $1) }
  }
}
