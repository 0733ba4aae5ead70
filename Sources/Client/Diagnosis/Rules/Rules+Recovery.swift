import EtcdAPI
import Keyspace

// Rules that guide the user through disaster recovery, from the loss of quorum until all restored members have started.
extension Rules {
  static func lostQuorum(_ text: String, _ voters: Voters, _ observation: Observation) -> Finding {
    let missing = voters.quorum - voters.up
    let mayBeCutOff = observation.mayHaveQuorumElsewhere || observation.probes.contains(where: \.seemsFrozen)
    let caution = mayBeCutOff ? " First run `status` on their machines, in case only this side is cut off." : ""
    let restore = observation.adviceToRestoreAlone(observation.reached.first { !$0.isLearner }?.member)
    return Finding(
      .noQuorum, .unhealthy, text, .init(Double(voters.up), limit: Double(voters.quorum), "members"),
      remedy: """
        \(voters.shortage), so start \(missing) more.\(caution) If the stopped members are permanently lost, save a \
        snapshot from a surviving member before you restart anything. \(restore)
        """,
      run: ["snapshot save survivor.db"])
  }

  /// Detects a recent restore without `--bump-revision`. Every revision takes a Raft entry, so the revision can exceed
  /// the Raft index only after a restore has reset that index.
  static func rewoundRevision(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    // Take the revision from the start of the window, so that concurrent writes can't put it ahead of the index.
    guard let leader = observation.leader, let revision = window.initialProbe(for: leader)?.revision,
      let index = leader.status?.raftIndex, index > 0, let compacted = leader.number(.compactedRevision),
      let uptime = observation.reached.compactMap(observation.uptime).max(), uptime < Limits.recentRestore
    else { return [] }
    let hasWatchers = observation.reached.contains { ($0.number(.watchers) ?? 0) > 0 }
    guard hasWatchers else { return [] }
    let mayBeEmbedded = leader.isEtch && (observation.members.count == 1 || observation.isLab)
    if mayBeEmbedded { return [] }  // An embedded node had no clients before it loaded the snapshot.
    let restoredRevisionMin = revision - Int64(clamping: index)  // Each Raft entry added at most one revision.
    // A lower bound of 1 or less is no sign of a restore. Also report nothing if the restored revision is compacted,
    // because old watches then fail instead of missing events.
    guard restoredRevisionMin > max(1, compacted) else { return [] }
    return [
      Finding(
        .restored, .note,
        """
        the cluster was restored from a snapshot without --bump-revision, so watches that began before the restore may \
        be missing events
        """,
        remedy: "restart any client that has been running since before the restore")
    ]
  }

  /// A finding if the member has never joined its new or restored cluster.
  static func absentInitialMember(_ probe: Probe, _ observation: Observation) -> Finding? {
    guard let member = probe.member, member.isAbsentInitialMember, !observation.isLab,
      observation.isHeardByPeers(member) != true
    else { return nil }
    let step = probe.seemsFrozen ? "check the log of" : "start"
    let remedy = """
      \(step) \(member.title). If the cluster was restored, this member must first be restored from the same snapshot; \
      see `help recovery`
      """
    return Finding(
      .memberDown, .degraded, of: probe, "\(member.name) has not joined since the cluster was created or restored",
      remedy: remedy)
  }
}

extension Member {
  /// True for a member of `--initial-cluster` that has never joined: it has a name, but no client URLs yet.
  var isAbsentInitialMember: Bool { !name.isEmpty && clientUrls.isEmpty }
}

extension Observation {
  /// Explains how to restore survivor.db on one member. It prefers the host's own member, whose paths are known.
  fileprivate func adviceToRestoreAlone(_ survivor: Member?) -> String {
    if let distribution = installation?.distribution { return distribution.restoreAdvice }
    let member = localProbe?.member ?? survivor
    let name = installation?.name ?? member?.name ?? "NAME"
    let url = installation?.peerURLs.first ?? member?.peerUrls.first ?? "PEER-URL"
    var flags = ["--member", name, "--initial-cluster", "\(name)=\(url)", "--dry-run"]
    if installation?.dataDirectory == nil { flags += ["--data-dir", "DIR"] }
    let command: SuggestedCommand = "etch snapshot restore survivor.db \(arguments: flags)"
    return "To continue with \(name) alone, run `\(command.text)` there as root, and follow the steps that it prints"
  }

  /// Assigns an endpoint that no member advertises to the absent member on the same host, if that is unambiguous.
  mutating func matchAbsentInitialMembers() {
    func host(_ url: String) -> Substring {
      let address = ClusterIdentity.address(url)
      return address[..<(address.lastIndex(of: ":") ?? address.endIndex)]
    }
    let unmatched = probes.indices.filter { probes[$0].member == nil && probes[$0].header?.clusterID != clusterID }
    for (name, indices) in Dictionary(grouping: unmatched, by: { host(probes[$0].endpoint) }) {
      let candidates = members.filter { $0.isAbsentInitialMember && $0.peerUrls.map(host).contains(name) }
      if let index = indices.only { probes[index].member = candidates.only }
    }
  }
}
