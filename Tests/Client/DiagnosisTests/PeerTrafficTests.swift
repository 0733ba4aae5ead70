import TestSupport
import Testing

@testable import Diagnosis

@Suite("Evidence that an unreachable member is running")
struct PeerTrafficTests {
  @Test("An open connection is not enough")
  func staleConnection() {
    var scene = Scene().with {
      $0.stop("c", isGiven: false)
      for name in ["a", "b"] { $0[name].metrics = Scene.page(name, Scene.connections(to: ["a", "b", "c"])) }
    }
    #expect(scene.diagnosis.verdict == .healthy && scene.diagnosis.faultTolerance == 1)
    scene.silent = ["c"]
    #expect(scene.findings == ["member-down c"] && scene.diagnosis.faultTolerance == 0)
    #expect(scene.observation.objection(toStopping: Scene.member("b")) != nil)
  }

  @Test("A follower's anonymous heartbeats vouch for its peers if, and only if, all of them send", arguments: [2, 4])
  func heartbeats(peerCount: Int) {
    var random = SeededGenerator(seed: TestSeed.make())
    let peers = Array(["a", "c", "d", "e"].prefix(peerCount))
    for round in 0..<20 {
      let running = round.isMultiple(of: 2) ? peerCount : peerCount - 1
      let size = Int.random(in: 2...32, using: &random)
      let phases = (0..<4 * peerCount).map { _ in Double.random(in: 0..<1, using: &random) }
      let start = ContinuousClock.now
      var traffic = PeerTraffic()
      for seconds in stride(from: 0, to: 5.3, by: 0.15) {
        let streams = phases.map { Int(seconds / MetricsPage.heartbeatPeriod + $0) * size }
        var text = Scene.connections(to: peers) + bytes(from: "0", streams.suffix(2 * running).reduce(0, +), sent: 0)
        for (index, peer) in peers.enumerated() {
          let raft = peer == "a" ? Int(seconds * 500) : 0
          text += bytes(from: peer, raft, sent: raft + streams[2 * index] + streams[2 * index + 1])
        }
        traffic.record(MetricsPage(text, time: start + .seconds(seconds)))
      }
      #expect(traffic.heardIDs.count == (running == peerCount ? peerCount : 1), "\(phases)")
    }
  }

  @Test("A follower vouches for the leader of its read, and for no other voter")
  func oneFollower() {
    var scene = Scene().with {
      for name in ["a", "c"] { $0.stop(name, isGiven: false) }
      $0["b"].metrics = Scene.page("b", Scene.connections(to: ["a", "c"]))
      $0["b"].read = .success(.init(latency: .zero, revision: 50, term: 2))
    }
    #expect(scene.diagnosis.verdict == .healthy && scene.diagnosis.text.contains("; c is running, but only the leader"))
    #expect(scene.members.map { scene.observation.doubt(aboutStopping: $0) != nil } == [true, true, false])
    scene["b"].read = .success(.init(latency: .zero, revision: 50, term: 3))
    #expect(scene.observation.unverifiedVoters.map(\.name) == ["a", "c"])
  }

  @Test("Once the leader's metrics are known, what a follower hears doesn't count")
  func leaderDecides() {
    var traffic = PeerTraffic()
    for (count, isLater) in [(1, false), (9, true)] {
      traffic.record(Scene.page("b", Scene.connections(to: ["c"]) + bytes(from: "c", count, sent: 0), isLater: isLater))
    }
    #expect(traffic.heardIDs == [Scene.id("c")])
    traffic.record(Scene.page("a", "etcd_server_is_leader 1"))
    #expect(traffic.heardIDs == [])
  }

  @Test("A member that is cut off doesn't take the others for stopped")
  func isolatedObserver() {
    var scene = Scene().with {
      $0.cutOff("a")
      for name in ["b", "c"] { $0.stop(name) }
    }
    #expect(scene.observation.obstacle(toTakingDown: Scene.member("b"), acceptsPause: false) == nil)
    for name in ["b", "c"] { scene[name].failure?.connectionProblem = .network }
    #expect(scene.observation.obstacle(toTakingDown: Scene.member("b"), acceptsPause: false) != nil)
    #expect(scene.advice.contains("only this side is cut off"))
  }
}
