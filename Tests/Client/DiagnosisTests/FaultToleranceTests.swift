import EtcdAPI
import Foundation
import Testing

@testable import Diagnosis

@Suite("Fault tolerance")
struct FaultToleranceTests {
  /// Members a, b, …, of which these pairs have lost each other.
  private func scene(of count: Int, cut: [Set<String>] = []) -> Scene {
    let names = ["a", "b", "c", "d", "e"].prefix(count)
    var scene = Scene(probes: names.map(Scene.probe), members: names.map(Scene.member))
    for name in names {
      scene[name].metrics = Scene.page(name, Scene.connections(to: names.filter { !cut.contains([name, $0]) }))
    }
    return scene
  }

  @Test("Followers that have lost each other leave no fault tolerance, and keep the leader from being stopped")
  func closedLink() {
    let scene = scene(of: 3, cut: [["b", "c"]])
    #expect(
      scene.findings == ["link-down b"]
        && scene.diagnosis.faultToleranceText == "the cluster cannot tolerate any member failure")
    #expect(scene.members.map { scene.observation.objection(toStopping: $0) != nil } == [true, false, false])
  }

  @Test("Of five, the number holds whichever members fail")
  func five() {
    let cuts: [[Set<String>]] = [[], [["b", "c"]], [["b", "c"], ["b", "d"]], [["b", "c"], ["d", "e"]]]
    #expect(cuts.map { scene(of: 5, cut: $0).diagnosis.faultTolerance } == [2, 1, 1, 0])
  }

  @Test(
    "A link that drops packets shows in the heartbeats that are missing, and a late one doesn't count",
    arguments: [2, 30])
  func droppingLink(size: Int) {
    func scene(heard: Int) -> Scene {
      self.scene(of: 3).with { scene in
        for (name, other) in [("b", "c"), ("c", "b")] {
          let traffic =
            bytes(from: "a", 5000, sent: 5000) + bytes(from: other, 0, sent: 6 * size)
            + bytes(from: "0", heard * size, sent: 0)
          scene.grow(name, Scene.connections(to: ["a", other]) + traffic)
        }
      }
    }
    #expect(scene(heard: 6).findings == ["link-down"] && scene(heard: 6).diagnosis.faultTolerance == 0)
    #expect(scene(heard: 10).findings == [] && scene(heard: 10).diagnosis.faultTolerance == 1)
  }

  @Test("Fault tolerance is conditional on links that could not be checked")
  func unseen() {
    var scene = scene(of: 3)
    for name in ["b", "c"] { scene.stop(name, isGiven: false) }
    #expect(scene.diagnosis.verdict == .healthy && scene.diagnosis.faultTolerance == nil)
    #expect(scene.diagnosis.faultToleranceText == "the cluster can tolerate at most 1 more failure")
  }

  @Test("Links that could not reconnect leave no fault tolerance, and only the member at fault may be stopped")
  func reconnection() {
    let healthy = scene(of: 3).with { scene in
      scene.ports = ["a", "b", "c"].map {
        MemberPort(url: "http://\($0):2380", use: .peer, member: $0, state: .open(nil))
      }
      scene.certificates = ["a", "b", "c"].map {
        Certificate(use: .peer, member: $0, subject: $0, notAfter: .distantFuture)
      }
    }
    #expect(healthy.diagnosis.faultToleranceText == "the cluster can tolerate 1 more failure")
    let faults: [(code: String, inject: (inout Scene) -> Void)] = [
      ("certificate-expired", { $0.certificates[2].notAfter = .now - 60 }),
      ("certificate-unfit", { $0.certificates[2].notBefore = .now + 3600 }),
      ("certificate-unfit", { $0.certificates[2].missingHost = "c" }),
      ("certificate-unfit", { $0.certificates[2].missingUsage = .serverAuth }),
      ("certificate-unfit", { $0.ports[2].state = .failsHandshake }),
      ("peer-port-closed", { $0.ports[2].state = .refused }),
    ]
    for (code, inject) in faults {
      let scene = healthy.with(inject)
      #expect(
        scene.findings == ["\(code) c"] && scene.diagnosis.faultTolerance == 0
          && scene.diagnosis.restartWarnings.count == 1)
      #expect(scene.members.map { scene.observation.objection(toStopping: $0) != nil } == [true, true, false])
    }
    let firewalled = healthy.with { scene in for index in 1...2 { scene.ports[index].state = .refused } }
    #expect(firewalled.findings == [])
    let doubtful = healthy.with { $0.certificates[2].isTrustedByClient = true }
    #expect(doubtful.findings == ["other-authority c"] && doubtful.diagnosis.severity == .note)
  }

  @Test("A member that has just restarted is not counted on")
  func restart() {
    var scene = scene(of: 3).with { $0.grow("a", Scene.connections(to: ["b", "c"])) }
    scene.window?.initiallyDown = [0xc]
    #expect(scene.findings == ["member-restarted c"] && scene.diagnosis.faultTolerance == 0)
  }

  @Test("A broken link names both members")
  func brokenLink() {
    let finding = scene(of: 3, cut: [["b", "c"]]).diagnosis.findings.first
    #expect(finding?.text == "b is disconnected from c in one or both directions")
  }
}
