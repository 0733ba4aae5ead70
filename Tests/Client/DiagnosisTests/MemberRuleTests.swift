import EtcdAPI
import Foundation
import Testing

@testable import Diagnosis

@Suite("The diagnosis of members")
struct MemberRuleTests {
  private let linked = Scene.connections(to: ["b", "c"])

  @Test("A healthy cluster has no findings")
  func healthy() {
    #expect(Scene().diagnosis.text == "cluster is healthy")
    #expect(Scene().with { $0.grow() }.diagnosis.text == "cluster is healthy")
  }

  @Test("One member down is degraded; two are unhealthy, and so are all")
  func down() {
    var scene = Scene()
    scene.stop("c")
    #expect(
      scene.diagnosis.text == """
        cluster is degraded
          c at c:2379 is not responding: connection refused
            remedy: find the reason in the member's log, and start it \
        with its existing data directory. Use `member replace c` only if that directory is lost or damaged
        """)
    #expect(scene.diagnosis.faultTolerance == 0)
    scene.stop("a")
    scene.cutOff("b")
    #expect(scene.findings == ["no-quorum", "member-down a", "member-down c"])
    #expect(scene.diagnosis.text.contains("1 of 3 members is up, but quorum requires 2, so start 1 more"))
    #expect(scene.commands == ["snapshot save survivor.db --endpoints b:2379"])
    scene.stop("b")
    #expect(scene.diagnosis.verdict == .unhealthy)
  }

  @Test("Its peers tell whether a member is down or only not reachable from here")
  func unreachable() {
    var scene = Scene()
    scene.stop("c", isGiven: false)
    #expect(scene.findings == ["member-down c"])
    scene["a"].metrics = Scene.page("a", "etcd_server_is_leader 1\n" + linked)
    #expect(
      scene.diagnosis.text
        == "cluster is healthy\n  not checked: c: not reachable from here, but connected to the cluster")
    #expect(scene.with { $0["c"].failure?.code = .deadlineExceeded }.findings == ["member-down c"])
    #expect(scene.with { $0["c"].isGiven = true }.findings == ["member-down c"])
  }

  @Test("Without metrics, and with no advertised address that works, the health is unknown")
  func unknown() {
    var scene = Scene()
    for name in ["b", "c"] { scene.stop(name, isGiven: false) }
    scene["a"].metrics = nil
    #expect(scene.diagnosis.verdict == .degraded)
    scene["a"].endpoint = "localhost:9"
    #expect(scene.diagnosis.verdict == .unknown && scene.diagnosis.faultTolerance == nil)
  }

  @Test("Behind a forwarded port, a member without a leader doesn't prove that the others are down")
  func cutOffWitness() {
    var scene = Scene()
    for name in ["b", "c"] { scene.stop(name, isGiven: false) }
    scene.cutOff("a")
    #expect(scene.findings.first == "no-quorum")
    scene["a"].endpoint = "localhost:9"
    #expect(scene.findings == ["no-leader", "member-unknown b", "member-unknown c"])
  }

  @Test("A member is not offered for removal if only its address leads to another cluster", arguments: [true, false])
  func foreignAddress(isGiven: Bool) {
    var scene = Scene()
    scene["c"].isGiven = isGiven
    scene["c"].header?.clusterID = 2
    #expect(scene.commands == [] && scene.findings == ["foreign-cluster c"])
    scene["a"].metrics = Scene.page("a", linked)
    #expect(scene.commands == [] && scene.findings == (isGiven ? ["foreign-cluster c"] : []))
  }

  @Test("An address that leads to another member doesn't answer for its own")
  func misdirected() {
    var scene = Scene()
    scene["c"].isGiven = false
    scene["c"].header = scene["a"].header
    #expect(scene.diagnosis.findings.map(\.text) == ["c at c:2379 is not responding: its address leads to a"])
  }

  @Test("The address of a removed member doesn't make a cluster unhealthy")
  func removed() {
    var scene = Scene()
    scene.stop("c")
    scene["c"].member = nil
    scene.members.removeLast()
    #expect(scene.findings == ["stale-endpoint c:2379"] && scene.diagnosis.verdict == .healthy)
  }

  @Test("A refusal is not a failure")
  func refusal() {
    var scene = Scene()
    scene.stop("c")
    scene["c"].failure = .userEmpty
    #expect(scene.findings == ["not-permitted c"] && scene.diagnosis.verdict == .unknown)
  }

  @Test("A member without a leader, or whose reads hang, doesn't count for the quorum")
  func cutOff() {
    let cutOff = Scene().with { $0.cutOff("c") }
    let stalled = Scene().with { $0["c"].read = .failure(.timeout) }
    #expect(cutOff.findings == ["member-cut-off c"] && stalled.findings == ["member-stalled c"])
    for scene in [cutOff, stalled] {
      #expect(
        scene.observation.removalImpact(ofMember: 0xb)
          == "b is up and healthy; after the removal, quorum will require 2 of 2 members, but only 1 would be available"
      )
    }
    #expect(
      cutOff.observation.removalImpact(ofMember: 0xc)
        == "c is up, but has no leader; after the removal, quorum will require 2 of 2 members")
    #expect(cutOff.observation.removalImpact(ofMember: 1) == nil)
  }

  @Test("The cluster is the one that most endpoints belong to, also if the first is another")
  func foreign() {
    var probes = Scene().probes
    for index in probes.indices {
      probes[index].members = Scene().members
      probes[index].member = nil
    }
    probes[0].header!.clusterID = 2
    probes[0].members = [Scene.member("a")]
    let findings = Diagnosis(Observation(given: probes)).findings
    #expect(findings.map(\.code) == [.foreignCluster] && findings.first?.member == "a")
  }

  @Test("Two leaders that both serve reads are a split")
  func twoLeaders() { #expect(Scene().with { $0["c"].status?.leader = 0xc }.findings == ["two-leaders"]) }

  @Test("A revision below one seen before is differing data; only a majority says whose")
  func revisions() {
    func scene(_ revisions: [Int64], before: Int64) -> Scene {
      Scene().with { scene in
        for (index, revision) in revisions.enumerated() {
          scene.probes[index].read = .success(.init(latency: .zero, revision: revision))
          scene.probes[index].revisionSeenBefore = before
        }
      }
    }
    #expect(scene([52, 55, 53], before: 52).findings == [])
    #expect(scene([52, 53, 2], before: 52).commands == ["member replace c --endpoints a:2379,b:2379"])
    #expect(scene([4, 6, 4], before: 6).findings == ["data-differs b"])
    for scene in [scene([4, 5, 6], before: 6), scene([4, 6, 4], before: 6).with { $0.stop("c") }] {
      #expect(scene.findings.first == "data-differs" && scene.commands == [])
    }
  }

  @Test("A hash that differs from the majority names its member")
  func hashes() {
    var scene = Scene().with { $0.grow() }
    scene.window?.hashes = .init(revision: 50, byMember: [0xa: 1, 0xb: 2, 0xc: 1])
    #expect(scene.findings == ["data-differs b"])
  }

  @Test("The alarm CORRUPT is offered for disarming only once the hashes of all voters agree")
  func corruption() {
    var scene = Scene().with { $0.alarms = [.with { $0.alarm = .corrupt }] }
    #expect(scene.commands == ["health"])
    scene.grow()
    for (hashes, disarms) in [([1, 1, 1], true), ([1, 1], false), ([1, 2, 1], false)] as [([UInt32], Bool)] {
      scene.window?.hashes = .init(revision: 50, byMember: Dictionary(uniqueKeysWithValues: zip(0xa..., hashes)))
      #expect(scene.commands.contains("alarm disarm") == disarms)
    }
  }

  @Test("An embedded cluster without a quorum is unhealthy, even while its members name a leader")
  func lab() {
    var observation = Scene().observation
    observation.labQuorum = LabQuorum(voterCount: 3, reachableCount: 1)
    #expect(Diagnosis(observation).findings.map(\.code) == [.noQuorum])
  }

  @Test("A learner is offered for promotion only if that makes the voters odd")
  func learners() {
    var scene = Scene().with { $0.grow() }
    scene.members[2].isLearner = true
    #expect(scene.findings == ["idle-learner c"] && scene.commands == ["member promote c"])
    scene.members.removeLast()
    scene.probes.removeLast()
    #expect(scene.findings == ["even-voters"])
  }

  @Test(
    "Releases with known data faults are named",
    arguments: [("3.4.21", true), ("3.4.22", false), ("3.5.5", true), ("3.5.10", false), ("3.6.0", false)])
  func releases(version: String, isFaulty: Bool) {
    var scene = Scene()
    scene["b"].status?.version = version
    scene.grow()
    #expect(scene.diagnosis.findings.contains { $0.code == .faultyRelease && $0.severity == .warning } == isFaulty)
    #expect(scene.diagnosis.findings.contains { $0.code == .mixedVersions })
  }

  @Test(
    "Only metrics that ran out of time change the verdict, and only those that never began may be on another port",
    arguments: [EtcdError.ConnectionProblem.slowPage, .brokenPage, .unresponsive, .refused], [false, true])
  func missingMetrics(problem: EtcdError.ConnectionProblem, arriveLater: Bool) {
    var scene = Scene()
    scene.failMetrics(of: "b", with: problem)
    scene.grow()
    if arriveLater { scene["b"] = Scene.probe("b") }
    #expect(scene.diagnosis.verdict == (problem == .slowPage ? .unknown : .healthy))
    let hasNeverBegun = !arriveLater && [.unresponsive, .refused].contains(problem)
    #expect(scene.diagnosis.text.contains("--metrics-urls") == hasNeverBegun)
  }

  @Test(
    "A member's silence is excused only if it was asked after an abandoned download",
    arguments: [EtcdError.ConnectionProblem.slowPage, .refused], [false, true])
  func silenceBehindMetrics(pageProblem: EtcdError.ConnectionProblem, isGiven: Bool) {
    var scene = Scene()
    for name in ["a", "b"] { scene.failMetrics(of: name, with: pageProblem) }
    scene.stop("c", isGiven: isGiven)
    scene["c"].failure?.connectionProblem = .handshakeTimeout
    let isExcused = pageProblem == .slowPage && !isGiven
    #expect(scene.diagnosis.verdict == (isExcused ? .unknown : .degraded))
  }

  enum Symptom: CaseIterable {
    case lateRead, lateWrite, lateStatus
    case silenceFromTheStart, outageFromTheStart, refusal, timeoutInServer, loneTimeout

    var mayComeFromLink: Bool { [.lateRead, .lateWrite, .lateStatus].contains(self) }
  }

  @Test(
    "A timeout is excused only if the first pages of several members were late, and the member worked before them",
    arguments: [
      ["a": EtcdError.ConnectionProblem.slowPage], ["a": .slowPage, "b": .unresponsive],
      ["a": .slowPage, "c": .network], ["a": .slowPage, "b": .refused], ["a": .unresponsive, "b": .unresponsive],
    ], Symptom.allCases)
  func timeoutInCongestion(pageProblems: [String: EtcdError.ConnectionProblem], symptom: Symptom) {
    var scene = Scene()
    scene["b"].metrics = Scene.page("b", Scene.connections(to: ["a", "c"]))
    for (name, problem) in pageProblems { scene.failMetrics(of: name, with: problem) }
    let timeout = EtcdError(.deadlineExceeded, "timed out")
    let silent = Probe(endpoint: "c:2379", member: Scene.member("c"), failure: timeout)
    if symptom == .silenceFromTheStart { scene["c"] = silent }
    for name in ["a", "b", "c"] where symptom == .outageFromTheStart { scene[name].write = .failure(timeout) }
    scene.window = SamplingWindow(seconds: 5, initialProbes: scene.probes, responsiveEndpoints: ["a:2379"])
    for name in ["a", "b"] where symptom != .loneTimeout { scene[name].write = .failure(timeout) }
    switch symptom {
    case .lateRead: scene["c"].read = .failure(timeout)
    case .lateWrite, .outageFromTheStart: scene["c"].write = .failure(timeout)
    case .timeoutInServer: scene["c"].write = .failure(.timeout)
    case .lateStatus, .silenceFromTheStart, .loneTimeout: scene["c"] = silent
    case .refusal: scene.stop("c")
    }
    let isCongested = pageProblems["a"] == .slowPage && pageProblems.values.count { $0 != .refused } == 2
    let isExcused = scene.diagnosis.findings.allSatisfy { $0.code == .memberUnknown }
    #expect(isExcused == (isCongested && symptom.mayComeFromLink), "\(scene.findings)")
    if isCongested, symptom == .refusal { #expect(scene.diagnosis.verdict == .degraded) }
    if symptom == .outageFromTheStart { #expect(scene.diagnosis.verdict == .unhealthy) }
    if isExcused { #expect(scene.diagnosis.verdict == .unknown) }
  }

  @Test(
    "First pages that were slow excuse an outage only if one of them timed out",
    arguments: [EtcdError.ConnectionProblem.slowPage, .unresponsive], [false, true])
  func slowFirstPages(problem: EtcdError.ConnectionProblem, isFirstPage: Bool) {
    var scene = Scene()
    for name in ["a", "b", "c"] { scene[name].metrics?.downloadTime = .seconds(2) }
    let withAllPages = scene.probes
    scene.failMetrics(of: "a", with: problem)
    scene.window = SamplingWindow(seconds: 5, initialProbes: isFirstPage ? scene.probes : withAllPages)
    #expect(scene.diagnosis.verdict == (problem == .slowPage ? .unknown : .healthy))
    for name in ["a", "b", "c"] { scene.time(name, network: 1...2000, read: 1...1, write: 1...1) }
    if isFirstPage { #expect(scene.diagnosis.verdict == .unknown) }
    for name in ["a", "b", "c"] { scene[name].write = .failure(EtcdError(.deadlineExceeded, "timed out")) }
    #expect(scene.diagnosis.verdict == (isFirstPage ? .unknown : .unhealthy))
  }

  @Test(
    "After lost pages, a timeout is excused if the member returns its status", arguments: [false, true],
    [false, true])
  func recoveringLink(hasStalled: Bool, returnsStatus: Bool) {
    var scene = Scene()
    for name in ["a", "b"] { scene.failMetrics(of: name, with: .slowPage) }
    for name in ["a", "b", "c"] { scene.time(name, network: hasStalled ? 1...2000 : 1...1, read: 1...1, write: 1...1) }
    scene.window?.responsiveEndpoints = ["a:2379", "b:2379"]
    let timeout = EtcdError(.deadlineExceeded, "timed out")
    scene["c"].write = .failure(timeout)
    if !returnsStatus { scene["c"] = Probe(endpoint: "c:2379", member: Scene.member("c"), failure: timeout) }
    #expect(scene.diagnosis.verdict == (returnsStatus ? .unknown : .degraded))
    scene.cutOff("c")
    #expect(scene.diagnosis.verdict == .degraded, "no link explains a member without a leader")
  }

  @Test(
    "A silent port is excused only if a download was abandoned, and the link to every member stalled",
    arguments: [["a"], ["a", "b"], ["a", "b", "c"]], [EtcdError.ConnectionProblem.slowPage, .refused])
  func silentPort(stalled: [String], pageProblem: EtcdError.ConnectionProblem) {
    var scene = Scene()
    scene.failMetrics(of: "a", with: pageProblem)
    for name in ["a", "b", "c"] {
      scene.time(name, network: stalled.contains(name) ? 1...2000 : 1...1, read: 1...1, write: 1...1)
    }
    scene.ports = ["a", "c"].map { MemberPort(url: "http://\($0):2380", use: .peer, member: $0) }
    scene.ports[0].state = .open(nil)
    let isExcused = stalled.count == 3 && pageProblem == .slowPage
    #expect(scene.findings.contains("advertised-url c") != isExcused, "\(scene.findings)")
  }

  @Test(
    "A member without metrics is taken for etcd only if etch never reports its version",
    arguments: [EtcdRelease.version, "3.5.30"])
  func unknownProgram(version: String) {
    var scene = Scene()
    for name in ["a", "b"] {
      scene[name].status?.version = version
      scene[name].metrics = nil
    }
    scene.grow("c", "etcd_server_go_version{server_go_version=\"none (Swift)\"} 1")
    #expect(scene.diagnosis.text.contains("other members run etcd") == (version != EtcdRelease.version))
  }

  @Test("Neither a mix of etch and etcd nor a downgrade is reported as an unfinished upgrade")
  func programs() {
    var scene = Scene()
    for name in ["a", "b"] { scene[name].status?.version = "3.7.1" }
    scene.grow("c", "etcd_server_go_version{server_go_version=\"none (Swift)\"} 1")
    #expect(scene.diagnosis.text == "cluster is healthy\n  note: c runs etch, while other members run etcd 3.7.1")
    scene["a"].status?.downgradeInfo = .with {
      $0.enabled = true
      $0.targetVersion = "3.5.0"
    }
    #expect(scene.diagnosis.text.contains("c runs etch, which does not support downgrades"))
    scene.grow("c")
    #expect(scene.diagnosis.findings.map(\.text) == ["a downgrade to 3.5 is enabled, but a and b run 3.7.1"])
  }

  @Test("Certificates that expire together share a sentence, and short-lived ones cause no warning")
  func endingCertificates() {
    var scene = Scene()
    let end = Date.now + 80_000
    scene.certificates = ["a", "b", "c"].map { Certificate(use: .server, member: $0, subject: $0, notAfter: end) }
    #expect(scene.findings.count == 3 && scene.diagnosis.text.split(separator: "\n").count == 3)
    #expect(scene.diagnosis.text.contains("the server certificates of a, b and c expire in 22 hours"))
    for index in 0..<3 { scene.certificates[index].notBefore = .now - 3600 }
    #expect(scene.findings == [])
  }

  @Test("An expired certificate is reported before the outage that it causes")
  func certificates() {
    var scene = Scene()
    scene.stop("c")
    scene.certificates = [-1, 5, 60].map {
      Certificate(use: .peer, member: "c", subject: "c", notAfter: .now + $0 * 86400)
    }
    #expect(scene.findings == ["certificate-expired c", "member-down c", "certificate-ending c"])
  }

  @Test("The formatter receives a command's endpoints separately from its text")
  func commandEndpoints() {
    var scene = Scene()
    for name in ["a", "c"] { scene.stop(name) }
    scene.cutOff("b")
    scene["b"].endpoint = "[::1]:2379"
    let report = scene.diagnosis.text(withEndpoints: false) { "\($0.endpoints.joined()) runs \($0.text)" }
    #expect(report.contains("\n    [::1]:2379 runs snapshot save survivor.db\n"))
    #expect(scene.diagnosis.text.contains("\n    run: snapshot save survivor.db --endpoints '[::1]:2379'\n"))
  }

  @Test("The finding about a stopped lab node offers the lab's command")
  func labCommand() {
    var scene = Scene().with { $0.stop("c") }
    scene["c"].failure = EtcdError(.unavailable, "c is stopped", run: ["lab start c"])
    var observation = scene.observation
    observation.labQuorum = LabQuorum(voterCount: 3, reachableCount: 2)
    #expect(Diagnosis(observation).findings.flatMap(\.commands) == ["lab start c"])
  }

  @Test("During a replacement, the new member's endpoint is not called obsolete")
  func endpointOfUnstartedMember() {
    var scene = Scene().with { $0.stop("c") }
    scene["c"].member = nil
    #expect(scene.with { $0.members.removeLast() }.advice.contains("omit it"))
    scene.members[2].name = ""
    scene.probes.append(Probe(endpoint: "http://c:2380", isGiven: false, member: scene.members[2]))
    #expect(scene.advice.contains("may belong to the new member") && !scene.advice.contains("omit it"))
  }

  @Test("Servers with equal IDs are separate clusters if their processes or member lists differ")
  func twins() {
    var first = Scene.probe("a")
    first.members = [Scene.member("a")]
    first.metrics = Scene.page("a", "process_start_time_seconds 100")
    func verdict(_ change: (inout Probe) -> Void) -> Diagnosis.Verdict {
      var second = first
      second.endpoint = "other:2379"
      change(&second)
      return Diagnosis(Observation(given: [first, second])).verdict
    }
    #expect(verdict { _ in } == .healthy)
    #expect(verdict { $0.metrics = Scene.page("a", "process_start_time_seconds 101") } == .unhealthy)
    #expect(verdict { $0.members[0].name = "other" } == .unhealthy)
    #expect(Diagnosis(Observation(given: [first])).faultToleranceText?.contains("only one member") == true)
  }

  @Test("A side without quorum doesn't advise stopping the other side")
  func foreignMajority() {
    let scene = Scene().with {
      $0.cutOff("a")
      for name in ["b", "c"] { $0[name].header?.clusterID = 2 }
    }
    #expect(scene.advice.contains("snapshot of each cluster") && !scene.advice.contains("stop b"))
  }

  @Test("A refused connection is explained once, but the error of cluster-health keeps its wording")
  func causeOnce() throws {
    var scene = Scene().with { $0.stop("c") }
    scene["c"].failure?.cause = "connection refused: no server is listening there"
    let finding = try #require(scene.diagnosis.findings.first)
    #expect(finding.text == "c at c:2379 is not responding: connection refused")
  }

  @Test("A new member is told how to join, in case it was started as a new cluster")
  func unstartedMember() {
    var scene = Scene().with { $0.stop("c", isGiven: false) }
    scene.members[2].name = ""
    scene["c"].member = scene.members[2]
    #expect(scene.advice.contains("--initial-cluster-state existing and an empty data directory"))
  }

  @Test("If only writes fail, the finding says so, and points to a snapshot and to recovery")
  func onlyWritesFail() {
    var scene = Scene()
    for name in ["a", "b", "c"] { scene[name].write = .failure(.timeout) }
    #expect(scene.diagnosis.verdict == .unhealthy)
    #expect(scene.diagnosis.findings.map(\.text) == ["reads work, but no write completes in time"])
    #expect(scene.advice.contains("`help recovery`") && scene.commands.first?.hasPrefix("snapshot save") == true)
    scene["b"].read = .failure(.timeout)
    #expect(scene.diagnosis.findings.map(\.text) == ["no request completes in time"] && scene.commands == ["health"])
  }
}
