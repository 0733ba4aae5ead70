import EtcdAPI
import Foundation
import Testing

@testable import Diagnosis

@Suite("The diagnosis of slowness")
struct SpeedRuleTests {
  private func waits(_ milliseconds: Int...) -> Scene {
    Scene().with { scene in
      scene.grow()
      for (id, time) in zip(UInt64(0xa)..., milliseconds) { scene.study?.readWaits[id] = .milliseconds(time) }
    }
  }

  @Test("A slow disk is named instead of the slow reads that it causes, and its leader hands over")
  func disk() {
    var scene = waits(600, 700, 650)
    scene.grow("a", histogram(.fsync, [0.6, 0.6, 0.6]))
    #expect(
      scene.diagnosis.text == """
        cluster is degraded
          the disk of a is slow: an fsync takes 600 ms; the limit is 100 ms
            remedy: give it a faster disk, or one that nothing else writes to. It is the leader and delays every write, \
        so let another member lead
            run: move-leader c
        """)
    scene.grow("c", histogram(.fsync, [0.4, 0.4]))
    #expect(scene.commands == ["move-leader b"])
  }

  @Test("One slow fsync is no finding, nor are those before the study")
  func outlier() {
    #expect(Scene().with { $0.grow("a", histogram(.fsync, [0.001, 0.001, 0.001, 2])) }.findings == [])
    var scene = Scene()
    scene["a"].metrics = Scene.page("a", histogram(.fsync, [1, 1, 1, 1]))
    scene.grow("a", histogram(.fsync, [1, 1, 1, 1, 0.001, 0.001]))
    #expect(scene.findings == [])
  }

  @Test("A slow link belongs to the follower that waits longer, or to the leader if all wait")
  func links() {
    #expect(waits(1, 2, 140).findings == [])
    #expect(waits(1, 400, 2).findings == ["slow-link b"])
    #expect(waits(400, 800, 800).findings == ["slow-link a"])
  }

  @Test("A stalled member from which the leader receives nothing has a one-way link")
  func oneWay() {
    var scene = Scene()
    scene["c"].read = .failure(.timeout)
    scene.grow("a", "etcd_network_peer_received_bytes_total{From=\"b\"} 900")
    #expect(scene.findings == ["one-way-link c"])
    scene.grow("a", "etcd_network_peer_received_bytes_total{From=\"c\"} 900")
    #expect(scene.findings == ["member-stalled c"])
  }

  @Test("Elections count during the study, and before it if they are many for a member's age")
  func elections() {
    var scene = Scene().with { $0.grow() }
    scene.study?.leaders = zip([0xb, 0xc, 0xb, 0xa], 2...).map { .init(member: $0, term: $1) }
    #expect(scene.findings == ["elections b"] && scene.diagnosis.verdict == .degraded)
    for (age, findings) in [(300.0, ["elections"]), (86400, [])] {
      var scene = Scene()
      let lines =
        "etcd_server_leader_changes_seen_total 7\nprocess_start_time_seconds \(Date().timeIntervalSince1970 - age)"
      scene["a"].metrics = Scene.page("a", lines)
      scene.grow("a", lines)
      #expect(scene.findings == findings)
    }
  }

  @Test("Failing and slow requests count by their share; streams and refusals don't fail")
  func requests() {
    func findings(_ lines: (type: String, code: String, count: Int)..., slow: Int = 0) -> [String] {
      let text = lines.map {
        "grpc_server_handled_total{grpc_code=\"\($0.code)\",grpc_type=\"\($0.type)\"} \($0.count)\n"
      }
      return Scene().with { $0.grow("b", text.joined() + "etcd_server_slow_apply_total \(slow)") }.findings
    }
    #expect(findings(("unary", "OK", 100), ("unary", "Unavailable", 20)) == ["failing-requests b"])
    #expect(findings(("unary", "OK", 1000), ("unary", "Unavailable", 20), slow: 10) == [])
    #expect(findings(("bidi_stream", "Unavailable", 20), ("unary", "PermissionDenied", 20)) == [])
    #expect(findings(("unary", "OK", 100), slow: 30) == ["slow-requests b"])
  }

  @Test("Without metrics, the report says what it could not check")
  func withoutMetrics() {
    var scene = Scene().with { $0.grow() }
    for name in ["a", "b"] { (scene[name].metrics, scene[name].metricsFailure) = (nil, EtcdError(.unavailable, "404")) }
    #expect(
      scene.diagnosis.omissions.sentences == [
        "not checked: disk, links, requests, history and watchers of a, b: no metrics (404); "
          + "if they have another port, give --metrics-urls"
      ])
  }

  @Test("A page of metrics may be damaged, or have times after its values")
  func pages() {
    let page = MetricsPage(
      "etcd_mvcc_range_total 2.5e+03 1700000\n\n}\netcd_server_id{\netcd_server_has_leader NaN\n<html>")
    #expect(page[.ranges] == 2500 && page[.hasLeader] == nil && page.memberID == nil)
    #expect(MetricsPage("etcd_mvcc_range_total 1").growth(since: page) == nil)
    #expect([9.223372036854775807e18, 2048, .nan].map(Int64.init(figure:)) == [.max, 2048, 0])
  }
}
