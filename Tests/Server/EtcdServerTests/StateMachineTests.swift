import EtcdAPI
import EtcdState
import MVCC
import TestSupport
import Testing

@testable import EtcdServer

/// The state machine by itself, without a node or a log.
@Suite struct StateMachineTests {
  private func stateMachine(isAlone: Bool = false, quota: Int64 = 0) throws -> StateMachine {
    var configuration = NodeConfiguration.inMemory
    configuration.quotaBackendBytes = quota
    return try StateMachine(
      ClusterState(), at: LogPosition(), memberID: 1, isAlone: isAlone, configuration: configuration,
      runtime: SystemRuntime(), metrics: NodeMetrics())
  }

  @Test("Entries that the state already contains are not applied again")
  func repeatedEntries() throws {
    let stateMachine = try stateMachine()
    let entries = (1...3).map { index in
      AppliedEntry(
        position: LogPosition(index: index, term: 1), command: .put(PutRequest("a", "\(index)")), caller: .root)
    }
    _ = stateMachine.apply(entries[..<2])
    #expect(stateMachine.apply(entries[...]).results.count == 3)
    #expect(stateMachine.position == LogPosition(index: 3, term: 1))
    #expect(stateMachine.revision == 4)
  }

  @Test("Only a leader looks for expired leases, and schedules each look once")
  func leaseExpiry() throws {
    let grant = { (id: Int64) in
      [AppliedEntry(command: .leaseGrant(.with { ($0.id, $0.ttl) = (id, 1000) }), caller: .root)][...]
    }
    let leader = try stateMachine(isAlone: true)
    let due = try #require(leader.apply(grant(1)).leaseExpiry)
    #expect(leader.apply(grant(2)).leaseExpiry == nil)
    #expect(leader.takeExpiredLeases(due: due + .seconds(1)) == ([], nil))
    #expect(leader.takeExpiredLeases(due: due) == ([], due))
    #expect(try stateMachine().apply(grant(1)).leaseExpiry == nil)
  }

  @Test(
    "Only a sole member without a quota refuses writes for lack of memory, until a compaction frees some",
    arguments: [(members: 1, quota: 0, refuses: true), (1, 1 << 30, false), (2, 0, false)])
  func memoryLimit(members: Int, quota: Int, refuses: Bool) throws {
    var configuration = NodeConfiguration.inMemory
    configuration.memoryBytes = 1 << 20
    configuration.quotaBackendBytes = Int64(quota)
    var state = ClusterState()
    state.membership = Membership(
      members: (1...members).map { id in .with { $0.id = UInt64(id) } }, removed: [], clusterVersion: "")
    func decision(on command: LogCommand) -> ProposalGate.Decision {
      var gate = ProposalGate(Quota(configuration), size: Int64(Checkpoint.estimatedSize(of: state)), state)
      return gate.decide(command, by: .root)
    }
    let put = LogCommand.put(PutRequest("a", String(repeating: "x", count: 100_000)))
    for _ in 1...11 {
      #expect(MemoryQuota(configuration).refusal(in: state) == nil)
      #expect(decision(on: put) == .admit)
      _ = state.apply(put, by: .root)
    }
    #expect(decision(on: put) == (refuses ? .refuse(.memoryFull(limit: 1 << 20)) : .admit))
    #expect((MemoryQuota(configuration).refusal(in: state) != nil) == refuses)
    let compaction = LogCommand.compaction(.with { $0.revision = state.store.revision })
    #expect(decision(on: .deleteRange(DeleteRangeRequest("a"))) == .admit && decision(on: compaction) == .admit)
    _ = state.apply(compaction, by: .root)
    _ = state.sweep(visiting: .max)
    #expect(decision(on: put) == .admit)
  }

  @Test("A full database raises the alarm once, and admits deletions")
  func quota() throws {
    var gate = try stateMachine(quota: 1).proposalGate
    let decisions = [.put(PutRequest("a", "1")), .put(PutRequest("b", "1")), .deleteRange(DeleteRangeRequest("a"))]
      .map { (command: LogCommand) in gate.decide(command, by: .root) }
    #expect(decisions == [.raiseAlarm, .refuse(.noSpace(Quota(quota: 1))), .admit])
  }

  /// Etcd before 3.5.33 would apply a transaction whose only puts are nested.
  @Test("A member without a quota refuses puts while another one is full")
  func anothersAlarm() throws {
    var state = ClusterState()
    _ = state.apply(.alarm(AlarmRequest(raisingNoSpaceOf: 2)), by: .root)
    let nested = TxnRequest([.with { $0.requestTxn = TxnRequest([.put("a")]) }])
    var gate = ProposalGate(Quota(quota: -1), size: 0, state)
    #expect(gate.decide(.txn(nested), by: .root) == .refuse(EtcdError.noSpace))
    #expect(gate.decide(.deleteRange(DeleteRangeRequest("a")), by: .root) == .admit)
  }

  @Test("While an alarm is raised, a command without permission doesn't reach the log")
  func permissionDuringAlarm() throws {
    var state = ClusterState()
    let root = AuthUserGrantRoleRequest.with { ($0.user, $0.role) = ("root", "root") }
    let setup: [LogCommand] = [
      .userAdd(.with { $0.name = "root" }), .userAdd(.with { $0.name = "alice" }), .userGrantRole(root), .authEnable,
    ]
    for command in setup { _ = try state.apply(command, by: .root).reply.get() }
    let alice = Caller.user(name: "alice", authRevision: state.access.revision)
    func decisions() -> [ProposalGate.Decision] {
      var gate = ProposalGate(Quota(quota: -1), size: 0, state)
      return [.deleteRange(DeleteRangeRequest("a")), .userDelete(.with { $0.name = "root" })].map {
        (command: LogCommand) in gate.decide(command, by: alice)
      }
    }
    #expect(decisions() == [.admit, .admit], "every member checks them")
    _ = state.apply(.alarm(AlarmRequest(raisingNoSpaceOf: 2)), by: .root)
    #expect(decisions() == [.refuse(.permissionDenied), .refuse(.permissionDenied)])
  }

  @Test("A batch with long writes has the effect of its commands, each applied once")
  func longWrites() throws {
    let fill = LogCommand.txn(TxnRequest((0..<1100).map { .put("k\($0)", lease: .max) }))
    let revoke = LogCommand.leaseRevoke(.with { $0.id = .max })
    let shortPut = LogCommand.put(PutRequest("k", "1"))
    let commands: [LogCommand] = [
      .leaseGrant(.with { ($0.id, $0.ttl) = (.max, 1000) }), fill, .put(PutRequest("a", "1")),
      .deleteRange(DeleteRangeRequest("k", "l")), fill, revoke, fill, shortPut,
    ]
    let entries = zip(1..., commands).map {
      AppliedEntry(position: LogPosition(index: $0, term: 1), command: $1, caller: .root)
    }
    let stateMachine = try stateMachine()
    let watch = try stateMachine.openWatch(WatchTable.Interest(range: KeyRange(key: [0], rangeEnd: [0]))).id
    _ = stateMachine.apply(entries[..<5])
    #expect(stateMachine.takesLong([revoke]) && !stateMachine.takesLong([shortPut]))

    // The second batch repeats four entries of the first. Only the last fill fails, because its lease is gone.
    let secondBatch = entries[1...]
    let indexOfLastFill = 6
    let results = stateMachine.apply(secondBatch).results
    #expect(results.count == secondBatch.count)
    for (index, result) in zip(secondBatch.indices, results) {
      let hasFailed = (try? result.get()) == nil
      #expect(hasFailed == (index == indexOfLastFill), "command \(index)")
    }

    var expected = ClusterState()
    for command in commands { _ = expected.apply(command, by: .root) }
    #expect(try stateMachine.snapshot().store.hash(at: 0) == expected.store.hash(at: 0))
    var eventCounts: [Int] = []
    while case .delivery(.events(let batch, _)) = stateMachine.pollWatch(watch) {
      eventCounts.append(batch.events.count)
    }
    #expect(eventCounts == [1100, 1, 1100, 1100, 1100, 1])
  }
}

extension Quota {
  fileprivate init(quota: Int64) {
    var configuration = NodeConfiguration.inMemory
    configuration.quotaBackendBytes = quota
    self.init(configuration)
  }
}
