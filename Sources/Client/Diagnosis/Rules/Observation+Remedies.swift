import EtcdAPI

// The lines of remedies. Someone will paste them on production.
extension Observation {
  var isLab: Bool { labQuorum != nil }

  /// A member as a word in a command.
  package func word(for member: Member) -> String {
    member.name.isPlainWord && members.count { $0.name == member.name } == 1 ? member.name : memberText(member.id)
  }

  /// The line that repairs the fault lab; none for a real cluster.
  var healing: [String] { isLab ? ["lab heal"] : [] }

  /// The line that gives a member a new folder; none unless all others work, and can do without it.
  func replacement(of member: Member) -> [String] {
    let others = members.filter { $0.id != member.id }
    guard canSpare(member), others.allSatisfy({ works($0) }),
      brokenLinks.allSatisfy({ $0.contains(member.id) })
    else { return [] }
    return ["member replace \(word(for: member))"]
  }

  /// The line that makes the best connected of these the leader; none if there is no candidate that reaches all others.
  func handover(to candidates: [Probe]) -> [String] {
    let linked = candidates.filter { probe in !brokenLinks.contains { $0.contains(probe.id ?? 0) } }
    let best = linked.min { waits(at: $0)?.distance ?? .infinity < waits(at: $1)?.distance ?? .infinity }
    return best?.member.map { ["move-leader \(word(for: $0))"] } ?? []
  }

  /// Adds working endpoints to the lines of a finding, unless the given ones will do. A prompt finds a member by itself.
  func addressing(_ finding: Finding, among findings: [Finding]) -> Finding {
    guard !isLab, !isAtPrompt, !finding.commands.isEmpty, finding.commands != ["health"] else { return finding }
    let wrong = findings.filter { [.dataDiffers, .foreignCluster].contains($0.code) }.map(\.member)
    let sound = probes.filter {
      isOwnAnswer($0) && !$0.isLearner && condition(of: $0) == .serving && !wrong.contains($0.name)
    }
    // Without a quorum, only the member that has come furthest has all that is left.
    let survivor = reached.filter { !$0.isLearner }.max { $0.status?.raftIndex ?? 0 < $1.status?.raftIndex ?? 0 }
    let best = sound.contains(where: \.isGiven) ? sound.filter(\.isGiven) : sound
    let endpoints = (best.isEmpty ? [survivor].compactMap(\.self) : best).map(\.endpoint)
    let word = endpoints.joined(separator: ",")
    // Members have chosen these words. An IPv6 address has brackets.
    guard endpoints != probes.filter(\.isGiven).map(\.endpoint), word.filter({ $0 != "[" && $0 != "]" }).isPlainWord
    else { return finding }
    var finding = finding
    finding.commands = finding.commands.map { "\($0) --endpoints \(word.contains("[") ? "'\(word)'" : word)" }
    return finding
  }
}

extension String {
  /// True if any shell reads this as it stands.
  var isPlainWord: Bool {
    !isEmpty && first != "-" && allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.,:/".contains($0)) }
  }
}
