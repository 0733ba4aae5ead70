import EtcdAPI
import Keyspace

// Rules on the members that answer, and on whether they make one working cluster.
extension Rules {
  static func access(_ seen: Observation) -> [Finding] {
    let refusing = seen.probes(.refusing)
    if let first = refusing.first, let error = first.failure ?? first.readFailure {
      let names = list(refusing.map(\.name))
      return [
        Finding(
          .notPermitted, .unknown, of: refusing.count == 1 ? names : nil,
          "\(names) \(refusing.count == 1 ? "is up, but refuses" : "are up, but refuse") to be checked: \(error.reason)",
          remedy: error.remedy)
      ]
    }
    guard seen.members.isEmpty, let learner = seen.reached.first(where: \.isLearner) else { return [] }
    return [
      Finding(
        .onlyLearner, .unknown, of: learner.name, "\(learner.name) is a learner, which doesn't name the other members",
        remedy: "give a voting member with --endpoints")
    ]
  }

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
        remedy: "stop it and keep its folder: only it has what clients wrote there. Then start it with a new folder "
          + "and the settings that `member add` prints",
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

  static func quorum(_ seen: Observation) -> [Finding] {
    if let quorum = seen.labQuorum, !quorum.isReached {
      let text = "there is no quorum, so nothing can be written: \(quorum)"
      return [Finding(.noQuorum, .unhealthy, text, remedy: "see `lab status`")]
    }
    let waiting = seen.probes(.leaderless, .stalled)
    guard seen.serving.isEmpty, !waiting.isEmpty else { return [] }
    let text =
      waiting.contains(where: \.lacksLeader)
      ? "there is no leader, so nothing can be written" : "no member can serve a read, so nothing can be written"
    guard let voters = seen.voters, voters.areTooFew else {
      let isOnlyView = seen.voters.map { $0.count > waiting.count } ?? true
      let mayOthersWork = seen.doubtsSilence && seen.voters.map { $0.unknown >= $0.quorum } ?? true
      return [
        Finding(
          .noLeader, mayOthersWork ? .unknown : .unhealthy,
          isOnlyView ? text + " through \(list(waiting.map(\.name)))" : text,
          remedy: "see whether the members run, and reach each other at their peer URLs; see `help incidents`",
          run: seen.healing)
      ]
    }
    return [
      Finding(
        .noQuorum, .unhealthy, text, .init(Double(voters.up), limit: Double(voters.quorum), "members"),
        remedy: "start \(voters.quorum - voters.up) more: \(voters.shortage). If they are gone for good, save what is "
          + "left before any restart, and follow `help incidents`",
        run: ["snapshot save survivor.db"])
    ]
  }

  static func members(_ seen: Observation) -> [Finding] {
    let isSilent = !seen.probes.contains { seen.condition(of: $0).isAnswering }
    let hasQuorum = !seen.serving.isEmpty
    return seen.probes.flatMap { probe -> [Finding] in
      let stranger = probe.header.map {
        $0.clusterID == seen.clusterID ? seen.name(of: $0.memberID) : "another cluster"
      }
      let reason = stranger.map { "its address leads to \($0)" } ?? probe.failure?.reason ?? ""
      let peerURLs = list(probe.member?.peerUrls ?? [])
      switch seen.condition(of: probe) {
      case .down where isSilent:
        let text = "\(probe.place) does not answer: \(reason)"
        let severity: Finding.Severity = seen.doubtsSilence ? .unknown : .unhealthy
        return [Finding(.noAnswer, severity, of: probe.name, text, remedy: probe.failure?.remedy)]
      case .down: return [down(probe, because: reason, seen)]
      case .unknown:
        return [
          Finding(
            .memberUnknown, .unknown, of: probe.name,
            "\(probe.place) may be down, or only not reachable from here: \(reason)",
            remedy: "give an address for it with --endpoints"
              + (seen.isConnected(probe.member) == nil ? ", or any member's metrics with --metrics-urls" : ""))
        ]
      case .unstarted:
        return [
          Finding(
            .memberUnstarted, .degraded, of: probe.name, "\(probe.name) was added for \(peerURLs), but has not started",
            remedy: "start it; the cluster already counts it as a member"
              + (hasQuorum ? ". If it was added by mistake, remove it" : ""),
            run: hasQuorum ? ["member remove \(probe.name)"] : [])
        ]
      case .leaderless where hasQuorum:
        return [
          Finding(
            .memberCutOff, .degraded, of: probe.name,
            "\(probe.name) is cut off from its peers: it has no leader, while \(list(seen.serving.map(\.name))) have one",
            remedy: "check the network and the peer certificates between \(peerURLs) and the others", run: seen.healing)
        ]
      case .stalled where hasQuorum:
        return [
          Finding(
            .memberStalled, .degraded, of: probe.name,
            "\(probe.name) has a leader, but can't serve reads: it can't send to its peers, or is overloaded",
            remedy: "check the network from \(peerURLs) to the others, and its disk", run: seen.healing)
        ]
      case .foreign, .unreachable, .refusing: return []
      case .serving, .leaderless, .stalled:
        let errors = probe.status?.errors.filter { $0 != EtcdError.noLeader.message && AlarmMember(text: $0) == nil }
        return (errors ?? []).map {
          Finding(.memberError, .degraded, of: probe.name, "\(probe.name) reports: \($0)", remedy: "see its log")
        }
      }
    }
  }

  private static func down(_ probe: Probe, because reason: String, _ seen: Observation) -> Finding {
    if probe.member == nil, !seen.members.isEmpty {
      // A member that was removed must not be started again.
      let isComplete = seen.members.map(seen.condition(of:)).allSatisfy { $0.isAnswering || $0 == .unreachable }
      return Finding(
        .staleEndpoint, isComplete ? .note : .degraded, of: probe.name,
        "\(probe.endpoint) does not answer, and is no member's address",
        remedy: "if its member was removed, leave it out of the endpoints")
    }
    let text = "\(probe.place) does not answer: \(reason)"
    if seen.isLab {
      return Finding(.memberDown, .degraded, of: probe.name, text, run: [probe.failure?.remedy].compactMap(\.self))
    }
    if probe.failure?.isFrozenServer == true {
      let remedy = "it may be frozen, overloaded, or waiting for its peers after a start: see its log"
      return Finding(.memberDown, .degraded, of: probe.name, text, remedy: remedy)
    }
    if seen.isConnected(probe.member) == true {
      return Finding(
        .memberDown, .degraded, of: probe.name, text + "; its peers are connected to it",
        remedy: "it runs, so check this address, and the way there")
    }
    let isOutOfSight = !probe.isGiven && !seen.areAddressesUsable
    let isRefused = isOutOfSight || reason.hasPrefix("connection refused") || probe.failure == nil
    return Finding(
      .memberDown, .degraded, of: probe.name,
      isOutOfSight ? "\(probe.name) is not connected to the cluster, and not reachable from here" : text,
      remedy: isRefused ? "start it; if it is lost for good, replace it: see `help incidents`" : probe.failure?.remedy)
  }

  static func lag(_ seen: Observation) -> [Finding] {
    seen.reached.compactMap { probe in
      // Statuses are not taken at one moment. A quick read proves that the member keeps up.
      guard let lag = seen.lag(of: probe), lag > Limits.lag, probe.lastRead?.took ?? .seconds(1) >= .seconds(1),
        !probe.lacksLeader
      else { return nil }
      return Finding(
        .memberBehind, .degraded, of: probe.name, "\(probe.name) is \(lag) entries behind",
        .init(Double(lag), limit: Double(Limits.lag), "entries"),
        remedy: "see its disk and its network; it may be restoring a snapshot")
    }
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
        remedy: "stop it and keep its folder, which may have what the others lack. Then start it with a new folder and "
          + "the settings that `member add` prints",
        run: probe.id == others[0].id ? probe.member.map(seen.replacement(of:)) ?? [] : [])
    }
  }

  static func membership(_ seen: Observation, _: Study) -> [Finding] {
    guard let voters = seen.voters else { return [] }
    let isEven = voters.count.isMultiple(of: 2)
    let learners = seen.members.filter { $0.isLearner && [.serving, .unreachable].contains(seen.condition(of: $0)) }
    let ready = learners.filter { learner in
      seen.reached.first { $0.id == learner.id }.flatMap(seen.lag(of:)) ?? 0 <= Limits.lag
    }
    var findings = ready.enumerated().map { index, learner in
      let text = "\(learner.title) is still a learner: it has no vote, and is no help when a member fails"
      return isEven && index == 0
        ? Finding(.idleLearner, .warning, of: learner.title, text, run: ["member promote \(seen.word(for: learner))"])
        : Finding(
          .idleLearner, .note, of: learner.title, text,
          remedy: "promote it in place of a voter, or together with another one; remove it if nobody needs it")
    }
    if isEven, ready.isEmpty, !seen.members.contains(where: \.name.isEmpty) {
      findings.append(
        Finding(
          .evenVoters, .warning, "\(voters.count) voters bear no more failures than \(voters.count - 1) would",
          remedy: "add a member: see `help clusters`"))
    }
    return findings
  }

  static func versions(_ seen: Observation, _: Study) -> [Finding] {
    func numbers(_ version: String) -> [Int] { version.split { !$0.isNumber }.prefix(3).compactMap { Int($0) } }
    let known = seen.reached.filter { numbers($0.version ?? "").count == 3 }
    let groups = Dictionary(grouping: known, by: \.version!).sorted {
      numbers($0.key).lexicographicallyPrecedes(numbers($1.key))
    }
    return groups.flatMap { version, probes in
      let (names, member) = (list(probes.map(\.name)), probes.count == 1 ? probes[0].name : nil)
      let runs = "\(names) \(probes.count == 1 ? "runs" : "run") \(version)"
      // The oldest releases that etcd recommends for production.
      let sound = numbers(version).starts(with: [3, 5]) ? [3, 5, 6] : [3, 4, 22]
      var findings: [Finding] = []
      if numbers(version).lexicographicallyPrecedes(sound) {
        findings.append(
          Finding(
            .faultyRelease, .warning, of: member,
            "\(runs), in which a crash can lose writes or leave members with different data",
            remedy: "upgrade to \(sound.map(String.init).joined(separator: ".")) or later, one member after another"))
      }
      if let newest = groups.last?.key, newest != version {
        findings.append(
          Finding(
            .mixedVersions, .warning, of: member, "\(runs), beside \(newest)",
            remedy: "finish the upgrade, one member after another"))
      }
      return findings
    }
  }
}

extension Observation {
  var servingLeaders: [Probe] { reached.filter { $0.isLeader == true && $0.lastRead != nil } }

  /// The lines that make room for a member with a new folder; none if the cluster would lose its quorum.
  fileprivate func replacement(of member: Member) -> [String] {
    let others = members.filter { $0.id != member.id }
    guard canSpare(member), others.allSatisfy({ [.serving, .unreachable].contains(condition(of: $0)) }) else {
      return []
    }
    let (name, urls) = (member.title, member.peerUrls.joined(separator: ","))
    // Other members have chosen these words. An IPv6 address has brackets.
    guard name.isPlainWord, urls.filter({ $0 != "[" && $0 != "]" }).isPlainWord else { return [] }
    return ["member remove \(memberText(member.id))", "member add \(name) --peer-urls \(urls)"]
  }
}

extension Probe {
  fileprivate var readFailure: EtcdError? { if case .failure(let error)? = read { error } else { nil } }
}
