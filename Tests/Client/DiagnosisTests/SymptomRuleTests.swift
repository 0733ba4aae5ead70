import EtcdAPI
import Foundation
import Testing

@testable import Diagnosis
@testable import EtcdClient

@Suite("General symptoms")
struct SymptomRuleTests {
  private let healthy = Scene().with { scene in
    for name in ["a", "b", "c"] {
      scene.time(name, read: 1...1, write: 3...3)
      scene.grow(name)
    }
  }

  private func requests(_ count: Int, _ method: String, _ code: String, type: String = "unary") -> String {
    "grpc_server_handled_total{grpc_code=\"\(code)\",grpc_method=\"\(method)\",grpc_type=\"\(type)\"} \(count)\n"
  }

  private func growing(_ lines: String...) -> Scene { healthy.with { $0.grow("b", lines.joined()) } }

  /// The members have these metrics both before and after the window.
  private func steady(_ metrics: [String: String]) -> Scene {
    Scene().with { scene in
      for (name, lines) in metrics { scene[name].metrics = Scene.page(name, lines) }
      for (name, lines) in metrics { scene.grow(name, lines) }
    }
  }

  private func uptime(_ seconds: Double) -> String {
    "process_start_time_seconds \(Date().timeIntervalSince1970 - seconds)\n"
  }

  // MARK: Failed requests

  @Test("Failures count by method, so successful reads don't hide rejected writes")
  func rejectedWrites() {
    let scene = growing(requests(61, "Put", "Unauthenticated"), requests(4000, "Range", "OK"))
    #expect(scene.ratings == ["warning: failing-requests b"] && scene.diagnosis.verdict == .healthy)
    #expect(scene.diagnosis.text.contains("61 of 61 Put requests returned the gRPC code Unauthenticated"))
    #expect(scene.advice.contains("log in again"))
  }

  @Test("The advice for invalid requests points to the clients' logs, which alone have the error")
  func invalidRequests() {
    #expect(growing(requests(20, "Put", "InvalidArgument")).advice.hasPrefix("check the clients' logs for the error"))
  }

  @Test("A revision above the Raft index reveals a restore, which matters only to earlier watchers")
  func rewoundRevision() {
    func findings(index: UInt64 = 10, compacted: Int = -1, watchers: Int = 1, seconds: Double = 900) -> [String] {
      let lines = "etcd_debugging_mvcc_compact_revision \(compacted)\netcd_debugging_mvcc_watcher_total \(watchers)\n"
      return steady(["a": uptime(seconds) + lines]).with { $0["a"].status?.raftIndex = index }.findings
    }
    #expect(findings() == ["restored"])
    #expect(findings(index: 49).isEmpty)
    #expect(findings(compacted: 45).isEmpty)
    #expect(findings(watchers: 0).isEmpty)
    #expect(findings(seconds: 9000).isEmpty)
  }

  @Test("A slow client that always fails gets a warning, and a small share of failures only a note")
  func shares() {
    let slowClient = growing(requests(4, "Range", "OutOfRange"), requests(21, "Range", "OK"))
    #expect(slowClient.ratings == ["warning: failing-requests b"])
    let fewFailures = growing(requests(20, "Put", "Unavailable"), requests(1000, "Put", "OK"))
    #expect(fewFailures.ratings == ["note: failing-requests b"])
    #expect(growing(requests(1, "Put", "Canceled"), requests(50, "Put", "OK")).ratings == [])
  }

  @Test("Errors that correct clients expect are not failures")
  func expectedErrors() {
    let scene = growing(
      requests(30, "Watch", "Unavailable", type: "bidi_stream"), requests(30, "Lock", "Canceled"),
      requests(30, "LeaseRevoke", "NotFound"), requests(30, "Status", "PermissionDenied"))
    #expect(scene.ratings == [])
    let backups = growing(requests(3, "Snapshot", "PermissionDenied", type: "server_stream"))
    #expect(backups.ratings == ["warning: failing-requests b"])
  }

  @Test("This client's own denied and abandoned reads are not blamed on other clients")
  func ownReads() {
    var scene = growing(requests(23, "Range", "PermissionDenied"))
    #expect(scene.ratings == ["warning: failing-requests b"])
    scene["b"].read = .success(.init(latency: .milliseconds(1), revision: 50, wasDenied: true))
    #expect(scene.ratings == [])
    scene.grow("b", requests(200, "Range", "PermissionDenied"))
    #expect(scene.ratings == ["warning: failing-requests b"])
    scene.grow("b", requests(4, "Range", "Canceled"))
    scene.window?.latencies["b:2379"]?.abandonedReads = 4
    #expect(scene.ratings == [])
  }

  @Test("Failed test requests, failed liveness probes and earlier failures are reported")
  func otherFailures() {
    let scene = healthy.with { $0.window?.latencies["b:2379"]?.errors = Array(repeating: .tooManyRequests, count: 3) }
    #expect(scene.ratings == ["warning: failing-requests b"])
    #expect(growing("etcd_server_health_failures 5").ratings == ["warning: failing-requests b"])
    #expect(steady(["b": uptime(600) + requests(9, "Txn", "InvalidArgument")]).ratings == ["note: failing-requests b"])
  }

  @Test("One earlier failure of a defragmentation or a backup gets a note")
  func earlierMaintenance() {
    for (method, type, advice) in [("Defragment", "unary", "defrag"), ("Snapshot", "server_stream", "backup")] {
      let successes = uptime(600) + requests(5, method, "OK", type: type)
      #expect(steady(["b": successes]).ratings == [])
      let scene = steady(["b": successes + requests(1, method, "Unknown", type: type)])
      #expect(scene.ratings == ["note: failing-requests b"] && scene.advice.contains(advice))
    }
  }

  @Test("A watch that is reopened once a second gets a note, even if other watchers receive events")
  func reopenedWatches() throws {
    let count = Int(try #require(healthy.window).seconds)
    let opened = "grpc_server_started_total{grpc_method=\"Watch\"} \(count)\n"
    let closed = requests(count, "Watch", "Canceled", type: "bidi_stream")
    let scene = growing(opened, closed, "etcd_debugging_mvcc_events_total 200")
    #expect(scene.ratings == ["note: heavy-load b"] && scene.diagnosis.text.contains("1 watch request per second"))
    #expect(growing(opened).ratings == [] && growing(closed).ratings == [])
  }

  @Test("This client's own watches are not blamed on other clients")
  func ownWatches() {
    func codes(watches: Int, ownAt name: String, isOwnInWindow: Bool = true) -> [Finding.Code] {
      let own = IdentityWatchLog()
      let start = ContinuousClock.now + (isOwnInWindow ? .milliseconds(-1) : .seconds(3600))
      for _ in 0..<4 { own.record(at: Scene.id(name)) }
      let lines =
        "grpc_server_started_total{grpc_method=\"Watch\"} \(watches)\n"
        + requests(watches, "Watch", "Canceled", type: "bidi_stream")
      var observation = healthy.observation
      observation.identityWatches = own
      observation.window?.initialProbes[1].metrics = MetricsPage("", time: start)
      observation.probes[1].metrics = MetricsPage(lines, time: start + .seconds(5))
      return Diagnosis(observation).findings.map(\.code)
    }
    #expect(codes(watches: 4, ownAt: "b") == [])
    #expect(codes(watches: 8, ownAt: "b") == [.heavyLoad])
    #expect(codes(watches: 4, ownAt: "a") == [.heavyLoad])
    #expect(codes(watches: 4, ownAt: "b", isOwnInWindow: false) == [.heavyLoad])
  }

  // MARK: Stalls

  private func delayingWrites(_ count: Int, by milliseconds: Int) -> Scene {
    healthy.with {
      $0.window?.latencies["a:2379"]?.write.add(Array(repeating: .milliseconds(milliseconds), count: count))
    }
  }

  @Test("One long stall gets a warning, and the disk is named only if it stalled too")
  func longestWait() {
    var scene = delayingWrites(1, by: 1500)
    #expect(scene.ratings == ["warning: long-waits a"] && scene.commands == ["health 30s"])
    #expect(scene.diagnosis.text.contains("the slowest took 1500 ms") && scene.advice.contains("cause is unknown"))
    scene.grow("a", histogram(.fsync, [0.001, 0.001, 0.001, 1.5]))
    #expect(scene.advice.contains("a disk write on a also took"))
    scene.window?.schedulingDelay.add([.zero, .milliseconds(1400)])
    #expect(scene.ratings == [])
  }

  @Test("Short stalls get a warning only if they are frequent, as with packet loss")
  func shortWaits() {
    #expect(delayingWrites(12, by: 150).ratings == [])
    #expect(delayingWrites(1, by: 400).ratings == ["note: long-waits a"])
    let lossy = delayingWrites(12, by: 400)
    #expect(lossy.ratings == ["warning: long-waits a"] && lossy.advice.contains("packet loss"))
  }

  @Test("Disk stalls before the window count if they are frequent for the member's uptime")
  func earlierStalls() {
    let fsyncs = histogram(.fsync, [2, 2, 2, 2, 0.001])
    #expect(steady(["c": uptime(300) + fsyncs]).ratings == ["warning: long-waits c"])
    #expect(steady(["c": uptime(86400) + fsyncs]).ratings == [])
  }

  // MARK: Addresses

  @Test("A client URL that fails gets a warning, unless they all fail as they do behind a port forward")
  func clientURL() {
    var scene = healthy
    scene.grow("a", Scene.connections(to: ["b", "c"]))
    scene.stop("c", isGiven: false)
    #expect(scene.ratings == ["warning: advertised-url c"])
    scene.stop("b", isGiven: false)
    scene["a"].endpoint = "127.0.0.1:9999"
    #expect(scene.ratings == [] && scene.diagnosis.text.contains("b and c: not reachable from here"))
  }

  @Test("A member that advertises localhost to other machines gets a warning")
  func localhost() {
    #expect(
      healthy.with { $0.members[1].clientUrls = ["http://localhost:2379"] }.ratings == ["warning: advertised-url b"])
    var restored = healthy.with { $0.members[0].peerUrls = ["http://localhost:2380"] }
    #expect(restored.ratings == ["warning: advertised-url a"])
    restored.members.removeLast(2)
    restored.probes.removeLast(2)
    #expect(restored.ratings == ["note: advertised-url a"] && restored.advice.contains("member update a"))
    restored.members[0].clientUrls = ["http://localhost:2379"]
    #expect(restored.ratings == [])
  }

  @Test("A peer URL that doesn't respond gets a warning, unless a firewall hides them all")
  func peerURL() {
    var scene = healthy
    scene.ports = ["a", "b"].map { MemberPort(url: "http://\($0):2380", use: .peer, member: $0) }
    #expect(scene.ratings == [])
    scene.ports[0].state = .open(nil)
    #expect(scene.ratings == ["warning: advertised-url b"])
    scene.window?.schedulingDelay.add([.milliseconds(100)])
    #expect(scene.ratings == [])
  }

  @Test("A peer URL with the wrong scheme is corrected, but never to plain text in a TLS cluster")
  func scheme() {
    var scene = healthy
    scene.ports = [MemberPort(url: "http://b:2380", use: .peer, member: "b", state: .wrongScheme(serverUsesTLS: true))]
    #expect(scene.ratings == ["degraded: peer-port-closed b"] && scene.diagnosis.faultTolerance == 0)
    #expect(scene.commands == ["member update b --peer-urls https://b:2380"])
    for index in 0..<3 { scene.members[index].peerUrls = ["https://\(scene.members[index].name):2380"] }
    scene.ports[0].url = "https://b:2380"
    scene.ports[0].state = .wrongScheme(serverUsesTLS: false)
    #expect(scene.ratings == ["degraded: peer-port-closed b"] && scene.commands == [])
  }

  // MARK: Stability and load

  @Test("A crash loop is found between two crashes, and a single restart is not reported")
  func crashLoop() {
    func scene(crashes: Int) -> Scene {
      let peer = uptime(30) + "etcd_network_disconnected_peers_total{Remote=\"c\"} \(crashes)"
      return steady(["a": peer, "b": peer, "c": uptime(20)])
    }
    #expect(scene(crashes: 0).ratings == [])
    #expect(scene(crashes: 1).ratings == [])
    #expect(scene(crashes: 4).diagnosis.severity == .note)
    #expect(scene(crashes: 8).ratings == ["warning: disconnections c", "note: recent-start c"])
  }

  @Test("Members that disagree about users or members get a warning, unless a change is in progress")
  func differingState() {
    var scene = steady(["a": "etcd_debugging_auth_revision 9", "b": "etcd_debugging_auth_revision 7"])
    #expect(scene.ratings == ["warning: state-differs"])
    scene.grow("b", "etcd_debugging_auth_revision 8")
    #expect(scene.ratings == [])
    scene = Scene()
    scene["a"].members = scene.members
    scene["b"].members = scene.members + [Scene.member("d")]
    scene.grow()
    #expect(scene.ratings == ["warning: state-differs"])
  }

  @Test("A learner that applies nothing gets a warning")
  func stuckLearner() {
    var scene = healthy
    scene["a"].status?.raftIndex = 40
    scene["c"].status?.isLearner = true
    #expect(scene.ratings == ["warning: member-behind c"])
    scene["c"].status?.raftAppliedIndex = 5
    #expect(scene.ratings == [])
  }

  @Test("Clocks differ only if the rounding of the Date header and the request's duration can't explain it")
  func clocks() {
    let start = Date(timeIntervalSince1970: 1_798_506_635)
    func clock(second: Int, taking seconds: Double = 0.01) -> ServerClock? {
      ServerClock(header: "Tue, 29 Dec 2026 01:10:\(second) GMT", sent: start, received: start + seconds)
    }
    #expect(clock(second: 35)?.offset.contains(0) == true)
    #expect(ServerClock(header: "yesterday", sent: start, received: start) == nil)
    let scene = healthy.with { $0["a"].metrics?.clock = clock(second: 35) }
    #expect(scene.with { $0["b"].metrics?.clock = clock(second: 36) }.ratings == [])
    #expect(scene.with { $0["b"].metrics?.clock = clock(second: 39, taking: 4) }.ratings == [])
    #expect(scene.with { $0["b"].metrics?.clock = clock(second: 39) }.ratings == ["warning: clocks-differ"])
  }

  @Test("Transactions that use the Raft log without creating revisions are noted")
  func transactionConflicts() {
    func ratings(entries: UInt64, revisions: Int64) -> [String] {
      growing(requests(400, "Txn", "OK")).with { scene in
        scene["a"].status?.raftIndex += entries
        scene["a"].status?.header.revision += revisions
      }.ratings
    }
    #expect(ratings(entries: 460, revisions: 20).map { $0.hasPrefix("note: failing-transactions") } == [true])
    #expect(ratings(entries: 460, revisions: 300) + ratings(entries: 60, revisions: 0) == [])
  }

  @Test func requestsToLearner() {
    var scene = growing(requests(24, "Put", "Unavailable"))
    #expect(!scene.advice.contains("learner"))
    scene["b"].status?.isLearner = true
    #expect(scene.advice.contains("b is a learner, which rejects"))
  }

  @Test("Many connections are a note, unless the descriptors are running out")
  func connections() {
    #expect(growing("process_open_fds 500\nprocess_max_fds 65536").ratings == [])
    #expect(growing("process_open_fds 3500\nprocess_max_fds 65536").ratings == ["note: many-connections b"])
    #expect(growing("process_open_fds 3500\nprocess_max_fds 4096").ratings == ["warning: descriptors b"])
  }

  @Test("A mass deletion is large both in number and in share")
  func massDeletion() {
    func commands(newestFirst counts: Int64...) -> [String] {
      healthy.with { $0.window?.keyCounts = zip([50, 49, 40], counts).map(SamplingWindow.KeyCount.init) }.commands
    }
    #expect(commands(newestFirst: 3, 2000, 2000) == ["diff --prefix '' --rev 49 --keys-only"])
    #expect(commands(newestFirst: 0, 99) + commands(newestFirst: 9000, 10_000) + commands(newestFirst: 0, 0) == [])
  }

  @Test("Unusual load and memory use are notes")
  func load() {
    #expect(growing(requests(9000, "Put", "OK")).ratings == ["note: heavy-load b"])
    #expect(growing("etcd_debugging_server_lease_expired_total 500").ratings == ["note: heavy-load b"])
    let watches = "grpc_server_msg_received_total{grpc_method=\"Watch\"} 40\n"
    #expect(growing(watches).ratings == ["note: heavy-load b"])
    #expect(growing(watches, "etcd_debugging_mvcc_events_total 20").ratings == [])
    #expect(growing("process_resident_memory_bytes 2e9").ratings == ["note: high-memory b"])
    #expect(growing("process_resident_memory_bytes 2e8").ratings == [])
  }

  @Test("A lease that outlives its TTL gets a warning")
  func overdueLease() {
    #expect(healthy.with { $0.window?.leases = .init(count: 3, lowestTTL: -1) }.ratings == [])
    #expect(healthy.with { $0.window?.leases = .init(count: 3, lowestTTL: -60) }.ratings == ["warning: overdue-leases"])
  }
}

extension Scene {
  /// `warning: long-waits a`
  fileprivate var ratings: [String] { zip(diagnosis.findings, findings).map { "\($0.severity): \($1)" } }
}
