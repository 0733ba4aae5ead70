import EtcdAPI
import Testing

@testable import ShellCore
@testable import ClusterCommands
@testable import EtcdShell

@Suite("The verdict on a cluster")
struct ClusterVerdictTests {
  private func entry(
    _ name: String, leader: UInt64 = 1, errors: [String] = [], size: Int64 = 1000, quota: Int64? = nil
  ) -> ClusterReport.Entry {
    ClusterReport.Entry(
      endpoint: "\(name):2379", member: Self.member(name),
      answer: .success(.with { ($0.leader, $0.errors, $0.dbSize) = (leader, errors, size) }), quota: quota)
  }

  private func silent(_ name: String) -> ClusterReport.Entry {
    let error = EtcdError(.unavailable, "cannot reach etcd", cause: "refused", remedy: "start it")
    return ClusterReport.Entry(endpoint: "\(name):2379", member: Self.member(name), answer: .failure(error))
  }

  private static func member(_ name: String) -> Member {
    .with { ($0.id, $0.name) = (UInt64(name.utf8.first!), name) }
  }

  private func text(_ entries: ClusterReport.Entry...) -> String {
    ClusterVerdict(ClusterReport(entries: entries, members: entries.compactMap(\.member))).text
  }

  @Test("A cluster is healthy when all members are, even if a database grows large")
  func healthy() {
    #expect(text(entry("a"), entry("b")) == "cluster is healthy")
    #expect(
      text(entry("a", size: 900, quota: 1000)) == """
        cluster is healthy
          the database of a has reached 90% of its quota
            remedy: `compaction REVISION`, which deletes the history before it, and `defrag` make room; \
        --quota-backend-bytes allows more
        """)
  }

  @Test(
    "Metrics become the nearest whole number, up to the largest quota",
    arguments: [(9.223372036854775807e18, Int64.max), (2_147_483_648, 2_147_483_648), (.infinity, .max), (.nan, 0)]
      as [(Double, Int64)])
  func figures(figure: Double, number: Int64) { #expect(Int64(figure: figure) == number) }

  @Test("A cluster is degraded when a member is down, and unhealthy without a quorum")
  func members() {
    #expect(
      text(entry("a"), entry("b"), silent("c")) == """
        cluster is degraded
          c at c:2379 does not answer: refused
            remedy: start it
        """)
    #expect(
      text(silent("a"), entry("b", leader: 0), silent("c")).hasPrefix(
        """
        cluster is unhealthy
          there is no leader, so nothing can be written
            remedy: start 1 more: 1 of 3 members answers, and 2 are needed
          a at a:2379 does not answer: refused
        """))
  }

  @Test("The address of a removed member doesn't make a cluster unhealthy")
  func removedMember() {
    var removed = silent("c")
    removed.member = nil
    #expect(
      text(entry("a"), entry("b"), removed) == """
        cluster is healthy
          c:2379 does not answer, and is no member's address
            remedy: if its member was removed, leave it out of the endpoints
        """)
  }

  @Test("An embedded cluster without a quorum is unhealthy, even while a member still names its leader")
  func lostQuorum() {
    var report = ClusterReport(entries: [entry("a")], members: [Self.member("a")])
    report.quorum = LabQuorum(leader: nil, voterCount: 3, reachableCount: 1)
    #expect(
      ClusterVerdict(report).findings.first?.text
        == "there is no quorum, so nothing can be written: 1 of 3 members are up and connected, 2 are needed")
  }

  @Test("The loss of a member is its state and the quorum of the others")
  func loss() {
    let a = entry("a")
    let learner = ClusterReport.Entry(
      endpoint: "d:2379", member: .with { ($0.id, $0.name, $0.isLearner) = (4, "d", true) }, answer: a.answer)
    let entries = [a, entry("b"), silent("c"), learner]
    let report = ClusterReport(entries: entries, members: entries.compactMap(\.member))
    func loss(_ name: String) -> String? { report.loss(ofMember: report.members.first { $0.name == name }?.id ?? 0) }
    #expect(loss("a") == "a is up and healthy; 2 of 2 members must then be up for writes, and only 1 would be")
    #expect(loss("c") == "c does not answer; 2 of 2 members must then be up for writes")
    #expect(loss("d") == "d is up and healthy, and is a learner")
    #expect(loss("x") == nil)

    let cutOff = [a, entry("b"), entry("c", leader: 0)]
    #expect(
      ClusterReport(entries: cutOff, members: cutOff.compactMap(\.member)).loss(ofMember: Self.member("b").id)
        == "b is up and healthy; 2 of 2 members must then be up for writes, and only 1 would be")

    let alone = ClusterReport(
      entries: [entry("a", leader: 0, errors: ["etcdserver: no leader"])], members: [Self.member("a")])
    #expect(alone.loss(ofMember: Self.member("a").id) == "a is up, but knows no leader; it is the only voting member")
  }

  @Test("A cluster with a full database is unhealthy")
  func full() {
    #expect(
      text(entry("a", errors: ["memberID:1 alarm:NOSPACE "], size: 1000, quota: 1000)) == """
        cluster is unhealthy
          a database is full (alarm NOSPACE), so nothing can be written
            remedy: fix nospace
        """)
  }
}
