import EtcdAPI

/// What members received from their peers during a check. It is the only evidence that a member is running if this
/// client can't reach it: etcd reports a peer as connected until TCP times out, minutes after a loss of power.
struct PeerTraffic: Sendable {
  /// The silence after which a peer counts as stopped. A leader hears from every member ten times a second, and a
  /// member without a leader asks for votes every second or two.
  private static let raftSilenceMax = Duration.milliseconds(2500)
  /// How long a follower's metrics page is kept. This spans the default sampling window.
  private static let pageAgeMax = Duration.seconds(8)

  /// The members from which traffic has arrived. Once the leader's metrics are known, only traffic to it counts.
  var heardIDs: Set<UInt64> = []
  /// Successive metrics, by the member that reported them.
  private var pages: [UInt64?: [MetricsPage]] = [:]

  /// Carries over the followers' recent metrics, because heartbeats between followers take seconds to show up.
  init(continuing earlier: PeerTraffic? = nil) {
    guard let earlier else { return }
    for page in earlier.pages.values.joined() where !page.isLeader && .now - page.time < Self.pageAgeMax {
      pages[page.memberID, default: []].append(page)
    }
  }

  var latestPages: [MetricsPage] { pages.values.compactMap(\.last) }
  private var knowsLeader: Bool { latestPages.contains(where: \.isLeader) }

  mutating func record(_ page: MetricsPage) {
    if let latest = pages[page.memberID]?.last, latest.time >= page.time { return }
    if page.isLeader, !knowsLeader { heardIDs = [] }  // The leader's evidence replaces that of the followers.
    pages[page.memberID, default: []].append(page)
    if knowsLeader, !page.isLeader { return }
    let history = pages[page.memberID, default: []]
    guard let growth = page.growth(since: history[0]) else { return }
    let raftSenders = page.connectedPeers.filter { growth.sum(.bytesFromPeers, of: $0) > 0 }
    heardIDs.formUnion(raftSenders)
    // Ignore stream heartbeats at the leader, because a peer that sends it no Raft messages takes no part in writes.
    if !page.isLeader, Self.hasHeartbeatsOfAllPeers(history, besides: raftSenders) {
      heardIDs.formUnion(page.connectedPeers)
    }
  }

  /// True if this member's metrics were watched for long enough to have shown all of its running peers.
  func hasListenedEnough(to page: MetricsPage) -> Bool {
    guard let first = pages[page.memberID]?.first, let last = pages[page.memberID]?.last else { return false }
    let isFollower = !last.isLeader && last[.hasLeader] == 1
    return last.requestTime - first.time >= (isFollower ? MetricsPage.heartbeatWindow : Self.raftSilenceMax)
  }

  /// True if all N peers must be running, because more heartbeats arrived in some interval than N - 1 peers can send.
  /// Only the total is known, because etcd counts stream heartbeats without their sender. Rounding favors `false`.
  private static func hasHeartbeatsOfAllPeers(_ history: [MetricsPage], besides raftSenders: Set<UInt64>) -> Bool {
    guard let peers = history.last?.connectedPeers else { return false }
    let period = Duration.seconds(MetricsPage.heartbeatPeriod)
    let margin = Duration.seconds(MetricsPage.timingMargin)
    // For `sent`, use only the peers that sent no Raft messages, because their links carry nothing but heartbeats.
    let readings = history.filter { $0.connectedPeers == peers }.map { page in
      (
        earliest: page.requestTime, latest: page.time,
        sent: peers.subtracting(raftSenders).map { page.sum(.bytesToPeers, of: $0) },
        received: page.sum(.bytesFromPeers, of: MetricsPage.heartbeatSender)
      )
    }
    // Heartbeats flow equally in both directions, so the ratio of these two rates is the number of running peers.
    var sentPerPeriod = Double.infinity  // An upper bound on the bytes to one peer.
    var receivedPerPeriod = 0.0  // A lower bound on the bytes from all peers.
    for (index, end) in readings.enumerated() {
      for start in readings[..<index] {
        let periodsMin = ((end.earliest - start.latest - margin) / period).rounded(.down)
        let periodsMax = ((end.latest - start.earliest + margin) / period).rounded(.up)
        let sent = zip(end.sent, start.sent).map { $0 - $1 }.max() ?? 0
        if periodsMin >= 1, sent > 0 { sentPerPeriod = min(sentPerPeriod, sent / periodsMin) }
        receivedPerPeriod = max(receivedPerPeriod, (end.received - start.received) / periodsMax)
      }
    }
    return receivedPerPeriod / sentPerPeriod > Double(peers.count - 1)
  }
}

extension Observation {
  /// The metrics that tell which members are running. The leader's are preferred, as they show who still votes.
  var witnesses: [MetricsPage] { (reached.compactMap(\.metrics) + otherMetrics).preferring(\.isLeader) }

  /// Whether traffic from this member has reached its peers during the check; nil if their metrics don't tell.
  func isHeardByPeers(_ member: Member?) -> Bool? {
    let witnesses = witnesses
    guard let member else { return nil }
    if hasRespondedIndirectly(member) { return true }
    if witnesses.isEmpty { return nil }
    guard witnesses.contains(where: { $0.isConnected(to: member.id) }) else { return false }
    if traffic.heardIDs.contains(member.id) { return true }
    let isSilenceConclusive = witnesses.contains { $0.isLeader && traffic.hasListenedEnough(to: $0) }
    return isSilenceConclusive ? false : nil
  }

  package var hasMemberThatOnlyPeersHear: Bool {
    members.contains { !condition(of: $0).isResponding && isHeardByPeers($0) == true }
  }

  /// True if a load balancer returned the member's metrics, or if it is the leader that confirmed a read.
  private func hasRespondedIndirectly(_ member: Member) -> Bool {
    witnesses.contains { $0.memberID == member.id && $0[.hasLeader] == 1 }
      || reached.contains { $0.confirmedLeaderID == member.id }
  }

  /// The voters that count as working only because a follower hears from them. They may be cut off from the leader.
  var unverifiedVoters: [Member] {
    if witnesses.contains(where: \.isLeader) { return [] }
    return workingVoters.filter { condition(of: $0) == .unreachable && !hasRespondedIndirectly($0) }
  }

  var unverifiedVotersText: String? {
    let names = unverifiedVoters.map(\.title).sorted()
    if names.isEmpty { return nil }
    let verb = names.count == 1 ? "is" : "are"
    return "\(proseList(names)) \(verb) running, but only the leader can tell who still votes"
  }
}
