import EtcdAPI
import Testing

@testable import ShellCore
@testable import EtcdShell

@Suite("Notices about a cluster")
struct ClusterNoticesTests {
  static let start = ContinuousClock.now
  static let names: [UInt64: String] = [1: "node-a", 2: "node-b"]

  private func up(
    _ endpoint: String, leader: UInt64, term: UInt64 = 2, errors: [String] = []
  ) -> ClusterNotices.Answer {
    ClusterNotices.Answer(
      endpoint: endpoint, status: .success(.with { ($0.leader, $0.raftTerm, $0.errors) = (leader, term, errors) }))
  }

  private func down(_ endpoint: String) -> ClusterNotices.Answer {
    ClusterNotices.Answer(
      endpoint: endpoint, status: .failure(EtcdError(.unavailable, "cannot reach etcd", cause: "connection refused")))
  }

  private func sentences(_ looks: [[ClusterNotices.Answer]]) -> [[String]] {
    var notices = ClusterNotices()
    return looks.enumerated().map { second, answers in
      notices.sentences(after: .init(time: Self.start + .seconds(second), answers: answers, names: Self.names))
    }
  }

  @Test("An unchanged cluster gives no notices")
  func quiet() {
    let look = [up("a", leader: 1), up("b", leader: 1)]
    #expect(sentences([look, look, look]) == [[], [], []])
  }

  @Test("A restarted node gives one notice when it goes and one when it returns")
  func restart() {
    let told = sentences([[up("a", leader: 1)], [down("a")], [down("a")], [up("a", leader: 1, term: 3)]])
    #expect(told == [[], ["a does not answer: connection refused"], [], ["a answers again after 2 s"]])
  }

  @Test("A restart between two polls shows in the term")
  func quickRestart() {
    #expect(
      sentences([[up("a", leader: 1)], [up("a", leader: 1, term: 3)]]) == [[], ["node-a was elected again (term 3)"]])
  }

  @Test("Of members that disagree about the leader, the one with the newest term is right")
  func newLeader() {
    let told = sentences([
      [up("a", leader: 1), up("b", leader: 1)], [up("a", leader: 1), up("b", leader: 2, term: 3)],
      [up("a", leader: 2, term: 3), up("b", leader: 2, term: 3)],
    ])
    #expect(told == [[], ["node-b is the new leader, replacing node-a (term 3)"], []])
  }

  @Test("A lost quorum is reported, but not a short election")
  func quorum() {
    let told = sentences([
      [up("a", leader: 1)], [up("a", leader: 0)], [up("a", leader: 1)], [up("a", leader: 0)], [up("a", leader: 0)],
      [up("a", leader: 0)], [up("a", leader: 3, term: 5)],
    ])
    #expect(
      told == [
        [], [], [], [], ["there is no leader: writes wait until more than half of the members are up"], [],
        ["3 is the leader: writes continue (term 5)"],
      ])
  }

  @Test("A full database is reported, and when there is room again")
  func alarm() {
    let full = up("a", leader: 1, errors: ["memberID:1 alarm:NOSPACE "])
    let told = sentences([[full], [full], [up("a", leader: 1)]])
    #expect(told.map(\.count) == [1, 0, 1])
    #expect(told[0][0].contains("fix nospace") && told[2][0].contains("NOSPACE is cleared"))
  }

  @Test("A member that refuses the request counts as up")
  func refused() {
    let refusal = ClusterNotices.Answer(endpoint: "a", status: .failure(.userEmpty))
    #expect(sentences([[up("a", leader: 1)], [refusal]]) == [[], []])
    #expect(!ClusterNotices.Look(time: Self.start, answers: [down("b"), refusal]).isSilent)
    #expect(ClusterNotices.Look(time: Self.start, answers: [down("b")]).isSilent)
  }

  @Test("An expired certificate is reported while the connection still works")
  func certificate() {
    var notices = ClusterNotices()
    let expired = EtcdError(.unavailable, "cannot reach etcd", cause: "it expired", remedy: "renew it")
    #expect(notices.sentences(afterNewConnection: nil) == [])
    #expect(
      notices.sentences(afterNewConnection: expired) == [
        "new connections fail, although this one still works: it expired\n  remedy: renew it"
      ])
    #expect(notices.sentences(afterNewConnection: expired) == [])
    #expect(notices.sentences(afterNewConnection: nil) == ["new connections are possible again"])
  }
}
