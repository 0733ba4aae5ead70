import EtcdAPI

// Rules on the links between members.
extension Rules {
  static func brokenLinks(_ seen: Observation) -> [Finding] {
    var (findings, links) = ([Finding](), seen.closedLinks)
    // A member with several broken links is more likely to be the cause than its peers.
    while let member = seen.members.max(by: { one, other in
      links.count { $0.contains(one.id) } < links.count { $0.contains(other.id) }
    }), !links.isEmpty {
      let peers = seen.members.filter { $0.id != member.id && links.contains([$0.id, member.id]) }
      links.removeAll { $0.contains(member.id) }
      let urls = list(((peers.count == 1 ? peers : []) + [member]).flatMap(\.peerUrls))
      findings.append(
        Finding(
          .linkDown, .degraded, of: member.title,
          "\(member.title) and \(list(peers.map(\.title))) can't connect to each other, at least in one direction",
          remedy: "check firewalls and peer certificates, and that \(urls) can be reached from the other side"))
    }
    let deaf = seen.deafFollowers
    let hidden = seen.probes(.unreachable).map(\.name)
    if deaf.count > 1 {
      findings.append(
        Finding(
          .linkDown, .degraded,
          "nothing passes between \(list(deaf.map(\.name))), although they count as connected; they need that link to "
            + "elect a leader",
          remedy: "check firewalls and routes between \(list(deaf.flatMap { $0.member?.peerUrls ?? [] }))"))
    } else if let probe = deaf.first, !hidden.isEmpty {
      findings.append(
        Finding(
          .memberStalled, .degraded,
          "\(probe.name) hears nothing from one of \(list(hidden)), although they count as connected",
          remedy:
            "the cause is unknown: that member may be frozen, or the link may drop packets. Give their addresses with "
            + "--endpoints"))
    }
    return findings
  }

  /// A firewall may keep this client from all peer ports, but hardly from one.
  static func peerPorts(_ seen: Observation) -> [Finding] {
    let ports = seen.ports.filter { $0.use == .peer }
    guard ports.count(where: \.isOpen) * 2 > ports.count else { return [] }
    return ports.compactMap { port in
      guard case .refused = port.state, let member = seen.members.first(where: { $0.title == port.member }),
        seen.condition(of: member).isAnswering || seen.works(member),
        seen.probe(of: member).flatMap({ seen.study?.hasRestarted($0) }) != true
      else { return nil }
      return Finding(
        .peerPortClosed, .degraded, of: port.member,
        "\(port.member) runs, but nothing listens at its peer URL \(port.url), so its peers can't connect to it anew",
        remedy: "correct the URL with `member update`, or start it with --listen-peer-urls for this one")
    }
  }

  /// The member sends, and the leader receives nothing of it.
  static func oneWayLinks(_ seen: Observation, _ study: SamplingWindow) -> [Finding] {
    guard let leader = seen.leader, let leaderID = leader.id else { return [] }
    return seen.probes(.stalled).filter(seen.isUnheardByLeader).compactMap { probe in
      guard let growth = study.growth(of: probe),
        growth.sum(.bytesToPeers, of: leaderID) > max(500, growth.sum(.bytesFromPeers, of: leaderID) / 3)
          || growth.times(.fsync) != nil
      else { return nil }
      return Finding(
        .oneWayLink, .degraded, of: probe.name,
        "\(probe.name) sends to the leader \(leader.name), but nothing of it has arrived in \(span(study.seconds))",
        .init(0, limit: 1, "bytes"),
        remedy: "check firewalls, routes and the MTU from \(list(probe.member?.peerUrls ?? [])) to "
          + list(leader.member?.peerUrls ?? []))
    }
  }

  /// A read waits for a round trip from the leader to a quorum, and at a follower also for one to the leader. A busy member
  /// on the way makes it wait too, but unevenly.
  static func slowLinks(_ seen: Observation, _ causes: [Finding]) -> [Finding] {
    guard let study = seen.study, !study.isClientBusy, study.leaders.count <= 1,
      seen.leader.map(causes.explainWaiting) != true
    else {
      return []
    }
    func distance(_ probe: Probe) -> Double? { seen.waits(at: probe)?.distance }
    func isSteady(_ probe: Probe) -> Bool { seen.waits(at: probe)?.write.areSteady ?? false }
    func finding(_ name: String, _ peers: String, _ seconds: Double, run commands: [String] = []) -> Finding {
      Finding(
        .slowLink, .degraded, of: name,
        "the link between \(name) and \(peers) is slow: a round trip takes \(milliseconds(seconds)); "
          + "the limit is \(milliseconds(Limits.roundTrip))",
        .init(seconds * 1000, limit: Limits.roundTrip * 1000, "ms"),
        remedy: "check the network between them"
          + (commands.isEmpty ? "" : ". It is the leader, so let another member lead"),
        run: commands.isEmpty ? seen.healing : commands)
    }
    let base = seen.leader.flatMap(distance) ?? seen.serving.compactMap(distance).min() ?? 0
    if let leader = seen.leader, base > Limits.roundTrip {
      guard isSteady(leader), !seen.reached.contains(where: causes.explainWaiting) else { return [] }
      let others = seen.workingVoters.filter { $0.id != leader.id }
      // Another leader gains nothing if it needs this one for its quorum.
      let isNeeded = others.count < seen.voters?.quorum ?? 0
      let handover = isNeeded ? [] : seen.handover(to: seen.serving.filter { $0.id != leader.id })
      return [finding(leader.name, list(others.map(\.title)), base, run: handover)]
    }
    let measured = seen.serving.filter(isSteady).compactMap { probe -> Finding? in
      guard let seconds = distance(probe) else { return nil }
      if let leader = seen.leader {
        return seconds - base > Limits.roundTrip ? finding(probe.name, leader.name, seconds - base) : nil
      }
      guard seconds > 2 * Limits.roundTrip, let leader = probe.status?.leader else { return nil }
      return finding(probe.name, "the leader \(seen.name(of: leader)), or between that and its followers,", seconds)
    }
    // etcd times its links only twice a minute, so these figures cover all the time since its start.
    let reported = seen.probes(.unreachable).compactMap { probe -> Finding? in
      guard let member = probe.member, let witness = seen.leader ?? seen.serving.first,
        let times = witness.metrics?.times(.roundTrip, where: { $0["To"] == memberText(member.id) }),
        times.count >= 6, times.areMostly(above: Limits.roundTrip)
      else { return nil }
      return finding(probe.name, witness.name, times.mean)
    }
    return measured + reported
  }
}

extension Observation {
  /// True if the leader has received nothing but the heartbeats of the link. A follower answers the leader's own ten times
  /// a second.
  func isUnheardByLeader(_ probe: Probe) -> Bool {
    guard let study, study.leaders.count <= 1, let leader, let member = probe.member, member.id != leader.id,
      let growth = study.growth(of: leader), growth.seconds > 2, growth[.bytesFromPeers] != nil
    else { return false }
    return growth.sum(.bytesFromPeers, of: member.id) < growth.sum(.bytesToPeers, of: member.id) / 20
      && growth.sum(.bytesFromPeers, of: member.id) < 30 * growth.seconds
  }
}
