import EtcdAPI
import Testing

@testable import Diagnosis

@Suite("Members that run with a faulty configuration")
struct ConfigurationRuleTests {
  private func regression(from before: Scene, to after: Scene) -> Finding.Code? {
    after.diagnosis.regression(of: Scene.member("b"), since: before.diagnosis)?.code
  }

  @Test("A restart stops at a quota that became too small, but not at a database that grew")
  func quota() {
    let tooSmall = Scene().with { $0["b"].status?.dbSizeQuota = 80 }
    #expect(regression(from: Scene(), to: tooSmall) == .quota)
    #expect(regression(from: Scene().with { $0.stop("b") }, to: tooSmall) == .quota)
    #expect(regression(from: tooSmall, to: Scene()) == nil)
    #expect(regression(from: Scene(), to: Scene().with { $0["b"].status?.dbSizeQuota = 500 }) == nil)
    #expect(regression(from: Scene(), to: Scene().with { $0["b"].status?.dbSize = 990 }) == nil)
  }

  @Test("A resumed restart stops again at a quota that is still too small, but quotas can be raised one by one")
  func unchangedQuota() {
    func scene(smallQuotas names: String...) -> Scene {
      Scene().with { scene in
        for name in names { scene[name].status?.dbSizeQuota = 10 }
      }
    }
    for unfixed in [scene(smallQuotas: "b"), scene(smallQuotas: "a", "b")] {
      #expect(regression(from: unfixed, to: unfixed) == .quota)
      #expect(unfixed.diagnosis.quotaWarnings(forRestarting: ["b", "c"].map(Scene.member)).count == 1)
    }
    let full = scene(smallQuotas: "a", "b", "c")
    #expect(full.diagnosis.quotaWarnings(forRestarting: [Scene.member("b")]).isEmpty)
    #expect(regression(from: full, to: full) == nil)
    #expect(regression(from: full, to: scene(smallQuotas: "a", "c")) == nil)
    #expect(regression(from: scene(smallQuotas: "b", "c"), to: scene(smallQuotas: "c")) == nil)
  }

  @Test("A restart stops only at a new problem of the restarted member")
  func newProblem() {
    let failing = Scene().with { $0["b"].status?.errors = ["failure"] }
    let otherFailing = Scene().with { $0["c"].status?.errors = ["failure"] }
    #expect(regression(from: Scene(), to: failing) == .memberError)
    #expect(regression(from: otherFailing, to: failing) == .memberError)
    #expect(regression(from: failing, to: failing) == nil)
    #expect(regression(from: Scene(), to: otherFailing) == nil)
  }

  @Test(arguments: [("No space left on device", "free some space"), ("Input/output error", "check the member's log")])
  func remedyForReportedError(cause: String, remedy: String) {
    let scene = Scene().with { $0["b"].status?.errors = ["cannot write the checkpoint: \(cause)"] }
    let found: String? = scene.diagnosis.findings.first { $0.code == .memberError }?.remedy
    #expect(found?.hasPrefix(remedy) == true)
  }

  @Test func peerURLWithClientPort() {
    var scene = Scene()
    scene.members[2].peerUrls = ["http://c:2379"]
    scene["c"].member = scene.members[2]
    #expect(scene.findings == ["peer-port-closed c"] && scene.diagnosis.verdict == .degraded)
    #expect(scene.diagnosis.restartWarnings.count == 1)
    scene["c"].metrics = nil
    #expect(scene.diagnosis.severity == .warning)
    #expect(PeerURLWarning.all(forAdding: ["http://c:2379"], to: Scene().members).count == 1)
  }

  @Test func unixSocketsAreDistinct() {
    var member = Scene.member("a")
    member.clientUrls = ["unix:///run/client"]
    #expect(PeerURLWarning.clientURLWarnings(["unix:///run/peer"], [member]).isEmpty)
  }

  @Test func onlyOneMemberRemains() {
    var scene = Scene()
    for name in ["b", "c"] {
      scene.stop(name)
      scene[name].member = nil
    }
    scene.members.removeLast(2)
    #expect(scene.diagnosis.severity == .warning && scene.advice.contains("--force-new-cluster"))
    #expect(!scene.advice.contains("omit it"))
    scene.probes.removeLast()
    #expect(scene.diagnosis.severity == .note)
  }
}
