import EtcdAPI
import Keyspace

// Evidence about the members that this client can't reach, as through a forwarded port.
extension Examiner {
  private static let trafficPollInterval = Duration.milliseconds(120)
  /// One more reading from the leader shows every running member, which is worth a short delay after the deadline.
  private static let listeningTimeMin = Duration.seconds(1)
  private static let listeningTimeMax = MetricsPage.heartbeatWindow + .seconds(1)
  private static let failedPollsMax = 3

  /// Attempts to connect to the other members may take seconds to time out. This uses that time to listen for their
  /// traffic, and to try their ports.
  func overlappingWaits(after given: [Probe], with discover: () async -> Observation) async -> Observation {
    var early = Observation(given: given)
    early.addOtherMetrics(given.compactMap { $0.firstMetricsAttempt?.value })
    let traffic = Task { [early] in await listening(in: early).traffic }
    let silentURLs = Task { [early] in await silentPorts(of: early.members) }
    var observation = await discover()
    traffic.cancel()
    silentURLs.cancel()
    // A request for metrics can't be cancelled, so don't wait for one that isn't needed.
    if observation.absentMembers.isEmpty { return observation }
    observation.traffic = await traffic.value
    observation.silentURLs = await silentURLs.value
    return observation
  }

  func addPeerTraffic(to observation: inout Observation, after earlier: Observation?) async {
    observation.addOtherMetrics(observation.traffic.latestPages)
    // What was heard earlier says nothing about a member that has stopped responding since.
    if let earlier, observation.absentMembers.allSatisfy({ earlier.probe(of: $0) == nil }) {
      observation.traffic = PeerTraffic(continuing: earlier.traffic)
    }
    var listener = self
    if let timeLimit, observation.witnesses.contains(where: \.isLeader) {
      listener = limited(to: timeLimit.perRequest, until: max(timeLimit.deadline, .now + Self.listeningTimeMin))
    }
    observation = await listener.listening(in: observation)
  }

  /// Reads the metrics again until they show traffic from each member that has not responded, or until they would have.
  private func listening(in observation: Observation) async -> Observation {
    var observation = observation
    for page in observation.witnesses { observation.traffic.record(page) }
    var urls = Set(observation.witnesses.map(\.url)).sorted()
    if urls.isEmpty { urls = observation.reached.filter { $0.metricsFailure?.isFrozenServer == true }.map(\.endpoint) }
    let end = ContinuousClock.now + Self.listeningTimeMax
    var failedPolls = 0
    while !urls.isEmpty, observation.needsMoreTraffic, failedPolls < Self.failedPollsMax, .now < end, hasTimeLeft {
      guard (try? await Task.sleep(for: Self.trafficPollInterval)) != nil else { break }
      let pages = await askAll(urls) { await metrics(at: $0).value }.compactMap(\.self)
      if pages.isEmpty { failedPolls += 1 }
      observation.addOtherMetrics(pages)
      for page in pages where observation.isFromMember(page) { observation.traffic.record(page) }
    }
    return observation
  }
}

extension Observation {
  var absentMembers: [Member] { members.filter { probe(of: $0) == nil } }

  fileprivate var needsMoreTraffic: Bool {
    guard absentMembers.contains(where: { isHeardByPeers($0) == nil }) else { return false }
    return witnesses.isEmpty || !witnesses.allSatisfy(traffic.hasListenedEnough)
  }

  fileprivate func isFromMember(_ page: MetricsPage) -> Bool { members.contains { $0.id == page.memberID } }

  /// Keeps the pages of members that have none yet. A load balancer may return any member's.
  mutating func addOtherMetrics(_ pages: [MetricsPage]) {
    for page in pages where isFromMember(page) {
      let known = probes.compactMap(\.metrics) + otherMetrics
      if !known.contains(where: { $0.memberID == page.memberID }) { otherMetrics.append(page) }
    }
  }
}
