import EtcdAPI

/// The connection between two members, as the set of their IDs.
typealias Link = Set<UInt64>

// The links between voters. Followers exchange no Raft messages while there is a leader, so a broken link between two
// followers goes unnoticed by clients until the next election.
extension Observation {
  /// The voters that take part in writes, as far as is known.
  var workingVoters: [Member] {
    if serving.isEmpty { return [] }
    return members.filter { !$0.isLearner && works($0) }
  }

  private var links: [Link] { workingVoters.map(\.id).combinations(of: 2).map { Link($0) } }

  /// The links that at least one end reports as disconnected.
  var closedLinks: [Link] { links.filter { connectionReports(on: $0).contains(false) } }

  /// The links for which neither end has metrics. Empty for an embedded cluster, whose injected faults are known.
  var uncheckedLinks: [Link] {
    if isLab { return [] }
    return links.filter { connectionReports(on: $0).isEmpty }
  }

  /// The closed links, and those that could be the reason why a follower is missing heartbeats.
  var brokenLinks: Set<Link> {
    let followers = Set(followersMissingHeartbeats.compactMap(\.id))
    // Suspect each link between two of these followers, or between one of them and a member that couldn't be checked.
    let possibleEnds = followers.union(probes(.unreachable, .unknown).compactMap(\.member?.id))
    let suspected = links.filter { $0.isSubset(of: possibleEnds) && !$0.isDisjoint(with: followers) }
    return Set(closedLinks + suspected)
  }

  /// For each end of the link that has metrics, whether it considers the other end connected.
  private func connectionReports(on link: Link) -> [Bool] {
    link.compactMap { end in
      // The metric is missing if a member has no peers, or if it runs etch and hasn't reached a peer yet.
      guard let page = metrics(of: end), page[.activePeers] != nil else { return nil }
      let otherEnd = link.first { $0 != end } ?? end
      return page.isConnected(to: otherEnd)
    }
  }

  /// True if sampling could reveal a broken link that the members still report as connected.
  var canCountHeartbeats: Bool { workingVoters.count > 2 && !followersCountingHeartbeats.isEmpty }

  private var followersCountingHeartbeats: [Probe] {
    serving.filter { $0.isLeader == false && !$0.isEtch && $0.metrics?[.bytesFromPeers] != nil }
  }

  /// The followers that receive no heartbeats from one of their peers. When a firewall drops packets, etcd 3.5 and
  /// later still report the peer as connected until TCP times out.
  var followersMissingHeartbeats: [Probe] {
    guard let window, !window.hasLeaderChange, !reached.contains(where: window.hasRestarted) else { return [] }
    let senders = members.filter { works($0) || condition(of: $0) == .unknown }.map(\.id)
    return followersCountingHeartbeats.filter { probe in
      guard let metrics = probe.metrics, let growth = window.growth(of: probe) else { return false }
      let peers = senders.filter { $0 != probe.id && metrics.isConnected(to: $0) }
      return growth.missesHeartbeats(from: peers)
    }
  }

  /// True if the leader received almost nothing from a follower, which normally responds to it ten times a second.
  func isUnheardByLeader(_ probe: Probe) -> Bool {
    guard let window, !window.hasLeaderChange, let leader, let member = probe.member, member.id != leader.id,
      let growth = window.growth(of: leader), growth.seconds > Limits.trafficSecondsMin, growth[.bytesFromPeers] != nil
    else { return false }
    let received = growth.sum(.bytesFromPeers, of: member.id)
    let sent = growth.sum(.bytesToPeers, of: member.id)
    return received < sent / Limits.silentPeerRatio && received < Limits.idleLinkBytesPerSecond * growth.seconds
  }
}

extension MetricsPage {
  /// etcd keeps two streams open to each peer, and sends a heartbeat on each three times in five seconds.
  private static let streamsPerPeer = 2.0
  static let heartbeatPeriod = 5.0 / 3
  /// The seconds by which a page may be older than the time at which it was received.
  static let timingMargin = 0.15
  /// Two pages this far apart span three heartbeats, which is enough to tell a silent peer from a late one.
  static let heartbeatWindow = Duration.seconds(3 * heartbeatPeriod + timingMargin) + .milliseconds(10)
  /// Stream heartbeats carry no sender, so etcd counts all their bytes under this ID.
  static let heartbeatSender: UInt64 = 0

  /// The peers to which the member has a connection, which may have gone silent.
  var connectedPeers: Set<UInt64> {
    Set(samples(of: .activePeers).filter { $0.value > 0 }.compactMap { UInt64($0.key["Remote"] ?? "", radix: 16) })
  }

  func isConnected(to peer: UInt64) -> Bool { connectedPeers.contains(peer) }

  /// True if this page, which holds the counters' growth, shows fewer heartbeats than `peers` should have sent.
  fileprivate func missesHeartbeats(from peers: [UInt64]) -> Bool {
    let periods = ((seconds - Self.timingMargin) / Self.heartbeatPeriod).rounded(.down)
    let expectedPerPeer = Self.streamsPerPeer * periods
    guard periods >= 2, peers.count > 1, let size = heartbeatSize(peers: peers, count: expectedPerPeer) else {
      return false
    }
    let received = sum(.bytesFromPeers, of: Self.heartbeatSender) / size
    // Allow one peer to be late by one heartbeat on each stream.
    return received < expectedPerPeer * Double(peers.count) - Self.streamsPerPeer
  }

  /// Infers the size of a heartbeat, which differs between releases, from the bytes sent to another follower: those
  /// are all heartbeats. Returns nil if they don't divide evenly, which means that the period isn't the default.
  private func heartbeatSize(peers: [UInt64], count: Double) -> Double? {
    guard let bytesSent = peers.map({ sum(.bytesToPeers, of: $0) }).min() else { return nil }
    // Each of the two streams may have carried one extra heartbeat.
    let possibleCounts = [count + 2, count + 1, count]
    return possibleCounts.map { bytesSent / $0 }.first { $0 >= 1 && $0 == $0.rounded() }
  }
}
