import EtcdAPI
import Testing

@testable import EmbeddedCluster

@Suite("The timeline of a cluster, derived from its messages") struct ClusterTimelineTests {
  var timeline = ClusterTimeline()

  @discardableResult
  private mutating func see(
    _ type: RaftMessageType, from name: String, term: UInt64, commit: UInt64 = 0
  ) -> LabEvent.Kind? {
    let message = RaftMessage.with {
      $0.type = type
      $0.term = term
      $0.commit = commit
    }
    return timeline.observe(message, from: name, at: .zero)?.kind
  }

  @Test("Reports each campaign and each leader once per term")
  mutating func elections() {
    see(.msgPreVote, from: "node-3", term: 5)
    #expect(see(.msgVote, from: "node-3", term: 5) == .campaigns("node-3", term: 5))
    #expect(see(.msgVote, from: "node-3", term: 5) == nil)
    #expect(timeline.leader == nil)
    #expect(see(.msgApp, from: "node-3", term: 5) == .leads("node-3", term: 5))
    #expect(see(.msgHeartbeat, from: "node-3", term: 5) == nil)
    #expect(timeline.leader == "node-3")
    #expect(see(.msgHeartbeat, from: "node-1", term: 4) == nil, "a deposed leader doesn't count")
    #expect(timeline.leader == "node-3")
    #expect(timeline.events.map(\.kind) == [.campaigns("node-3", term: 5), .leads("node-3", term: 5)])
  }

  @Test("A leader has resigned when it asks for votes or reports that it follows")
  mutating func resignations() {
    see(.msgApp, from: "node-3", term: 5)
    see(.msgPreVote, from: "node-2", term: 6)
    timeline.resign("node-3", in: 4)
    #expect(timeline.leader == "node-3", "a resignation from an earlier term changes nothing")
    see(.msgPreVote, from: "node-3", term: 6)
    #expect(timeline.leader == nil)
    see(.msgHeartbeat, from: "node-3", term: 5)
    timeline.resign("node-3", in: 5)
    #expect(timeline.leader == nil)
  }

  @Test("Merges consecutive commits into one event")
  mutating func commits() {
    see(.msgApp, from: "node-1", term: 2)
    see(.msgApp, from: "node-1", term: 2, commit: 5)
    see(.msgApp, from: "node-1", term: 2, commit: 5)
    see(.msgHeartbeat, from: "node-1", term: 2, commit: 4)
    see(.msgApp, from: "node-1", term: 2, commit: 9)
    timeline.record(.done(.stop("node-2")), at: .zero)
    see(.msgApp, from: "node-1", term: 2, commit: 10)
    #expect(
      timeline.events.map(\.kind)
        == [.leads("node-1", term: 2), .commits(1...9), .done(.stop("node-2")), .commits(10...10)])
  }

  @Test("Keeps a limited number of events")
  mutating func limit() {
    for term in 1...UInt64(ClusterTimeline.limit * 2) { see(.msgApp, from: "node-1", term: term) }
    #expect(timeline.events.count <= ClusterTimeline.limit)
    #expect(timeline.events.last?.kind == .leads("node-1", term: UInt64(ClusterTimeline.limit * 2)))
  }
}

@Suite("The quorum of a cluster") struct QuorumTests {
  private func quorum(
    up: [Int], of count: Int = 5, leader: Int? = nil, _ faults: LabAction...
  ) -> (leader: String?, reachable: Int, isReached: Bool) {
    var state = Faults()
    for fault in faults { state.apply(fault) }
    let quorum = LabQuorum(
      voterCount: count, up: up.map { "node-\($0)" }, leader: leader.map { "node-\($0)" }, faults: state)
    return (quorum.leader, quorum.reachableCount, quorum.isReached)
  }

  @Test("A quorum is more than half of the voters, running")
  func up() {
    #expect(quorum(up: [1, 2, 3, 4, 5], leader: 2) == ("node-2", 5, true))
    #expect(quorum(up: [1, 2, 3], leader: 2) == ("node-2", 3, true))
    #expect(quorum(up: [1, 3, 4], leader: 2) == (nil, 3, true))
    #expect(quorum(up: [1, 2], leader: 2) == (nil, 2, false))
    #expect(quorum(up: [], leader: 2) == (nil, 0, false))
    #expect(quorum(up: [1], of: 1) == ("node-1", 1, true), "a single voter leads by itself")
  }

  @Test("A quorum needs connections in both directions")
  func connected() {
    let halves = LabAction.partition([["node-1", "node-2"]])
    #expect(quorum(up: [1, 2, 3, 4, 5], leader: 4, halves) == ("node-4", 3, true))
    #expect(quorum(up: [1, 2, 3, 4, 5], leader: 2, halves) == (nil, 3, true), "the other side can elect one")
    #expect(quorum(up: [1, 2, 3, 4], leader: 4, halves) == (nil, 2, false))
    #expect(
      quorum(up: [1, 2, 3], of: 3, leader: 1, .drop(1, from: "node-2", to: "node-1")) == ("node-1", 2, true))
    #expect(
      quorum(
        up: [1, 2, 3], of: 3, leader: 1, .drop(1, from: "node-2", to: "node-1"), .drop(1, from: "node-1", to: "node-3"))
        == (nil, 2, true))
  }

  @Test("The list of faults has the actions as given, until the network is healed")
  func faults() {
    var faults = Faults()
    let actions: [LabAction] = [
      .partition([["node-1"]]), .delay(.seconds(1), from: "node-1", to: "node-2"),
      .delay(.seconds(2), from: "node-2", to: "node-1"), .drop(0.5, from: "node-1", to: "node-2"),
    ]
    for action in actions { faults.apply(action) }
    #expect(faults.actions == actions)
    faults.apply(.delay(.zero, from: "node-1", to: "node-2"))
    faults.apply(.drop(0, from: "node-1", to: "node-2"))
    #expect(faults.actions == [actions[0], actions[2]])
    faults.apply(.heal)
    #expect(faults == Faults())
  }
}

@Suite("The members of a cluster") struct MembershipTests {
  private func member(_ id: UInt64, _ name: String, isLearner: Bool = false) -> Member {
    .with {
      $0.id = id
      $0.name = name
      $0.isLearner = isLearner
    }
  }

  @Test("The members come from the node with the highest applied index")
  func adoption() {
    var membership = Membership(initialMembers: ["a", "b"])
    #expect(membership.voters == ["a", "b"])
    membership.adopt([member(1, "a"), member(2, "b"), member(3, "c")], appliedIndex: 9)
    membership.adopt([member(1, "a")], appliedIndex: 8)
    #expect(membership.voters == ["a", "b", "c"])
    #expect(membership.removed == [])
    membership.adopt([member(1, "a"), member(3, "c", isLearner: true)], appliedIndex: 10)
    #expect(membership.voters == ["a"])
    #expect(membership.removed == [2])
  }

  @Test("An added member is found by its name, or as the only one without a name")
  func unstarted() {
    var membership = Membership()
    membership.adopt([member(1, "a"), member(2, ""), member(3, "")], appliedIndex: 1)
    #expect(membership.unstarted(for: "b") == nil, "two members have no name")
    membership.name(3, "c")
    #expect(membership.unstarted(for: "c")?.id == 3)
    #expect(membership.unstarted(for: "b")?.id == 2)
    #expect(membership.unstarted(for: "a")?.id == 2)
    #expect(membership.voters == ["a", "", "c"])
  }
}
