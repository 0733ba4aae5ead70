import EtcdAPI

extension Rules {
  /// The number of etcd's own round-trip measurements that are needed to call a link slow.
  private static let roundTripSamplesMin = 6.0

  static func closedLinks(_ observation: Observation) -> [Finding] {
    var findings: [Finding] = []
    var links = observation.closedLinks
    func linkCount(_ member: Member) -> Int { links.count { $0.contains(member.id) } }
    // Repeatedly blame the member with the most broken links, because it is the most likely cause.
    while !links.isEmpty, let member = observation.members.max(of: linkCount) {
      let peers = observation.members.filter { $0.id != member.id && links.contains([$0.id, member.id]) }
      links.removeAll { $0.contains(member.id) }
      let names = peers.map(\.title)
      var urls = member.peerUrls
      // With a single broken link, either end may be at fault.
      if let peer = peers.only { urls = peer.peerUrls + urls }
      findings.append(
        Finding(
          .linkDown, .degraded, of: member,
          "\(member.title) is disconnected from \(proseList(names)) in one or both directions",
          remedy: "check firewalls and peer certificates, and make sure that the members can reach \(proseList(urls))"))
    }
    return findings
  }

  static func missedHeartbeats(_ observation: Observation) -> [Finding] {
    let followers = observation.followersMissingHeartbeats
    if followers.count > 1 {
      let names = proseList(followers.map(\.name))
      return [
        Finding(
          .linkDown, .degraded,
          """
          no traffic is getting through between \(names), although etcd reports them as connected. They need this link \
          to elect a new leader if the current leader fails
          """,
          remedy: "check firewalls and routes between \(proseList(followers.flatMap(\.peerURLs)))")
      ]
    }
    // If only one follower misses heartbeats, the link's other end is presumably a member that could not be checked.
    let unreachable = observation.probes(.unreachable, .unknown).map(\.name)
    guard let follower = followers.first, !unreachable.isEmpty else { return [] }
    let names = proseList(unreachable, conjunction: "or")
    return [
      Finding(
        .memberStalled, .degraded,
        """
        \(follower.name) is not receiving heartbeats from one of its peers (\(names)), although etcd reports the peer \
        as connected
        """,
        remedy: "to find the cause, pass an address for each member with --endpoints")
    ]
  }

  static func peerPorts(_ observation: Observation) -> [Finding] {
    let ports = observation.ports.filter { $0.use == .peer }
    // Unless most peer ports are open, a firewall is probably blocking only this client.
    guard ports.count(where: \.isOpen) > ports.count / 2 else { return [] }
    return ports.compactMap { port in
      guard case .refused = port.state, let member = observation.members.first(where: { $0.title == port.member }),
        observation.condition(of: member).isRunning
      else { return nil }
      if let window = observation.window, let probe = observation.probe(of: member), window.hasRestarted(probe) {
        return nil  // The port may have been checked while the member was down.
      }
      return Finding(
        .peerPortClosed, .degraded, of: port.member,
        """
        \(port.member) is running but is not listening on its peer URL \(port.url), so other members can't open new \
        connections to it
        """,
        remedy: "correct the peer URL with `member update`, or restart the member with a matching --listen-peer-urls")
    }
  }

  /// Finds followers whose messages don't reach the leader.
  static func oneWayLinks(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    guard let leader = observation.leader, let leaderID = leader.id else { return [] }
    return observation.probes(.stalled).filter(observation.isUnheardByLeader).compactMap { probe in
      guard let growth = window.growth(of: probe) else { return nil }
      let sent = growth.sum(.bytesToPeers, of: leaderID)
      let received = growth.sum(.bytesFromPeers, of: leaderID)
      let isSending = sent > max(Limits.activeLinkBytes, received / Limits.respondingPeerRatio)
      let isSyncing = growth.histogram(.fsync) != nil
      guard isSending || isSyncing else { return nil }  // Otherwise, a hung disk may explain the silence.
      return Finding(
        .oneWayLink, .degraded, of: probe,
        """
        \(probe.name) is sending messages to the leader \(leader.name), but none arrived in the last \
        \(durationText(window.seconds))
        """,
        .init(0, limit: 1, "bytes"),
        remedy: """
          check firewalls, routes and the MTU on the network path from \(list(probe.peerURLs)) to \
          \(list(leader.peerURLs))
          """)
    }
  }

  /// Finds slow links from read latencies. A read waits for a round trip from the leader to a quorum, and on a follower
  /// also for one to the leader. Load delays reads too, but unevenly, so only steady latencies count.
  static func slowLinks(_ observation: Observation, _ causes: [Finding]) -> [Finding] {
    guard let window = observation.window, !window.isClientBusy, !window.hasLeaderChange,
      !causes.explainDelaysAtLeader(observation)
    else { return [] }
    let baseline = observation.quorumLatency
    if let leader = observation.leader, baseline > Limits.roundTrip {
      guard observation.hasSteadyLatency(leader), !observation.reached.contains(where: causes.explainDelays) else {
        return []
      }
      return [slowLink(ofLeader: leader, seconds: baseline, observation)]
    }
    let steady = observation.serving.filter(observation.hasSteadyLatency)
    let measured = steady.compactMap { slowLink(ofFollower: $0, baseline: baseline, observation) }
    let reported = observation.probes(.unreachable).compactMap { slowLink(ofUnreachable: $0, observation) }
    return measured + reported
  }

  private static func slowLink(ofLeader leader: Probe, seconds: Double, _ observation: Observation) -> Finding {
    let followers = observation.workingVoters.filter { $0.id != leader.id }
    let names = list(followers.map(\.title))
    var finding = slowLink(between: leader.name, and: "its followers (\(names))", seconds: seconds, observation)
    // A different leader would be no faster if it needed this member for quorum.
    if let voters = observation.voters, followers.count < voters.quorum { return finding }
    finding.suggestLeadershipTransfer(from: leader, to: observation.serving.filter { $0.id != leader.id }, observation)
    return finding
  }

  private static func slowLink(ofFollower probe: Probe, baseline: Double, _ observation: Observation) -> Finding? {
    guard let latency = observation.peerLatency(at: probe) else { return nil }
    if let leader = observation.leader {
      let roundTrip = latency - baseline
      guard roundTrip > Limits.roundTrip else { return nil }
      return slowLink(between: probe.name, and: leader.name, seconds: roundTrip, observation)
    }
    // Double the limit, because without the leader's measurements the read's two round trips can't be told apart.
    guard latency > 2 * Limits.roundTrip, let leaderID = probe.status?.leader else { return nil }
    let peers = "the leader \(observation.name(of: leaderID)) (or between the leader and its other followers)"
    return slowLink(between: probe.name, and: peers, seconds: latency, observation)
  }

  /// Judges the link to an unreachable member by another member's round-trip metrics. etcd measures its links only
  /// twice a minute, so this uses all measurements since the reporting member started.
  private static func slowLink(ofUnreachable probe: Probe, _ observation: Observation) -> Finding? {
    guard let member = probe.member, let reporter = observation.leader ?? observation.serving.first,
      let roundTrips = reporter.metrics?.histogram(.roundTrip, where: { $0["To"] == memberText(member.id) }),
      roundTrips.count >= roundTripSamplesMin, roundTrips.isMostly(above: Limits.roundTrip)
    else { return nil }
    return slowLink(between: probe.name, and: reporter.name, seconds: roundTrips.mean, observation)
  }

  private static func slowLink(between name: String, and peers: String, seconds: Double, _ observation: Observation)
    -> Finding
  {
    Finding(
      .slowLink, .degraded, of: name,
      """
      the network between \(name) and \(peers) is slow: a round trip takes \(millisecondsText(seconds)); the threshold \
      is \(millisecondsText(Limits.roundTrip))
      """,
      .milliseconds(fromSeconds: seconds, limit: Limits.roundTrip), remedy: "check the network between the members",
      run: observation.labHealCommands)
  }
}

extension Observation {
  /// The round trip from the leader to a quorum. If the leader wasn't sampled, the fastest member gives an upper bound.
  fileprivate var quorumLatency: Double {
    if let leader, let latency = peerLatency(at: leader) { return latency }
    return serving.compactMap(peerLatency(at:)).min() ?? 0
  }

  fileprivate func hasSteadyLatency(_ probe: Probe) -> Bool { latencies(at: probe)?.write.areSteady == true }
}
