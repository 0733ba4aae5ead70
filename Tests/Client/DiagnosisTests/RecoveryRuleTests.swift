import EtcdAPI
import Foundation
import Testing

@testable import Diagnosis
@testable import EtcdClient

@Suite("The diagnosis during and after a recovery")
struct RecoveryRuleTests {
  @Test("Quorum loss leads to the guided restore")
  func quorumLoss() {
    var scene = Scene()
    scene.stop("a")
    scene.stop("c")
    scene.cutOff("b")
    #expect(scene.advice.contains("`etch snapshot restore survivor.db --member b --initial-cluster 'b=http://b:2380'"))
  }

  @Test("So does a missing leader if the members can't be listed, as when logging in needs quorum")
  func unknownMembers() {
    var scene = Scene()
    scene.cutOff("b")
    scene["b"].member = nil
    #expect(Diagnosis(Observation(given: [scene.probes[1]])).text.contains("--from-snapshot DATA-DIR snapshot save"))
  }

  @Test("A restored member that has not joined is matched with its endpoint, and is to be started")
  func absentMember() {
    var scene = Scene()
    scene.members[2].clientUrls = []
    scene["a"].members = scene.members
    scene.stop("c")
    let findings = Diagnosis(Observation(given: scene.probes)).findings
    #expect(findings.map(\.member) == ["c"] && findings.first?.remedy?.hasPrefix("start c.") == true)
    #expect(Diagnosis(Observation(given: scene.probes)).rollingWarnings == findings)

    scene.probes[2].endpoint = "elsewhere:2379"
    #expect(Observation(given: scene.probes).probes[2].member == nil)
  }

  @Test("A cluster on a former member's machine is a failure only if it serves, and lists one of these members")
  func formerMachine() {
    func diagnosis(listing names: [String], hasLeader: Bool) -> Diagnosis {
      var observation = Scene().observation
      observation.servers = [
        ServerSummary(
          endpoint: "a:2379", header: Scene.probe("a").header, members: observation.members, hasLeader: true),
        ServerSummary(
          endpoint: "d:2379", header: .with { $0.clusterID = 2 }, members: names.map(Scene.member), hasLeader: hasLeader
        ),
      ]
      #expect(Diagnosis(observation).text.contains("at d:2379: cluster 2"))
      return Diagnosis(observation)
    }
    #expect(diagnosis(listing: ["a", "d", "e"], hasLeader: true).verdict == .unhealthy)
    #expect(diagnosis(listing: ["a", "d", "e"], hasLeader: false).severity == .note)
    #expect(diagnosis(listing: ["d"], hasLeader: true).severity == .note)
  }

  @Test("One small quota is to be raised, instead of deleting keys")
  func smallQuota() {
    var scene = Scene()
    scene["b"].status?.dbSizeQuota = 100
    scene.alarms = [AlarmMember(text: "memberID:11 alarm:NOSPACE ")!]
    var observation = scene.observation
    observation.contents = Contents(bytes: 99, directories: [:])
    let refusal = #expect(throws: EtcdError.self) { try SpaceRepair(Diagnosis(observation)) }
    let finding = Diagnosis(observation).findings.first
    for remedy in [finding?.remedy, refusal?.remedy, SpaceRepair.remedyIfStillFull(observation)] {
      #expect(remedy?.contains("Restart b with `--quota-backend-bytes 1000`") == true)
    }
    scene["a"].status?.dbSize = 990
    #expect(scene.commands == ["fix nospace"])
  }

  @Test("A member that is much younger than the others gets a note only beside another finding")
  func recentStart() {
    func findings(uptimes: Double...) -> [String?] {
      var scene = Scene()
      for (name, uptime) in zip(["a", "b", "c"], uptimes) {
        scene[name].metrics = Scene.page(name, "process_start_time_seconds \(1_000_000 - uptime)")
      }
      scene.window = SamplingWindow(seconds: 5, initialProbes: scene.probes)
      var observation = scene.observation
      observation.time = Date(timeIntervalSince1970: 1_000_000)
      #expect(Diagnosis(observation).findings.isEmpty)
      observation.alarms = [.with { $0.alarm = .nospace }]
      return Diagnosis(observation).findings.filter { $0.code == .recentStart }.map(\.member)
    }
    #expect(findings(uptimes: 60, 60, 8) == ["c"])
    #expect(findings(uptimes: 20, 15, 8).isEmpty)
    #expect(findings(uptimes: 300, 250, 200).isEmpty)
    #expect(findings(uptimes: 90_000, 90_000, 4000).isEmpty)
  }
}
