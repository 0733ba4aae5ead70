import EtcdAPI

// Rules about whether the members have the same data.
extension Rules {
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

  /// Reports that the members' data differ. A member is blamed only if a majority of all voters disagrees with it.
  static func differingData(_ observation: Observation) -> [Finding] {
    guard let mismatch = DataMismatch(observation) else { return [] }
    let evidence = mismatch.evidence
    guard let minority = mismatch.minority else {
      return [
        Finding(
          .dataDiffers, .unhealthy, "the members have different data, and no copy is shared by a majority: \(evidence)",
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
        .dataDiffers, .unhealthy, of: probe,
        "the data on \(probe.name) differs from that on the majority of members: \(evidence)",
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
