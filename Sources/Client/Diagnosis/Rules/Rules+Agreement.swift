import EtcdAPI
import Keyspace

// Rules about whether the members form one cluster and have the same data.
extension Rules {
  static let remedyForSeparateClusters = """
    etcd ignores --initial-cluster once it has data. Save a snapshot of each cluster, and direct all clients to one. \
    Check its peer URLs with `member list`, correct them with `member update`, and add the other machines with \
    `member add NAME URL --wait`
    """

  static func foreignClusters(_ observation: Observation) -> [Finding] {
    observation.probes(.foreign).compactMap { probe in
      guard let id = probe.header?.clusterID else { return nil }
      let problem =
        "belongs to another cluster: its cluster ID is \(memberText(id)), not \(memberText(observation.clusterID))"
      guard let member = probe.member, observation.isHeardByPeers(member) != true else {
        return Finding(
          .foreignCluster, .unhealthy, of: probe, "\(probe.endpoint) \(problem)",
          remedy:
            "remove this address from your clients' endpoints; otherwise their writes are split between two clusters")
      }
      var finding = Finding(
        .foreignCluster, .unhealthy, of: probe, "\(probe.nameAndEndpoint) \(problem)",
        remedy: """
          stop \(probe.name) and back up its data directory, which has the only copy of anything that clients wrote to \
          it. Then replace the member
          """)
      // A member that has started without its data keeps its peer port.
      if observation.ports.contains(where: { $0.use == .peer && $0.member == member.title && $0.isRefused }) {
        finding.remedy = """
          \(probe.name) is not running, and another server has its client address. Stop or move that server, and start \
          \(probe.name) with its existing data directory
          """
        return finding
      }
      if observation.serving.isEmpty {
        finding.remedy = """
          the original cluster has no quorum, so it can't replace \(probe.name). Stop nothing until you have saved a \
          snapshot of each side, and found which has the right data; see `help recovery`
          """
      } else if observation.isHeardByPeers(member) == false {
        finding.commands = observation.replacementCommands(for: member)
      }
      return finding
    }
  }

  static func splitBrain(_ observation: Observation) -> [Finding] {
    let clusters = observation.separateClusters
    let leaders = clusters.map(\.nameAndEndpoint)
    guard clusters.count > 1 else { return [] }
    guard observation.servingLeaders.count > 1 else {
      let text = "\(proseList(leaders)) belong to separate clusters, although they have the same cluster ID"
      return [Finding(.twoLeaders, .unhealthy, text, remedy: remedyForSeparateClusters)]
    }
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
      finding.remedy = SharedAdvice.differingData(at: observation.reached.compactMap(\.revision).min())
      finding.commands = observation.healthCommands
    }
    return [finding]
  }

  /// A member is blamed only if a majority of all voters disagrees with it.
  static func differingData(_ observation: Observation) -> [Finding] {
    guard let mismatch = DataMismatch(observation) else { return [] }
    let evidence = mismatch.evidence
    guard let minority = mismatch.minority else {
      return [
        Finding(
          .dataDiffers, .unhealthy, "the members' data differ, and no majority agrees: \(evidence)",
          plainly: "the members have different data, and no copy is shared by a majority: \(evidence)",
          remedy: """
            save a snapshot of each member, and restore the cluster from the snapshot that has the correct data; see \
            `help incidents`
            """)
      ]
    }
    // The leader has to be replaced first, because new members copy its data.
    let leaderFirst = minority.filter { $0.isLeader == true } + minority.filter { $0.isLeader != true }
    return leaderFirst.enumerated().map { index, probe in
      var finding = Finding(
        .dataDiffers, .unhealthy, of: probe, "\(probe.name) has other data than the majority: \(evidence)",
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
