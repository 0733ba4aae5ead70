import EtcdAPI

// The commands that findings suggest. People will run them in production, so each is offered only when it is safe.
extension Observation {
  /// The argument that identifies a member: its name if that is unique and needs no quoting, and otherwise its ID.
  package func commandArgument(for member: Member) -> String {
    let isUnique = members.count { $0.name == member.name } == 1
    if isUnique, member.name.needsNoQuoting { return member.name }
    return memberText(member.id)
  }

  /// The command that removes the faults injected into an embedded cluster; empty for a real cluster.
  var labHealCommands: [SuggestedCommand] { isLab ? ["lab heal"] : [] }

  /// Suggests the more thorough `health`; empty if a sampling window shows that `health` is already running.
  var healthCommands: [SuggestedCommand] { window == nil ? ["health"] : [] }

  /// The command that defragments the cluster; empty unless every member is serving, none is sending a backup, and each
  /// can safely be taken down. A cluster that needs every voter is exempt from the last condition.
  var defragmentationCommands: [SuggestedCommand] {
    guard members.allSatisfy({ condition(of: $0) == .serving }), probesSendingBackups.isEmpty else { return [] }
    guard needsEveryVoter || members.allSatisfy({ objection(toStopping: $0) == nil }) else { return [] }
    return ["defrag --rolling"]
  }

  /// The command that replaces a member; empty unless the others are healthy, connected, and enough for quorum.
  func replacementCommands(for member: Member) -> [SuggestedCommand] {
    let others = members.filter { $0.id != member.id }
    guard keepsQuorum(afterRemoving: member), others.allSatisfy(works),
      brokenLinks.allSatisfy({ $0.contains(member.id) })
    else { return [] }
    return ["member replace \(commandArgument(for: member))"]
  }

  /// Transfers leadership to the candidate with the lowest latency; empty if no candidate can reach all other voters.
  func leadershipTransferCommands(to candidates: [Probe]) -> [SuggestedCommand] {
    func latency(_ probe: Probe) -> Double { peerLatency(at: probe) ?? .infinity }
    let withBrokenLinks = Set<UInt64?>(brokenLinks.joined().map(Optional.some))
    let connected = candidates.filter { !withBrokenLinks.contains($0.id) }
    guard let member = connected.min(by: { latency($0) < latency($1) })?.member else { return [] }
    return ["move-leader \(commandArgument(for: member))"]
  }

  /// Directs a finding's commands to healthy endpoints, if those differ from the given ones.
  func addingEndpoints(to finding: Finding, among findings: [Finding]) -> Finding {
    // Skip embedded clusters, prompts (which fail over by themselves), and findings with only system shell commands.
    guard !isLab, !isAtPrompt, finding.commands.contains(where: { !$0.needsSystemShell }) else { return finding }
    let suggestsHealthCheck = finding.commands == healthCommands || finding.code == .longWaits
    if suggestsHealthCheck { return finding }  // `health` has to check the unhealthy endpoints too.
    let endpoints = endpointsForRemedies(findings)
    guard endpoints != probes.filter(\.isGiven).map(\.endpoint) else { return finding }
    // Advertised URLs come from the servers, so don't suggest unusual ones. Brackets are normal in IPv6 addresses.
    let argument = endpoints.joined(separator: ",")
    guard argument.filter({ $0 != "[" && $0 != "]" }).needsNoQuoting else { return finding }
    var finding = finding
    for index in finding.commands.indices { finding.commands[index].endpoints = endpoints }
    return finding
  }

  private func endpointsForRemedies(_ findings: [Finding]) -> [String] {
    let untrusted = findings.filter { $0.code.has(.untrustedData) }
    let healthy = probes(.serving).filter { probe in
      isFromExpectedMember(probe) && !probe.isLearner && !untrusted.contains { $0.concerns(probe) }
    }
    if !healthy.isEmpty { return healthy.preferring(\.isGiven).map(\.endpoint) }
    // Without quorum, the member with the highest Raft index has the most complete data.
    let survivors = reached.filter { !$0.isLearner }
    guard let best = survivors.max(of: { $0.status?.raftIndex ?? 0 }) else { return [] }
    return [best.endpoint]
  }
}

extension Finding {
  /// Extends the remedy for a slow leader, if one of the candidates can take over.
  mutating func suggestLeadershipTransfer(from leader: Probe, to candidates: [Probe], _ observation: Observation) {
    let transfer = observation.leadershipTransferCommands(to: candidates)
    if transfer.isEmpty { return }
    commands = transfer
    remedy?.append(". As the leader, \(leader.name) delays every write, so transfer leadership to another member")
  }
}
