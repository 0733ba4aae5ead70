import EtcdAPI
import Testing

@testable import Raft
@testable import Replication

@Suite struct ReplicaTests {
  @Test func `Requests complete when their entry is applied, on the leader and on a follower`() {
    var replicas = ThreeReplicas()
    replicas.elect(1)
    replicas.propose(1...3, by: 1)
    replicas.propose(4...4, by: 2)
    replicas.deliver()
    #expect(replicas.takeOutcomes() == ["1: applied 1", "1: applied 2", "1: applied 3", "2: applied 4"])
  }

  @Test func `Requests whose entries another leader replaced are refused as lost`() {
    var replicas = ThreeReplicas()
    replicas.elect(1)
    replicas.propose(1...2, by: 1)
    replicas.deliver(without: [1])
    // The others go on without the first member, whose entries no other has.
    replicas.act(2) { member in for _ in 0..<10 { member.tick() } }
    replicas.act(3) { member in for _ in 0..<10 { member.tick() } }
    replicas.messages = []
    replicas.elect(2, without: [1])
    replicas.propose(3...3, by: 2)
    replicas.deliver(without: [1])
    #expect(replicas.takeOutcomes() == ["2: applied 3"])
    replicas.act(2) { $0.tick() }
    replicas.deliver()
    replicas.act(2) { $0.tick() }
    replicas.deliver()
    #expect(replicas.takeOutcomes() == ["1: lost 1", "1: lost 2"])
  }

  @Test func `Requests lost with a leader are refused once the next leader commits an entry`() {
    var replicas = ThreeReplicas()
    replicas.elect(1)
    replicas.propose(1...1, by: 3)
    // The first leader fails with the proposal.
    replicas.messages = []
    for id in [2, 3] as [UInt64] { replicas.act(id) { member in for _ in 0..<10 { member.tick() } } }
    replicas.messages = []
    replicas.elect(2, without: [1])
    replicas.act(2) { $0.tick() }
    replicas.deliver(without: [1])
    #expect(replicas.takeOutcomes() == ["3: leaderFailed 1"])
  }

  @Test func `Proposals that arrive during a transfer of leadership reach the next leader`() {
    var replicas = ThreeReplicas()
    replicas.elect(1)
    replicas.propose(1...1, by: 2)
    let proposals = replicas.messages
    replicas.act(1) { $0.transferLeadership(to: 2) }
    replicas.messages = proposals + replicas.messages.dropFirst(proposals.count)
    replicas.deliver()
    #expect(replicas.members[2]?.raft.role == .leader)
    // The entries of two elections and the proposal.
    #expect(replicas.members[2]?.raft.lastIndex == 3)
  }

  @Test func `Requests and reads wait for a leader and continue once there is one`() {
    var replicas = ThreeReplicas()
    replicas.propose(1...1, by: 3)
    replicas.act(3) { $0.read(["a"]) }
    #expect(replicas.takeOutcomes().isEmpty)
    replicas.elect(1)
    replicas.deliver()
    replicas.act(1) { $0.tick() }
    replicas.deliver()
    #expect(Set(replicas.takeOutcomes()) == ["3: applied 1", "3: read a"])
  }

  @Test func `Requests and reads are refused after a while without a leader`() {
    var replicas = ThreeReplicas()
    replicas.propose(1...1, by: 1)
    replicas.act(1) { $0.read(["a"]) }
    for _ in 0..<20 { replicas.act(1) { $0.tick() } }
    #expect(replicas.takeOutcomes() == ["1: noLeader 1", "1: noLeader a"])
    replicas.propose(2...2, by: 1)
    replicas.act(1) { $0.read(["b"]) }
    #expect(replicas.takeOutcomes() == ["1: noLeader 2", "1: noLeader b"])
  }

  @Test func `A confirmed read times out, too, if the state doesn't catch up`() throws {
    var reads = PendingReads<String>(member: 1, seed: 0)
    reads.add(["a"], due: 10)
    let context = reads.ask(at: 0, term: 1)
    reads.confirm(ReadState(context: try #require(context), index: 100))
    #expect(reads.take(applied: 99) == [])
    #expect(reads.expire(at: 9, all: false) == [])
    #expect(reads.expire(at: 10, all: false) == ["a"])
    #expect(reads.take(applied: 100) == [])
  }

  @Test func `A late answer still confirms its readers, and so does that of a later request`() throws {
    var reads = PendingReads<String>(member: 1, seed: 0)
    func ask(at time: Int) throws -> ReadState {
      reads.repeatUnconfirmed(askedBefore: time - 5)
      let context = reads.ask(at: time, term: 1)
      return ReadState(context: try #require(context), index: 1)
    }
    reads.add(["late"], due: 99)
    let first = try ask(at: 0)
    _ = try ask(at: 6)
    reads.add(["lost"], due: 99)
    _ = try ask(at: 7)
    reads.confirm(first)
    #expect(reads.take(applied: 1) == ["late"])
    let repeated = try ask(at: 13)
    reads.confirm(repeated)
    #expect(reads.take(applied: 1) == ["lost"])
    reads.repeatUnconfirmed(askedBefore: 50)
    #expect(reads.ask(at: 55, term: 1) == nil)
  }

  @Test func `Abandoning a replica returns all requests, including those of the current write`() {
    var snapshot = RaftSnapshotMetadata()
    snapshot.confState.voters = [1]
    var replica = Replica<TestRequest, String>(
      Raft(id: 1, snapshot: snapshot, seed: 1), timeouts: Timeouts(request: 9, leaderless: 9, confirmation: 9), seed: 0)
    replica.start()
    while replica.next() != nil {}
    replica.propose([RaftEntry()], for: [TestRequest(id: 1)])
    // Propose the second while the first is being written, so that it is written before the first is applied.
    guard case .write? = replica.next() else { return #expect(Bool(false), "the first is not written") }
    replica.propose([RaftEntry()], for: [TestRequest(id: 2)])
    guard case .write? = replica.next() else { return #expect(Bool(false), "the second is not written") }
    #expect(replica.abandon().requests == [TestRequest(id: 1), TestRequest(id: 2)])
  }

  @Test func `A read waits until a quorum confirms the leader`() {
    var replicas = ThreeReplicas()
    replicas.elect(1)
    replicas.act(1) { $0.read(["a"]) }
    #expect(replicas.takeOutcomes().isEmpty)
    replicas.deliver(without: [2, 3])
    #expect(replicas.takeOutcomes().isEmpty)
    // No member answered, so the leader is asked again after a while.
    for _ in 0..<7 { replicas.act(1) { $0.tick() } }
    replicas.deliver()
    #expect(replicas.takeOutcomes() == ["1: read a"])
  }

  @Test func `A request that times out is reported as unknown`() {
    var replicas = ThreeReplicas(requestTicks: 5)
    replicas.elect(1)
    replicas.propose(1...1, by: 1)
    replicas.messages = []
    for _ in 0..<5 { replicas.act(1) { $0.tick() } }
    #expect(replicas.takeOutcomes() == ["1: unknown 1"])
  }
}
