import EtcdAPI
import Testing

@testable import Diagnosis

@Suite("The decisions of a rolling operation")
struct RollingPlanTests {
  private let a = Scene.member("a")
  private let b = Scene.member("b")
  private let c = Scene.member("c")
  private let elsewhere = ["http://new:2380"]

  /// The scene with a learner that was added, and has not started.
  private func adding(at urls: [String], to scene: Scene) -> Scene {
    scene.with { scene in
      let learner = Member.with {
        $0.id = 0xd
        $0.peerUrls = urls
        $0.isLearner = true
      }
      scene.members.append(learner)
      scene.probes.append(Probe(endpoint: urls[0], isGiven: false, member: learner))
    }
  }

  private func refusal(_ word: String, at urls: [String]? = nil, in scene: Scene) -> String {
    #expect(throws: EtcdError.self) { try Replacement(of: word, at: urls, in: scene.observation) }?.description ?? ""
  }

  @Test("A member that is down comes first and costs nothing, and the leader comes last")
  func turns() {
    #expect(Scene().observation.inRollingOrder([a, b, c]) == [b, c, a])
    let observation = Scene().with { $0.stop("c") }.observation
    #expect(
      observation.inRollingOrder([a, b, c]) == [c, b, a] && observation.nextLeader(after: a, preferring: [c.id]) == b)
    #expect(
      observation.obstacle(toTakingDown: c, acceptsPause: false) == nil
        && observation.obstacle(toTakingDown: b, acceptsPause: false) != nil)
  }

  @Test("A stalled member is kept if the quorum needs its vote, and so is the survivor of a lost quorum")
  func neededMembers() {
    let stalled = Scene().with { scene in
      scene.stop("c")
      scene["b"].read = .failure(.timeout)
    }
    #expect(stalled.observation.obstacle(toTakingDown: b, acceptsPause: false) != nil)
    let lost = Scene().with { scene in
      for name in ["b", "c"] { scene.stop(name) }
      scene.cutOff("a")
    }.observation
    #expect(
      lost.obstacle(toTakingDown: a, acceptsPause: true) != nil
        && lost.obstacle(toTakingDown: b, acceptsPause: false) == nil)
  }

  @Test("A restart shows in the start time, but a clock adjustment doesn't count")
  func restarts() {
    func probe(started: Double?) -> Probe {
      var probe = Scene.probe("a")
      probe.metrics = started.map { Scene.page("a", "process_start_time_seconds \($0)") }
      return probe
    }
    let verdicts = [1000.25, 1001.25, 1000.5, 1300, nil].map {
      probe(started: $0).isRestarted(since: probe(started: 1000.25))
    }
    #expect(verdicts == [false, false, true, true, nil])
  }

  @Test("A member that works stays until its replacement at a new URL is promoted")
  func order() throws {
    #expect(try Replacement(of: "b", at: nil, in: Scene().observation).removesFirst)
    #expect(try !Replacement(of: "b", at: elsewhere, in: Scene().observation).removesFirst)
    #expect(try Replacement(of: "b", at: elsewhere, in: Scene().with { $0.stop("b") }.observation).removesFirst)
  }

  @Test("The member list shows where a replacement resumes")
  func resumption() throws {
    let without = Scene().with { scene in
      scene.members.removeLast()
      scene.probes.removeLast()
    }
    let inPlace = try Replacement(of: "c", at: nil, in: adding(at: c.peerUrls, to: without).observation)
    #expect(inPlace.old == nil && inPlace.new?.id == 0xd && inPlace.name == "c" && inPlace.urls == c.peerUrls)
    let moved = try Replacement(of: "c", at: elsewhere, in: adding(at: elsewhere, to: Scene()).observation)
    #expect(moved.old == c && moved.new?.id == 0xd && !moved.removesFirst)
    #expect(refusal("c", at: c.peerUrls, in: without).contains("member add c http://c:2380 --wait"))
    #expect(refusal("c", at: c.peerUrls, in: Scene()).contains("already"))
    // Beside three voters, a learner is a standby, and no replacement for a mistyped name.
    #expect(refusal("typo", in: adding(at: elsewhere, to: Scene())).contains("there is no member typo"))
    #expect(try !Replacement(of: "d", at: nil, in: adding(at: elsewhere, to: Scene()).observation).promotes)
  }

  @Test("No member is removed if etcd would then refuse the new one")
  func refusals() {
    #expect(refusal("b", in: Scene().with { $0.stop("c") }).contains("c does not answer"))
    #expect(refusal("b", in: adding(at: elsewhere, to: Scene())).contains("member remove d"))
    #expect(refusal("b", at: c.peerUrls, in: Scene()).contains("belongs to c"))
    #expect(refusal("a", in: Scene(probes: [Scene.probe("a")], members: [a])).contains("specify a new peer URL"))
  }

  @Test("A member seems defragmented only beside a larger one, and a faulty release is named")
  func defragmentation() {
    var scene = Scene()
    for name in ["a", "b", "c"] { scene[name].status?.dbSizeInUse = 100 }
    #expect(DefragmentationPlan(scene.observation).members == [b, c, a])
    scene["a"].status?.dbSize = 7_000_000
    scene["c"].status?.dbSize = 7_000_000
    scene["c"].status?.version = "3.5.22"
    let plan = DefragmentationPlan(scene.observation)
    #expect(plan.members == [c, a] && plan.probablyDefragmented == [b])
    #expect(plan.warnings.count == 1 && plan.warnings[0].hasPrefix("etcd 3.5.22 (c) can corrupt"))
    #expect(
      ["3.4.23", "3.5.16", "3.5.17", "3.6.0"].map(DefragmentationPlan.panicsAfterFailure) == [true, true, false, false])
  }

  @Test("An alarm is only disarmed if the largest request fits into every database")
  func room() {
    func needsOnlyDisarming(size: Int64, quota: Int64) -> Bool {
      var scene = Scene()
      scene.alarms = [.with { $0.alarm = .nospace }]
      for name in ["a", "b", "c"] { scene[name].status?.dbSizeQuota = quota }
      scene["c"].status?.dbSize = size
      return SpaceRepair.needsOnlyDisarming(scene.observation)
    }
    #expect(needsOnlyDisarming(size: 5_000_000, quota: 2_000_000_000))
    #expect(!needsOnlyDisarming(size: 1_700_000_000, quota: 2_000_000_000))
    #expect(!needsOnlyDisarming(size: 3_000_000, quota: 4_000_000))
  }
}
