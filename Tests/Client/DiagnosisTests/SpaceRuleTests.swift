import EtcdAPI
import Foundation
import Testing

@testable import Diagnosis

@Suite("The diagnosis of space, and the plan that makes room")
struct SpaceRuleTests {
  private let full = Scene().with { scene in
    for index in scene.probes.indices { scene.probes[index].status?.dbSize = 1000 }
    scene.alarms = [AlarmMember(text: "memberID:10 alarm:NOSPACE ")!]
  }

  private func refusal(_ scene: Scene, contents: Contents? = nil) -> String? {
    var observation = scene.observation
    observation.contents = contents
    return #expect(throws: EtcdError.self) { try SpaceRepair(Diagnosis(observation)) }?.description
  }

  @Test("The quota is a warning from 80%, and a fault from 95%")
  func quota() {
    func scene(_ size: Int64) -> Scene { Scene().with { $0["b"].status?.dbSize = size } }
    #expect(scene(790).findings == [])
    #expect(
      scene(900).diagnosis.text == """
        cluster is healthy
          warning: the database of b has reached 90% of its quota
            remedy: compact the history and defragment the members to free space
            run: fix nospace
        """)
    #expect(scene(970).diagnosis.verdict == .degraded)
    #expect(full.findings == ["nospace-alarm a"] && full.commands == ["fix nospace"])
  }

  @Test("Deleting keys is advised only from keys that were counted, and an old alarm is told from a full database")
  func causes() {
    var scene = full
    scene["a"].status?.dbSizeInUse = 1000
    scene["a"].metrics = Scene.page("a", "etcd_debugging_mvcc_compact_revision 50")
    #expect(scene.commands == ["fix nospace"])
    var observation = scene.observation
    observation.contents = Contents(bytes: 900, directories: [Data("/events/".utf8): 900])
    #expect(Diagnosis(observation).findings.flatMap(\.commands) == ["du"])
    for index in scene.probes.indices { scene.probes[index].status?.dbSizeQuota = 2 << 30 }
    #expect(scene.diagnosis.text.contains("no database uses more than 1% of its quota"))
  }

  @Test("A defragmentation is offered only while every member works")
  func fragmentation() {
    var scene = Scene()
    scene["b"].status!.dbSize = 200 << 20
    scene["b"].status!.dbSizeInUse = 1
    scene["b"].status!.dbSizeQuota = 2 << 30
    #expect(scene.commands == ["defrag --rolling"] && scene.with { $0.stop("c") }.commands == [])
  }

  @Test("A database that is half full and grows gets a forecast")
  func forecast() {
    var scene = Scene()
    scene["b"].status?.dbSize = 590
    scene.grow()
    scene["b"].status?.dbSize = 600
    #expect(
      scene.diagnosis.findings.first?.text.hasSuffix(
        "60% of its quota, and at its current growth rate will be full in 3 minutes") == true)
  }

  @Test("History that is never compacted is named, and a tenth of it is kept")
  func history() {
    func scene(compacted: Int, keys: Int) -> Scene {
      Scene().with { scene in
        scene["a"].status?.dbSizeInUse = 121_000_000
        scene.grow("a", "etcd_debugging_mvcc_compact_revision \(compacted)\netcd_debugging_mvcc_keys_total \(keys)")
      }
    }
    #expect(scene(compacted: -1, keys: 2).commands.first == "compaction 45 --physical --command-timeout 10m")
    #expect(scene(compacted: 3, keys: 2).findings == [] && scene(compacted: -1, keys: 40).findings == [])
  }

  @Test("Many leases leak only if they have no keys, and many watchers if one member has them")
  func leaks() {
    var scene = Scene().with { $0.grow() }
    scene.window?.leases = .init(count: 10_000, sampled: 20, withoutKeys: 3)
    #expect(scene.findings == [])
    scene.window?.leases?.withoutKeys = 19
    #expect(scene.findings == ["lease-leak"])

    scene = Scene()
    for name in ["a", "b"] { scene[name].metrics = Scene.page(name, "etcd_debugging_mvcc_watcher_total 8000") }
    #expect(scene.with { $0.window = SamplingWindow(seconds: 5, initialProbes: $0.probes) }.diagnosis.severity == .note)
    scene["a"].metrics = Scene.page("a", "etcd_debugging_mvcc_watcher_total 10")
    scene.window = SamplingWindow(seconds: 5, initialProbes: scene.probes)
    #expect(scene.findings == ["watcher-leak b"] && scene.diagnosis.severity == .warning)
  }

  @Test("The plan takes the leader last, and skips a member that is down")
  func plan() throws {
    #expect(try SpaceRepair(full.diagnosis).defragmentation.members.map(\.name) == ["b", "c", "a"])
    let plan = try SpaceRepair(full.with { $0.stop("b") }.diagnosis)
    #expect(plan.defragmentation.members.map(\.name) == ["c", "a"])
    #expect(plan.warnings.first?.hasPrefix("b will be skipped") == true)
  }

  @Test("There is no plan that would lose the history in vain")
  func refusals() {
    let hidden = full.with { scene in
      scene.stop("c", isGiven: false)
      scene["a"].metrics = Scene.page("a", "etcd_network_active_peers{Remote=\"c\"} 1")
    }
    #expect(refusal(hidden)?.contains("c cannot be reached from this machine") == true)
    #expect(refusal(full.with { $0["c"].status?.isLearner = true })?.contains("member promote c") == true)
    #expect(refusal(full.with { $0.alarms.append(.with { $0.alarm = .corrupt }) })?.contains("CORRUPT") == true)
    #expect(refusal(full.with { $0["c"].status?.leader = 0xc })?.contains("split") == true)
    let contents = Contents(bytes: 990, directories: [Data("/events/".utf8): 990])
    #expect(refusal(full, contents: contents)?.contains("/events/ 990 B") == true)
  }

  @Test("The remedy for a full database waits for a defragmentation that is in progress")
  func duringDefragmentation() {
    var scene = full
    scene["c"].read = .failure(.timeout)
    scene["c"].metrics = Scene.page("c", "etcd_disk_defrag_inflight 1")
    #expect(scene.advice.contains("first wait for c to finish defragmenting") && !full.advice.contains("wait"))
  }
}
