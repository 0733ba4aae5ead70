import EtcdAPI
import Keyspace

// Rules about whether the members form one cluster and have the same data.
extension Rules {
  static func foreignClusters(_ observation: Observation) -> [Finding] {
    observation.probes(.foreign).compactMap { probe in
      guard let id = probe.header?.clusterID else { return nil }
      let problem =
        "belongs to another cluster: its cluster ID is \(memberText(id)), not \(memberText(observation.clusterID))"
      guard let member = probe.member, observation.isConnected(member) != true else {
        return Finding(
          .foreignCluster, .unhealthy, of: probe.name, "\(probe.endpoint) \(problem)",
          remedy:
            "remove this address from your clients' endpoints; otherwise their writes are split between two clusters")
      }
      var finding = Finding(
        .foreignCluster, .unhealthy, of: probe.name, "\(probe.nameAndEndpoint) \(problem)",
        remedy: """
          stop \(probe.name) and back up its data directory, which has the only copy of anything that clients wrote to \
          it. Then replace the member
          """)
      if observation.isConnected(member) == false { finding.commands = observation.replacementCommands(for: member) }
      return finding
    }
  }

  static func splitBrain(_ observation: Observation) -> [Finding] {
    let leaders = observation.servingLeaders.map(\.nameAndEndpoint)
    guard leaders.count > 1 else { return [] }
    return [
      Finding(
        .twoLeaders, .unhealthy, "\(list(leaders)) each lead and serve reads: the cluster has split",
        plainly: "the cluster has split: \(proseList(leaders)) are each acting as the leader and serving reads",
        remedy:
          "direct all clients to just one of the leaders, and save a snapshot from each leader; see `help incidents`")
    ]
  }

  static func corruption(_ observation: Observation) -> [Finding] {
    guard observation.isRaised(.corrupt) else { return [] }
    let isMismatchReported = !differingData(observation).isEmpty
    if observation.doAllVoterHashesMatch, !isMismatchReported {
      return [
        Finding(
          .corruptAlarm, .unhealthy,
          "the CORRUPT alarm is still raised, although all voting members now have the same data hash",
          remedy: "if the corrupt member has been replaced, disarm the alarm to allow requests again",
          run: ["alarm disarm"])
      ]
    }
    let names = observation.corruptMembers.map(\.title)
    var alarm = "alarm CORRUPT"
    if !names.isEmpty { alarm += " for \(proseList(names))" }
    var finding = Finding(
      .corruptAlarm, .unhealthy, of: names.only, "etcd detected inconsistent data between members (\(alarm))")
    if !isMismatchReported {
      finding.remedy = Remedy.differingData(at: observation.reached.compactMap(\.revision).min())
      finding.commands = observation.healthCommands
    }
    return [finding]
  }

  /// A value that is equal on all members that have the same data.
  private struct Fingerprint {
    var probe: Probe
    var value: Int64
  }

  static func differingData(_ observation: Observation) -> [Finding] {
    let revisions = observation.reached.compactMap { probe in
      probe.successfulRead?.revision.map { Fingerprint(probe: probe, value: $0) }
    }
    if revisions.contains(where: { $0.value < $0.probe.revisionSeenBefore }), observation.servingLeaders.count < 2 {
      // Members that are ahead only because of later writes still agree with each other.
      let capped = revisions.map { Fingerprint(probe: $0.probe, value: min($0.value, $0.probe.revisionSeenBefore)) }
      return mismatches(capped, evidence: "the revisions after the same writes are \(text(of: revisions))", observation)
    }
    guard let hashes = observation.window?.hashes, Set(hashes.byMember.values).count > 1 else { return [] }
    let fingerprints = observation.reached.compactMap { probe -> Fingerprint? in
      guard let id = probe.id, let hash = hashes.byMember[id] else { return nil }
      return Fingerprint(probe: probe, value: Int64(hash))
    }
    let evidence = "the hashes at revision \(hashes.revision) are \(text(of: fingerprints))"
    return mismatches(fingerprints, evidence: evidence, observation)
  }

  private static func text(of fingerprints: [Fingerprint]) -> String {
    list(fingerprints.map { "\($0.probe.name) \($0.value)" })
  }

  /// A member is blamed only if a majority of all voters disagrees with it.
  private static func mismatches(_ fingerprints: [Fingerprint], evidence: String, _ observation: Observation)
    -> [Finding]
  {
    let groups = Dictionary(grouping: fingerprints, by: \.value)
    guard let quorum = observation.voters?.quorum,
      let majorityValue = groups.first(where: { $0.value.count >= quorum })?.key
    else {
      return [
        Finding(
          .dataDiffers, .unhealthy, "the members' data differ, and no majority agrees: \(evidence)",
          remedy: """
            save a snapshot of each member, and restore the cluster from the snapshot that has the correct data; see \
            `help incidents`
            """)
      ]
    }
    let minority = fingerprints.filter { $0.value != majorityValue }.map(\.probe)
    return minority.enumerated().map { index, probe in
      var finding = Finding(
        .dataDiffers, .unhealthy, of: probe.name, "\(probe.name) has other data than the majority: \(evidence)",
        plainly: "the data on \(probe.name) differs from that on the majority of members: \(evidence)",
        remedy: """
          replace \(probe.name), but keep a copy of its data directory, which may contain writes that the other \
          members are missing
          """)
      // Members must be replaced one at a time.
      if index == 0, let member = probe.member { finding.commands = observation.replacementCommands(for: member) }
      return finding
    }
  }
}

extension Observation {
  fileprivate var doAllVoterHashesMatch: Bool {
    guard let hashes = window?.hashes?.byMember else { return false }
    return Set(hashes.values).count == 1 && members.allSatisfy { hashes[$0.id] != nil || $0.isLearner }
  }
}
