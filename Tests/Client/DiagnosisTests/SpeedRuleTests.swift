import EtcdAPI
import Foundation
import Testing

@testable import Diagnosis

@Suite("The diagnosis of slowness")
struct SpeedRuleTests {
  private func sampled(_ milliseconds: Int...) -> Scene {
    Scene().with { scene in
      for (name, time) in zip(["a", "b", "c"], milliseconds) {
        scene.time(name, read: time + 1...time + 1, write: time + 3...time + 3)
        scene.grow(name)
      }
    }
  }

  @Test("A slow disk is named instead of the slow reads that it causes, and a slow leader should step down")
  func disk() {
    var scene = sampled(600, 700, 650)
    scene.grow("a", histogram(.fsync, [0.6, 0.6, 0.6]))
    #expect(
      scene.diagnosis.text == """
        cluster is degraded
          the disk of a is slow: a WAL fsync takes 600 ms; the threshold is 100 ms
            remedy: move the data directory to a faster or dedicated disk. As the leader, a delays every write, \
        so transfer leadership to another member
            run: move-leader c
        """)
    scene.grow("c", histogram(.fsync, [0.4, 0.4]))
    #expect(scene.commands == ["move-leader b"])
  }

  @Test("A single slow fsync isn't reported, nor are those before the sampling window")
  func outlier() {
    #expect(Scene().with { $0.grow("a", histogram(.fsync, [0.001, 0.001, 0.001, 2])) }.findings == [])
    var scene = Scene()
    scene["a"].metrics = Scene.page("a", histogram(.fsync, [1, 1, 1, 1]))
    scene.grow("a", histogram(.fsync, [1, 1, 1, 1, 0.001, 0.001]))
    #expect(scene.findings == [])
  }

  @Test("A slow link belongs to the follower that waits longer, or to the leader if all wait")
  func links() {
    #expect(sampled(1, 2, 140).findings == [])
    #expect(sampled(1, 400, 2).findings == ["slow-link b"])
    #expect(sampled(400, 800, 800).findings == ["slow-link a"])
  }

  @Test("Uneven latencies are a finding, but no link is blamed for them")
  func unknownCause() throws {
    var scene = sampled(1, 1, 1)
    scene.time("b", read: 300...900, write: 500...1100)
    scene.grow("b", histogram(.fsync, [0.001, 0.001]))
    #expect(scene.findings == ["slow-answers b"] && scene.diagnosis.verdict == .degraded)
    #expect(scene.diagnosis.text.contains("requests to b are slow: a write takes 800 ms, and a read takes 600 ms"))
    #expect(scene.advice.contains("the measurements show no cause. WAL fsyncs are fast on b.") && scene.commands == [])
    #expect(scene.advice.contains("Packet loss"))
    scene.grow("b", histogram(.fsync, [0.4, 0.4]))
    #expect(scene.findings == ["slow-disk b"])
  }

  @Test("A backlog of writes is reported beside slow requests, and is a warning before a rolling operation")
  func backlog() {
    var scene = sampled(1, 1, 1)
    scene.time("b", read: 300...900, write: 500...1100)
    scene.grow("b", "etcd_server_proposals_pending 900")
    #expect(scene.findings == ["slow-answers b", "write-backlog b"] && scene.advice.contains("other findings"))
    scene.window = nil
    #expect(scene.diagnosis.rollingWarnings.map(\.code) == [.writeBacklog])
    scene["b"].metrics = Scene.page("b", "etcd_server_proposals_pending 20")
    #expect(scene.findings == [])
  }

  @Test("Jitter on one member is reported as pauses; jitter on all members is blamed on the client's network")
  func pauses() {
    var scene = sampled(1, 1, 1)
    scene.time("a", network: 1...400, read: 1...400, write: 3...400)
    #expect(scene.findings == ["member-pauses a"] && scene.commands == ["move-leader b"])
    for name in ["b", "c"] { scene.time(name, network: 1...400, read: 1...400, write: 3...400) }
    #expect(scene.findings == [])
  }

  @Test("On a link that the downloads have filled, pauses are unknown, and a check without findings stays healthy")
  func filledLink() {
    var scene = sampled(1, 1, 1)
    for name in ["a", "b", "c"] {
      scene[name].metrics = Scene.page(name, Scene.connections(to: ["a", "b", "c"].filter { $0 != name }))
      scene[name].metrics?.downloadTime = .seconds(2)
    }
    #expect(scene.findings == [])
    scene.time("a", network: 1...400, read: 1...400, write: 3...400)
    #expect(scene.findings == ["member-unknown a"] && scene.commands == [] && scene.diagnosis.verdict == .unknown)
    scene.stop("c")
    #expect(scene.diagnosis.verdict == .degraded)
  }

  @Test("A member's own slow page doesn't excuse its pauses")
  func oneSlowPage() {
    var scene = sampled(1, 1, 1)
    for name in ["a", "b", "c"] {
      scene[name].metrics = Scene.page(name, Scene.connections(to: ["a", "b", "c"].filter { $0 != name }))
    }
    scene["a"].metrics?.downloadTime = .seconds(2)
    scene.time("a", network: 1...400, read: 1...400, write: 3...400)
    #expect(scene.diagnosis.verdict == .degraded)
  }

  @Test("A client that is itself kept waiting doesn't blame the cluster for that")
  func busyClient() {
    var scene = sampled(1, 400, 2)
    scene.window?.schedulingDelay.add([.milliseconds(100)])
    #expect(scene.findings == [])
    scene.time("b", read: 300...900, write: 500...1100)
    #expect(scene.findings == ["slow-answers b"] && scene.advice.contains("This machine is overloaded"))
  }

  @Test("status warns of a slow response, and leaves the verdict to health")
  func slowAnswer() {
    let scene = Scene().with { $0["b"].confirmedSlowWrite = .milliseconds(600) }
    #expect(scene.findings == ["slow-answers b"] && scene.commands == ["health"] && scene.diagnosis.verdict == .healthy)
  }

  @Test("A follower whose messages the leader misses is diagnosed by what it sends and syncs")
  func silentFollower() {
    func scene(sent: Int, synced: Int, heard: Int = 0) -> Scene {
      var scene = Scene()
      scene["c"].read = .failure(.timeout)
      scene["c"].metrics = Scene.page("c", histogram(.fsync, [0.001]))
      scene.grow("a", bytes(from: "c", heard, sent: 5000))
      scene.grow(
        "c", bytes(from: "a", 5000, sent: sent) + histogram(.fsync, Array(repeating: 0.001, count: 1 + synced)))
      return scene
    }
    #expect(scene(sent: 5000, synced: 20).findings == ["one-way-link c"])
    #expect(scene(sent: 180, synced: 0).findings == ["hung-disk c"])
    #expect(scene(sent: 5000, synced: 20, heard: 5000).findings == ["member-stalled c"])
    #expect(scene(sent: 5000, synced: 20, heard: 5000).advice.contains("the measurements show no cause"))
    #expect(scene(sent: 180, synced: 0).with { $0["c"].metrics = nil }.findings == ["member-stalled c"])
  }

  @Test("The disks are not blamed if Raft is stuck on several members and none has anything to sync")
  func stuckRaft() {
    var scene = Scene()
    let fsyncs = histogram(.fsync, [0.001])
    for name in ["a", "b", "c"] { scene[name].metrics = Scene.page(name, fsyncs + bytes(from: "a", 0, sent: 0)) }
    for name in ["a", "b", "c"] {
      scene.grow(name, fsyncs + bytes(from: "a", 5000, sent: 0))
      scene[name].write = .failure(.timeout)
    }
    #expect(scene.findings == ["no-leader"])
  }

  @Test("A leader that hangs is not shown as one beside its successor")
  func hungLeader() {
    var scene = Scene()
    scene["a"].metrics = Scene.page("a", histogram(.fsync, [0.001]))
    scene.grow("a", histogram(.fsync, [0.001]))
    let old = scene["a"].status
    scene.elect("b", term: 3)
    scene["a"].status = old
    scene["a"].read = .failure(.timeout)
    scene["a"].write = .failure(.timeout)
    #expect(scene.findings == ["hung-disk a"] && scene.probes.map(scene.observation.isLeading) == [false, true, false])
  }

  @Test("A member that responds between defragmentations explains slow requests, and postpones a restart")
  func repeatedDefragmentation() {
    var scene = sampled(1, 1, 1)
    scene.time("b", read: 300...900, write: 500...1100)
    scene.grow("b", #"grpc_server_handled_total{grpc_code="OK",grpc_method="Defragment",grpc_type="unary"} 2"#)
    #expect(scene.advice.contains("a client defragmented b"))
    let begun = Scene().with { $0["b"].metrics = Scene.page("b", "etcd_disk_defrag_inflight 1") }.diagnosis
    #expect(begun.verdict == .healthy && begun.hazard(before: .restart(Scene.member("c")))?.response == .postpone)
  }

  @Test("A defragmentation or a snapshot is named as the cause of a stall")
  func busy() {
    var scene = Scene()
    scene["c"].read = .failure(.timeout)
    #expect(
      scene.with { $0["c"].metrics = Scene.page("c", "etcd_disk_defrag_inflight 1") }.findings == ["defragmenting c"])
    for (line, code) in [
      ("inflights_total{To=\"c\"} 1", "receiving-snapshot"), ("failures{To=\"c\"} 16", "snapshots-fail"),
    ] {
      scene["a"].metrics = Scene.page("a", "etcd_network_snapshot_send_" + line)
      #expect(scene.findings == ["\(code) c"])
    }
    scene.stop("c")
    #expect(scene.findings == ["member-down c"])
  }

  @Test(
    "Clients that strain a member are named",
    arguments: [
      ("process_open_fds 890\nprocess_max_fds 1000", ["descriptors b"]),
      ("process_open_fds 790\nprocess_max_fds 1000", []),
      ("grpc_server_handled_total{grpc_method=\"Authenticate\"} 100", ["frequent-logins b"]),
      ("grpc_server_handled_total{grpc_method=\"Authenticate\"} 12", []),
      (sending + "grpc_server_msg_sent_total{grpc_method=\"Range\"} 9", ["large-reads b"]),
      (sending + "grpc_server_msg_sent_total{grpc_method=\"Range\"} 9000", []),
      (sending + "grpc_server_msg_sent_total{grpc_method=\"Snapshot\"} 9", []),
      ("etcd_debugging_mvcc_slow_watcher_total 200", []),
    ])
  func clients(lines: String, findings: [String]) { #expect(Scene().with { $0.grow("b", lines) }.findings == findings) }

  private static let sending = "etcd_network_client_grpc_sent_bytes_total 170e6\n"

  @Test("Leadership transfers don't count as elections")
  func leadershipTransfers() {
    var scene = Scene().with {
      $0.grow("b", "grpc_server_handled_total{grpc_method=\"MoveLeader\",grpc_code=\"OK\"} 3")
    }
    scene.window?.leaders = zip([0xb, 0xc, 0xb, 0xa], 2...).map { .init(member: $0, term: $1) }
    #expect(scene.findings == [])
  }

  @Test("Elections count during the sampling window, and before it if they are many for a member's age")
  func elections() {
    var scene = Scene().with { $0.grow() }
    scene.window?.leaders = zip([0xb, 0xc, 0xb, 0xa], 2...).map { .init(member: $0, term: $1) }
    #expect(scene.findings == ["elections b"] && scene.diagnosis.verdict == .degraded)
    for (age, findings) in [(300.0, ["elections"]), (86400, [])] {
      var scene = Scene()
      let lines =
        "etcd_server_leader_changes_seen_total 7\nprocess_start_time_seconds \(Date().timeIntervalSince1970 - age)"
      scene["a"].metrics = Scene.page("a", lines)
      scene.grow("a", lines)
      scene.elect("a", term: 8)
      #expect(scene.findings == findings)
    }
  }

  @Test(
    "One member's count of leader changes means elections only if the term and the older members agree",
    arguments: [(8, 7, "elections"), (2, 7, "elections a"), (50, 1, "elections a")])
  func unconfirmedElections(term: UInt64, othersCount: Int, finding: String) {
    var scene = Scene()
    let start = "process_start_time_seconds \(Date().timeIntervalSince1970 - 300)"
    for (name, count) in [("a", 7), ("b", min(othersCount, Int(term) - 1)), ("c", 1)] {
      let lines = "etcd_server_leader_changes_seen_total \(count)\n\(start)"
      scene[name].metrics = Scene.page(name, lines)
    }
    scene.elect("a", term: term)
    scene.window = SamplingWindow(seconds: 5, initialProbes: scene.probes)
    #expect(scene.findings == [finding])
  }

  @Test("Earlier leader changes are only a note if missing metrics could hide leadership transfers")
  func unreadableTransferCounts() {
    var scene = Scene()
    let lines =
      "etcd_server_leader_changes_seen_total 7\nprocess_start_time_seconds \(Date().timeIntervalSince1970 - 300)"
    scene["a"].metrics = Scene.page("a", lines)
    scene.grow("a", lines)
    scene.elect("a", term: 8)
    func severity() -> Finding.Severity? { scene.diagnosis.findings.first { $0.code == .elections }?.severity }
    #expect(severity() == .warning)
    scene["b"].metrics = nil
    #expect(severity() == .note)
  }

  @Test("Slow requests count by their share")
  func slowRequests() {
    func findings(slow: Int, of total: Int) -> [String] {
      let lines = "grpc_server_handled_total{grpc_type=\"unary\"} \(total)\netcd_server_slow_apply_total \(slow)"
      return Scene().with { $0.grow("b", lines) }.findings
    }
    #expect(findings(slow: 10, of: 1020) == [])
    #expect(findings(slow: 30, of: 100) == ["slow-requests b"])
  }

  @Test("Without metrics, the report says what it could not check")
  func withoutMetrics() {
    var scene = Scene().with { $0.grow() }
    for name in ["a", "b"] {
      scene[name].metrics = nil
      scene[name].metricsFailure = EtcdError(.unavailable, "404")
    }
    #expect(
      scene.diagnosis.omissions.sentences == [
        "not checked: the disk, network, requests, history and watchers of members a and b: no metrics (404); "
          + "if metrics are served on a separate port, pass --metrics-urls"
      ])
  }

  @Test("A page of metrics may be damaged, or have times after its values")
  func pages() {
    let page = MetricsPage(
      "etcd_mvcc_range_total 2.5e+03 1700000\n\n}\netcd_server_id{\netcd_server_has_leader NaN\n<html>")
    #expect(page[.ranges] == 2500 && page[.hasLeader] == nil && page.memberID == nil)
    #expect(MetricsPage("etcd_mvcc_range_total 1").growth(since: page) == nil)
    #expect([9.223372036854775807e18, 2048, .nan].map(Int64.init(saturating:)) == [.max, 2048, 0])
  }

  @Test("The cause of slow responses is not called unknown if the report warns about client load")
  func suspectedLoad() {
    var scene = sampled(1, 1, 1)
    scene.time("b", read: 300...900, write: 500...1100)
    scene.grow("b", "grpc_server_handled_total{grpc_method=\"Authenticate\"} 100")
    #expect(scene.findings == ["slow-answers b", "frequent-logins b"])
    #expect(scene.advice.contains("other findings") && !scene.advice.contains("unknown"))
  }
}
