import EtcdAPI
import Keyspace

// Collects evidence about members that this client can't reach, for example because it uses a forwarded port.
extension Examiner {
  private static let trafficPollInterval = Duration.milliseconds(120)
  /// The leader is polled for this long even after the deadline, because its metrics show every running member.
  private static let pollingTimeMin = Duration.seconds(1)
  private static let pollingTimeMax = MetricsPage.heartbeatWindow + .seconds(1)
  private static let failedPollsMax = 3

  /// Runs `discover`, whose connection attempts may take seconds to time out. Meanwhile, polls the metrics for traffic
  /// from the other members, and tries their ports.
  func checkingPeers(of given: [Probe], during discover: () async -> Observation) async -> Observation {
    var early = Observation(given: given)
    early.addOtherMetrics(given.compactMap { $0.firstMetricsAttempt?.value })
    let traffic = Task { [early] in await pollingTraffic(in: early).traffic }
    let silentURLs = Task { [early] in await silentPorts(of: early.members) }
    var observation = await discover()
    traffic.cancel()
    silentURLs.cancel()
    // Cancellation doesn't end a metrics request, so wait for the tasks' partial results only if a member is absent.
    if observation.absentMembers.isEmpty { return observation }
    observation.traffic = await traffic.value
    observation.silentURLs = await silentURLs.value
    return observation
  }

  /// Adds the Raft traffic from absent members, as counted by the metrics pages of their peers (the `witnesses`).
  func addPeerTraffic(to observation: inout Observation, after earlier: Observation?) async {
    observation.addOtherMetrics(observation.traffic.latestPages)
    // Reuse the earlier traffic counts only if no member has stopped responding since.
    if let earlier, observation.absentMembers.allSatisfy({ earlier.probe(of: $0) == nil }) {
      observation.traffic = PeerTraffic(continuing: earlier.traffic)
    }
    var examiner = self
    if let timeLimit, observation.witnesses.contains(where: \.isLeader) {
      examiner = limited(to: timeLimit.perRequest, until: max(timeLimit.deadline, .now + Self.pollingTimeMin))
    }
    observation = await examiner.pollingTraffic(in: observation)
  }

  /// Polls the metrics until they show traffic from each absent member, or long enough to conclude that there is none.
  private func pollingTraffic(in observation: Observation) async -> Observation {
    var observation = observation
    for page in observation.witnesses { observation.traffic.record(page) }
    var urls = Set(observation.witnesses.map(\.url)).sorted()
    // If no member has returned metrics yet, retry the members whose metrics request timed out.
    if urls.isEmpty { urls = observation.reached.filter { $0.metricsFailure?.isFrozenServer == true }.map(\.endpoint) }
    let end = ContinuousClock.now + Self.pollingTimeMax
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
  var absentMembers: [Member] { members.filter { probe(of: $0) == nil } }  // They haven't responded to this client.

  /// True if it is still unknown whether an absent member is running, and further polling could tell.
  fileprivate var needsMoreTraffic: Bool {
    guard absentMembers.contains(where: { isHeardByPeers($0) == nil }) else { return false }
    return witnesses.isEmpty || witnesses.contains { !traffic.hasListenedEnough(to: $0) }
  }

  fileprivate func isFromMember(_ page: MetricsPage) -> Bool { members.contains { $0.id == page.memberID } }

  /// Stores each page whose member has no metrics yet. A load balancer may return the page of any member.
  mutating func addOtherMetrics(_ pages: [MetricsPage]) {
    for page in pages where isFromMember(page) {
      let known = probes.compactMap(\.metrics) + otherMetrics
      if !known.contains(where: { $0.memberID == page.memberID }) { otherMetrics.append(page) }
    }
  }
}
