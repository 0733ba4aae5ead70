import EtcdAPI
import Testing

@testable import Diagnosis

@Suite("Notices about a cluster")
struct NoticesTests {
  private let healthy = Scene()
  private let leaderless = Scene().with { for name in ["a", "b", "c"] { $0.cutOff(name) } }

  /// The notices after each poll, and the prompt's outage after the last. Polls are a second apart.
  private func announced(_ scenes: Scene...) -> (sentences: [[String]], outage: String?) {
    var notices = Notices()
    let start = ContinuousClock.now
    let sentences = scenes.enumerated().map { second, scene in
      var scene = scene
      for index in scene.probes.indices { scene.probes[index].time = start + .seconds(second) }
      return notices.sentences(after: scene.diagnosis)
    }
    return (sentences, notices.outage)
  }

  @Test("A member gives one notice when it goes and one when it returns, also if no endpoint names it")
  func restart() {
    let down = healthy.with { $0.stop("c", isGiven: false) }
    #expect(
      announced(healthy, healthy, down, down, healthy).sentences
        == [[], [], ["c is down: connection refused"], [], ["c is responding again after 2 s"]])
  }

  @Test("Of members that disagree about the leader, the one with the newest term is right")
  func newLeader() {
    let changing = healthy.with { $0["b"].status?.raftTerm = 3 }.with { $0["b"].status?.leader = 0xc }
    #expect(
      announced(healthy, changing, healthy.with { $0.elect("c", term: 3) }, healthy.with { $0.elect("c", term: 4) })
        .sentences
        == [[], ["c is the new leader, replacing a (term 3)"], [], ["c was re-elected as leader (term 4)"]])
  }

  @Test("A lost quorum is reported, but not a short election")
  func quorum() {
    #expect(
      announced(healthy, leaderless, healthy, leaderless, leaderless, leaderless, healthy).sentences == [
        [], [], [], [], ["there is no leader: writes are blocked until a majority of the members can elect one"], [],
        ["a is the leader: writes are accepted again (term 2)"],
      ])
    #expect(announced(leaderless, leaderless).outage == "no leader 3/3")
    let alone = leaderless.with { $0.stop("a") }.with { $0.stop("b") }
    #expect(announced(alone, alone).outage == "no quorum 1/3")
    #expect(announced(alone.with { $0.stop("c") }).outage == "no answer")
  }

  @Test("A follower that is cut off is named, and the prompt still has a leader", arguments: ["b", "c"])
  func cutOff(name: String) {
    let scene = healthy.with { $0.cutOff(name) }.with { $0.probes.reverse() }
    #expect(announced(scene, scene, scene).outage == nil)
    let sentences = announced(scene, scene, scene, healthy).sentences
    #expect(
      sentences.map(\.count) == [0, 1, 0, 1] && sentences.last == ["\(name) is no longer cut off from the leader"])
  }

  @Test("A database is reported when it is nearly full, when it is full, and when there is room again")
  func space() {
    let nearly = healthy.with { $0["a"].status?.dbSize = 900 }
    let full = nearly.with { $0.alarms = [.with { $0.alarm = .nospace }] }
    #expect(
      announced(nearly, full, full, healthy).sentences == [
        ["the database of a has reached 90% of its quota; run `fix nospace` to fix this"],
        ["a database is full (alarm NOSPACE), so nothing can be written; run `fix nospace` to fix this"], [],
        ["the NOSPACE alarm was cleared: writes are accepted again"],
      ])
  }

  @Test("fix nospace is not recommended while it runs, but is afterwards if the database is still full")
  func spaceDuringRepair() {
    let full = healthy.with { $0.alarms = [.with { $0.alarm = .nospace }] }
    var notices = Notices(mayLackRootRole: true)
    notices.isFreeingSpace = true
    #expect(notices.sentences(after: full.diagnosis) == [])
    notices.isFreeingSpace = false
    let afterwards = notices.sentences(after: full.diagnosis).joined()
    #expect(afterwards.hasSuffix("run `fix nospace` to fix this (requires the root role)"))
  }

  @Test("A member that refuses the request counts as up")
  func refused() {
    let scene = healthy.with { scene in
      for name in ["a", "b", "c"] {
        scene.stop(name)
        scene[name].failure = .userEmpty
      }
    }
    #expect(announced(healthy, scene, scene) == ([[], [], []], nil))
  }

  @Test("An expired certificate is reported while the connection still works")
  func certificate() {
    var notices = Notices()
    let expired = EtcdError(.unavailable, "cannot reach etcd", cause: "it expired", remedy: "renew it")
    #expect(notices.sentences(afterNewConnection: nil) == [])
    #expect(
      notices.sentences(afterNewConnection: expired) == [
        "new connections fail, although the current connection still works: it expired\n  remedy: renew it"
      ])
    #expect(notices.sentences(afterNewConnection: expired) == [])
    #expect(notices.sentences(afterNewConnection: nil) == ["new connections are possible again"])
  }

  @Test("The prompt counts the voters if one is down, but not if its peers still hear from it")
  func runningVoters() {
    func poll(_ scene: Scene) -> (sentences: [String], count: String?) {
      var notices = Notices()
      return (notices.sentences(after: scene.diagnosis), notices.runningVoters)
    }
    let down = healthy.with { $0.stop("c") }
    let leaderPage = Scene.page("a", "etcd_server_is_leader 1\n" + Scene.connections(to: ["b", "c"]))
    let heard = down.with { $0["a"].metrics = leaderPage }
    #expect(poll(healthy) == ([], nil))
    #expect(poll(down) == (["c is down: connection refused"], "2/3"))
    #expect(poll(heard) == (["c at c:2379 is not responding: connection refused"], nil))
    #expect(poll(heard.with { $0["c"].isGiven = false }) == ([], nil))
    #expect(poll(down.with { $0["c"].failure?.connectionProblem = .certificate }).count == nil)
    let learner = down.with { scene in
      scene.members[2].isLearner = true
      scene["c"].member = scene.members[2]
    }
    #expect(poll(learner) == (["c is down: connection refused"], nil))
    // Behind a forwarded port, nothing is known about the other members.
    let forwarded = healthy.with { scene in
      for name in ["b", "c"] { scene.stop(name, isGiven: false) }
      scene["a"].metrics = nil
      scene["a"].endpoint = "localhost:9"
    }
    #expect(poll(forwarded) == ([], nil))
  }
}
