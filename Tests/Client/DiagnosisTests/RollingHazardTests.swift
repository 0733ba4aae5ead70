import EtcdAPI
import Testing

@testable import Diagnosis

@Suite("What a rolling operation waits for, refuses, or warns about")
struct RollingHazardTests {
  private let a = Scene.member("a")
  private let b = Scene.member("b")
  private let c = Scene.member("c")

  private func response(_ scene: Scene, _ step: RollingStep) -> Hazard.Response? {
    scene.diagnosis.hazard(before: step)?.response
  }

  /// Members a, b, … with these hashes.
  private func scene(hashes: UInt32...) -> Scene {
    let names = ["a", "b", "c", "d", "e"].prefix(hashes.count)
    var scene = Scene(probes: names.map(Scene.probe), members: names.map(Scene.member))
    scene.grow()
    scene.window?.hashes = .init(revision: 50, byMember: Dictionary(uniqueKeysWithValues: zip(0xa..., hashes)))
    return scene
  }

  private func scene(backupsStarted: Int) -> Scene {
    let lines = """
      grpc_server_started_total{grpc_method="Watch"} 9
      grpc_server_started_total{grpc_method="Snapshot"} \(backupsStarted)
      grpc_server_handled_total{grpc_code="OK",grpc_method="Snapshot"} 1
      grpc_server_handled_total{grpc_code="Canceled",grpc_method="Snapshot"} 1
      """
    return Scene().with { $0["b"].metrics = Scene.page("b", lines) }
  }

  @Test("A leader's data is not copied if the other members disagree with it")
  func corruptLeader() {
    let scene = scene(hashes: 2, 1, 1)
    #expect(response(scene, .add(replacing: b)) == .refuse && response(scene, .add(replacing: nil)) == .refuse)
    #expect(response(scene.with { $0.stop("b") }, .add(replacing: b)) == .refuse)
    #expect(response(scene, .restart(b)) == nil && scene.diagnosis.rollingWarnings.map(\.code) == [.dataDiffers])
  }

  @Test("Replacing a member whose data differs is allowed, even without a majority")
  func repairs() {
    #expect(response(scene(hashes: 2, 1, 1), .add(replacing: a)) == nil)
    for scene in [scene(hashes: 1, 2, 1), scene(hashes: 1, 2), scene(hashes: 1, 2, 3), scene(hashes: 1, 2, 2, 1, 1)] {
      #expect(response(scene, .add(replacing: b)) == nil)
    }
  }

  @Test("If two members are corrupt, the leader is replaced first, and the other doesn't become the leader")
  func twoCorruptMembers() {
    let scene = scene(hashes: 2, 2, 1, 1, 1).with { $0.elect("b", term: 3) }
    #expect(scene.commands.first?.hasPrefix("member replace b") == true)
    #expect(scene.observation.nextLeader(after: b, preferring: [a.id]) == c)
  }

  @Test("Data that could not be compared gets a warning")
  func uncomparedData() {
    #expect(Scene().observation.uncomparedDataWarning != nil)
    #expect(Scene().observation.withHashes(from: scene(hashes: 1, 1, 1).observation).uncomparedDataWarning == nil)
  }

  @Test("A backup blocks the defragmentation of its member, but only postpones a restart")
  func backup() {
    #expect(scene(backupsStarted: 2).findings == [])
    let scene = scene(backupsStarted: 3)
    #expect(scene.findings == ["backup-running b"] && scene.diagnosis.severity == .note)
    #expect(response(scene, .defragment(b)) == .wait && response(scene, .compact) == .wait)
    #expect(response(scene, .restart(b)) == .postpone && response(scene, .defragment(c)) == nil)
    let nearlyFull = scene.with { $0["b"].status?.dbSize = 900 }
    #expect(nearlyFull.advice.contains("first wait for the backup from b"))
  }

  @Test("A snapshot transfer postpones a restart of either end, but not the removal of the receiver")
  func snapshotTransfer() {
    var scene = Scene().with { $0.stop("c") }
    scene["a"].metrics = Scene.page("a", "etcd_network_snapshot_send_inflights_total{To=\"c\"} 1")
    #expect([a, b, c].map { response(scene, .restart($0)) } == [.postpone, nil, .postpone])
    #expect(response(scene, .remove(c)) == nil)
  }

  @Test("Leadership is not transferred to a member that can't reach another follower")
  func brokenLink() {
    let scene = Scene().with { $0["b"].metrics = Scene.page("b", Scene.connections(to: ["a"])) }
    #expect(scene.observation.nextLeader(after: a, preferring: []) == nil)
  }

  @Test("A member counts as removed only if a working cluster no longer lists it")
  func removedMembers() {
    let alone = Scene(probes: [Scene.probe("a")], members: [a])
    #expect(alone.observation.removedMembers(among: [a, b, c]) == [b, c])
    #expect(alone.with { $0.stop("a") }.observation.removedMembers(among: [a, b, c]).isEmpty)
    #expect(Scene().with { $0.stop("b") }.observation.removedMembers(among: [a, b, c]).isEmpty)
  }

  @Test("A revision that goes back means lost data")
  func revisionLoss() {
    let before = Scene().observation
    let after = Scene().with { $0["b"].read = .success(.init(latency: .zero, revision: 1)) }.observation
    #expect(after.revisionLoss(of: b, since: before) == "its revision went back from 50 to 1")
    #expect(after.revisionLoss(of: c, since: before) == nil)
  }

  @Test("A loopback peer URL or a different scheme gets a warning before a member is added")
  func peerURLs() {
    func warnings(_ url: String, _ members: Member...) -> [PeerURLWarning] {
      PeerURLWarning.all(forAdding: [url], to: members)
    }
    var restored = a
    restored.peerUrls = ["http://localhost:2380"]
    restored.clientUrls = ["http://127.0.0.1:2379", "http://[fd00::1]:2379"]
    let update: SuggestedCommand = "member update a \("http://[fd00::1]:2380")"
    #expect(warnings("http://d:2380", restored).map(\.command?.text) == [update.text])
    #expect(warnings("http://127.0.0.1:2381", restored).isEmpty && warnings("http://d:2380", a, b).isEmpty)
    #expect(warnings("http://localhost:2380", a).count == 1)
    #expect(warnings("https://d:2380", a, b).first?.text.contains("the other members use http.") == true)
  }
}
