import EtcdAPI
import Keyspace

// Rules on whether the members are one cluster, with the same data.
extension Rules {
  static func identity(_ seen: Observation) -> [Finding] {
    var findings = seen.probes(.foreign).map { probe in
      let ids = "its cluster ID is \(memberText(probe.header?.clusterID ?? 0)), not \(memberText(seen.clusterID))"
      guard let member = probe.member, seen.isConnected(member) != true else {
        return Finding(
          .foreignCluster, .unhealthy, of: probe.name, "\(probe.endpoint) belongs to another cluster: \(ids)",
          remedy: "leave it out of the endpoints: clients that use both write to one or the other")
      }
      return Finding(
        .foreignCluster, .unhealthy, of: probe.name, "\(probe.place) belongs to another cluster: \(ids)",
        remedy: "stop it and keep its folder: only it has what clients wrote there. Then replace it",
        run: seen.isConnected(member) == false ? seen.replacement(of: member) : [])
    }
    let leaders = seen.servingLeaders
    if leaders.count > 1 {
      findings.append(
        Finding(
          .twoLeaders, .unhealthy, "\(list(leaders.map(\.place))) each lead and serve reads: the cluster has split",
          remedy: "keep clients away from all but one side, and save a snapshot of each; see `help incidents`"))
    }
    return findings
  }

  static func corruption(_ seen: Observation) -> [Finding] {
    guard seen.isRaised(.corrupt) else { return [] }
    let hashes = seen.study?.hashes?.byMember ?? [:]
    if Set(hashes.values).count == 1, seen.members.allSatisfy({ hashes[$0.id] != nil || $0.isLearner }),
      differingData(seen).isEmpty
    {
      return [
        Finding(
          .corruptAlarm, .unhealthy, "the alarm CORRUPT is still raised, although the hashes of all voters agree now",
          remedy: "if the member that differed has been replaced, allow requests again", run: ["alarm disarm"])
      ]
    }
    let names = list(seen.suspects.map(\.title))
    let text = "the members' data have differed (alarm CORRUPT\(names.isEmpty ? "" : " for \(names)"))"
    var finding = Finding(.corruptAlarm, .unhealthy, of: seen.suspects.count == 1 ? names : nil, text)
    if differingData(seen).isEmpty {
      finding.remedy = Remedy.differingData(at: seen.reached.compactMap(\.revision).min())
      finding.commands = seen.furtherLook
    }
    return [finding]
  }

  static func differingData(_ seen: Observation) -> [Finding] {
    let readers = seen.reached.filter { $0.lastRead?.revision != nil }
    let behind = readers.filter { $0.revision! < $0.revisionSeenBefore }
    if !behind.isEmpty, seen.servingLeaders.count < 2 {
      let revisions = list(readers.map { "\($0.name) \($0.revision!)" })
      let sides = Dictionary(grouping: readers) { min($0.revision!, $0.revisionSeenBefore) }
      return differing(Array(sides.values), "the revisions after the same writes are \(revisions)", seen)
    }
    guard let hashes = seen.study?.hashes, Set(hashes.byMember.values).count > 1 else { return [] }
    let hashed = seen.reached.filter { hashes.byMember[$0.id!] != nil }
    let values = list(hashed.map { "\($0.name) \(hashes.byMember[$0.id!]!)" })
    let sides = Dictionary(grouping: hashed) { hashes.byMember[$0.id!] }
    return differing(Array(sides.values), "the hashes at revision \(hashes.revision) are \(values)", seen)
  }

  /// Only a majority of all voters shows who is wrong.
  private static func differing(_ sides: [[Probe]], _ evidence: String, _ seen: Observation) -> [Finding] {
    guard let majority = sides.first(where: { $0.count >= seen.voters?.quorum ?? .max }) else {
      return [
        Finding(
          .dataDiffers, .unhealthy, "the members' data differ, and no majority agrees: \(evidence)",
          remedy: "save a snapshot of each member, and restore the cluster from the right one: see `help incidents`")
      ]
    }
    let others = seen.reached.filter { probe in
      sides.joined().contains { $0.id == probe.id } && !majority.contains { $0.id == probe.id }
    }
    return others.map { probe in
      Finding(
        .dataDiffers, .unhealthy, of: probe.name, "\(probe.name) has other data than the majority: \(evidence)",
        remedy: "replace it, and keep its folder, which may have what the others lack",
        run: probe.id == others[0].id ? probe.member.map(seen.replacement(of:)) ?? [] : [])
    }
  }
}

extension Observation {
  var servingLeaders: [Probe] { reached.filter { $0.isLeader == true && $0.lastRead != nil } }
}
