import EtcdAPI

/// The connection between two members.
typealias Link = Set<UInt64>

// The links between voters. Followers send each other nothing while there is a leader, so a broken link between them harms
// no client until they have to elect one.
extension Observation {
  /// The voters that take part in writes, as far as is known.
  var workingVoters: [Member] {
    serving.isEmpty ? [] : members.filter { !$0.isLearner && works($0) }
  }

  private var links: [Link] {
    let ids = workingVoters.map(\.id)
    return ids.indices.flatMap { one in ids[(one + 1)...].map { [ids[one], $0] } }
  }

  /// The links for which one end reports no connection.
  var closedLinks: [Link] { links.filter { reports(on: $0).contains(false) } }

  /// The links of which neither end has shown its metrics. The lab tells its own faults.
  var unseenLinks: [Link] { isLab ? [] : links.filter { reports(on: $0).isEmpty } }

  /// All links that are known not to work, or that may be the one that a follower misses.
  var brokenLinks: Set<Link> {
    let deaf = Set(deafFollowers.compactMap(\.id))
    let suspects = deaf.union(probes(.unreachable).compactMap(\.member?.id))
    return Set(closedLinks + links.filter { $0.isSubset(of: suspects) && !$0.isDisjoint(with: deaf) })
  }

  private func reports(on link: Link) -> [Bool] {
    link.compactMap { end in
      // etch counts no peer before it has reached one, and neither does a member without peers of its own.
      guard let page = metrics(of: end), page[.activePeers] != nil else { return nil }
      return page.sum(.activePeers, of: link.first { $0 != end } ?? end) > 0
    }
  }

  /// The followers that have missed the heartbeats of a peer. When a firewall drops packets, etcd 3.5 and later count the
  /// peer as connected until TCP gives up.
  var deafFollowers: [Probe] {
    guard let study, study.leaders.count <= 1 else { return [] }
    let senders = members.filter { works($0) }.map(\.id)
    if reached.contains(where: study.hasRestarted) { return [] }
    return serving.filter { probe in
      guard probe.isLeader == false, !probe.isEtch, let growth = study.growth(of: probe) else { return false }
      let peers = senders.filter { $0 != probe.id && probe.metrics?.sum(.activePeers, of: $0) ?? 0 > 0 }
      return growth.missesHeartbeats(ofOneOf: peers)
    }
  }
}

extension MetricsPage {
  private static let heartbeatPeriod = 5.0 / 3

  /// etcd keeps two streams to each peer alive with heartbeats. It counts their bytes, but not by sender.
  fileprivate func missesHeartbeats(ofOneOf peers: [UInt64]) -> Bool {
    let each = 2 * ((seconds - 0.15) / Self.heartbeatPeriod).rounded(.down)
    // A follower sends another one nothing else. That shows the size of a heartbeat, which differs between releases, and
    // that the period is the usual one. Each stream may have had one more.
    guard each >= 4, peers.count > 1, let sent = peers.map({ sum(.bytesToPeers, of: $0) }).min(),
      let size = [each + 2, each + 1, each].map({ sent / $0 }).first(where: { $0 >= 1 && $0 == $0.rounded() })
    else { return false }
    let heard = sum(.bytesFromPeers, of: 0) / size
    // A peer that is late by one heartbeat on both streams is not missed.
    return heard < each * Double(peers.count) - 2
  }
}
