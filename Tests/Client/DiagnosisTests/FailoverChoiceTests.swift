import EtcdAPI
import Testing

@testable import Diagnosis
@testable import EtcdClient

@Suite("A prompt that was given only the member a")
struct FailoverChoiceTests {
  private let healthy = Scene().with { scene in
    scene["a"].members = scene.members
    for name in ["b", "c"] { scene[name].isGiven = false }
  }

  private var cluster: KnownCluster {
    var cluster = KnownCluster(id: 1)
    cluster.learn(healthy.members, from: Scene.id("a"), at: nil)
    return cluster
  }

  private func best(_ scene: Scene) -> [String] {
    scene.observation.bestEndpoints(without: scene.observation.endpointsOutside(of: cluster))
  }

  @Test("It uses the others only while they do better")
  func choice() {
    #expect(best(healthy) == ["a:2379"])
    #expect(best(healthy.with { $0.stop("a") }) == ["b:2379", "c:2379"])
    #expect(best(healthy.with { $0.cutOff("a") }) == ["b:2379", "c:2379"])
    #expect(best(healthy.with { for name in ["a", "b", "c"] { $0.cutOff(name) } }) == ["a:2379"])
  }

  @Test(
    "A stopped member is listed once, but a closed port forward doesn't count against it", arguments: [true, false])
  func unadvertisedEndpoint(isMemberDown: Bool) throws {
    var cluster = cluster
    cluster.learn(healthy.members, from: Scene.id("a"), at: try Endpoint("127.0.0.1:2379"))
    var observation = healthy.with { scene in
      if isMemberDown { scene.stop("a") }
      scene["a"].isGiven = false
    }.observation
    var given = healthy.with { $0.stop("a") }["a"]
    given.endpoint = "127.0.0.1:2379"
    given.member = nil
    observation.probes.insert(given, at: 0)
    observation.mergeAddressesOfDownMembers(in: cluster)
    #expect(observation.probes.map(\.member?.name) == (isMemberDown ? ["a", "b", "c"] : [nil, "a", "b", "c"]))
  }

  @Test("It doesn't return to a founder that was started again without its data")
  func impostor() {
    #expect(best(healthy.with { $0["a"].members = [Scene.member("a")] }) == ["b:2379", "c:2379"])
  }

  @Test(
    "If no other member responds, the verdict is unknown; for a script it stays unhealthy", arguments: [true, false])
  func unknown(isSilent: Bool) {
    var observation = healthy.with { scene in
      for name in ["b", "c"] { scene.stop(name, isGiven: false) }
      if isSilent { scene.stop("a") } else { scene.cutOff("a") }
      scene.probes[0].endpoint = "localhost:1"
      scene.probes[0].metrics = nil
    }.observation
    #expect(Diagnosis(observation).verdict == .unhealthy)
    observation.isAtPrompt = true
    #expect(Diagnosis(observation).verdict == .unknown)
    var notices = Notices()
    _ = notices.sentences(after: Diagnosis(observation))
    if isSilent { #expect(notices.outage == "health unknown") }
  }
}
