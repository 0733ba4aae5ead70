import EtcdAPI
import Foundation
import TestSupport
import Testing

@testable import Raft

@Suite struct ReplicationTests {
  @Test func `A batch of proposals is sent to each member in one message`() throws {
    var member = Member(1)
    try member.becomeLeader()
    for text in ["a", "b", "c"] { try member.raft.propose([text.data]) }
    let entries = member.messages()
    #expect(entries.map(\.to) == [2, 3])
    #expect(entries.allSatisfy { $0.type == .msgApp && $0.entries.count == 3 })

    member.endWrites()
    for index in 2...4 as ClosedRange<UInt64> { member.acknowledge(index, from: 2) }
    let commits = member.messages()
    #expect(commits.map(\.to) == [2, 3])
    #expect(commits.allSatisfy { $0.type == .msgApp && $0.entries.isEmpty && $0.commit == 4 })
  }

  /// Figure 8 of the paper: a leader with a later term in its log could still replace entry 2, though a majority has
  /// it.
  @Test func `Entries of earlier terms are committed only by an entry of the current term`() throws {
    var member = Member(1, entries: [1, 2])
    try member.becomeLeader(followedBy: [])
    for peer in [2, 3] as [UInt64] { member.acknowledge(2, from: peer) }
    try member.settle()
    #expect(member.raft.committed == 0)
    member.acknowledge(3, from: 2)
    #expect(member.raft.committed == 3)
  }

  @Test func `With a full window, only an empty probe is sent`() throws {
    var settings = Raft.Settings()
    settings.inflightMessages = 2
    settings.messageBytes = 1
    var member = Member(1, settings: settings)
    try member.becomeLeader()
    try member.raft.propose(["a", "b", "c", "d"].map(\.data))
    #expect(member.messages().filter { $0.to == 3 }.map(\.entries.count) == [1, 1])

    member.receive(.msgHeartbeatResp, from: 3)
    let question = member.messages()
    #expect(question.map(\.index) == [3])
    #expect(question.map(\.entries.count) == [0])

    // Both were lost, so everything is sent again.
    member.receive(.msgAppResp, from: 3) {
      $0.reject = true
      $0.index = 3
      $0.rejectHint = 1
      $0.logTerm = 1
    }
    #expect(member.messages().map(\.index) == [1])
    member.acknowledge(2, from: 3)
    #expect(member.messages().map(\.index) == [2, 3])
  }

  @Test func `After an unreachable report, the member is probed and then replication resumes`() throws {
    var member = Member(1)
    try member.becomeLeader()
    member.raft.reportUnreachable(3)
    #expect(member.messages().map(\.index) == [1])
    try member.raft.propose(["a".data])
    #expect(member.messages().map(\.to) == [2])
    member.acknowledge(1, from: 3)
    #expect(member.messages().map(\.to) == [3])
  }

  /// A member that voted for this leader still answers messages from the leader of an earlier term, in the new term and
  /// with index 0. That says nothing about its log.
  @Test func `A response to an earlier term's message doesn't count as a match at index 0`() throws {
    var member = Member(1, entries: [1, 1, 1, 1, 1])
    try member.becomeLeader(followedBy: [2])
    member.raft.compact(to: 5)
    member.receive(.msgAppResp, from: 3)
    #expect(member.messages(.msgSnap).isEmpty)
  }

  @Test func `An empty proposal isn't forwarded`() throws {
    var member = Member(1)
    member.receive(.msgHeartbeat, from: 2, term: 1)
    _ = member.messages()
    #expect(try member.raft.propose([Data]()) == nil)
    // etcd's leader panics on an empty proposal.
    #expect(member.messages(.msgProp).isEmpty)
  }

  @Test func `A follower acknowledges a batch of appends with one response`() {
    var member = Member(2)
    for index in 1...3 as ClosedRange<UInt64> {
      member.receive(.msgApp, from: 1, term: 1) {
        $0.index = index - 1
        $0.logTerm = index > 1 ? 1 : 0
        var entry = RaftEntry()
        entry.index = index
        entry.term = 1
        $0.entries = [entry]
      }
    }
    member.endWrites()
    #expect(member.messages(.msgAppResp).map(\.index) == [3])
  }

  @Test func `A follower answers an empty append only if it announces no new commit`() {
    var member = Member(2, entries: [1])
    for responses in [[], [1]] as [[UInt64]] {
      member.receive(.msgApp, from: 1, term: 1) {
        $0.index = 1
        $0.logTerm = 1
        $0.commit = 1
      }
      member.endWrites()
      #expect(member.messages(.msgAppResp).map(\.index) == responses)
    }
  }
}
