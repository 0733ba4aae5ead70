import EtcdAPI

extension Diagnosis {
  /// Says how many more failures the cluster can tolerate; nil if it is unhealthy, or if a voter's state is unknown.
  package var faultToleranceText: String? {
    guard verdict != .unhealthy, !observation.isBehindProxy, !observation.isKine,
      let bestCase = observation.faultTolerance(assumingUncheckedLinksWork: true)
    else {
      return nil
    }
    let areAllVotersWorking = observation.voters?.working == observation.voterCount
    // The best case is only an upper bound if some members or links could not be checked.
    let bound = faultTolerance == nil ? "at most " : ""
    return switch bestCase {
    case 0 where observation.isLoneMemberOnNetwork && observation.host == nil:
      "the cluster has only one member; if you expect more, pass all their endpoints"
    case 0 where observation.members.count == 1: "the cluster has only one member, so it cannot tolerate a failure"
    case 0 where areAllVotersWorking: "the cluster cannot tolerate any member failure"
    case 0: "the cluster cannot tolerate another member failure"
    case 1: "the cluster can tolerate \(bound)1 more failure"
    default: "the cluster can tolerate \(bound)\(bestCase) more failures"
    }
  }

  /// Says that only one machine was checked; nil otherwise. Print it before the verdict, which scripts expect last.
  package var scopeText: String? { omissions.filter { $0.check == .peers }.sentences.first }

  package var text: String { text(withEndpoints: false, formatter: \.plainLine) }

  /// The verdict, each finding with its remedy, and the checks that could not be run.
  ///
  /// If `withEndpoints` is true, a finding about a member includes its endpoint, to match a table that has no names.
  package func text(withEndpoints: Bool, formatter: SuggestedCommand.Formatter) -> String {
    var lines = [headline]
    var remaining = findings[...]
    while let finding = remaining.popFirst() {
      let similar = remaining.prefix(while: finding.canBeGrouped(with:))
      remaining = remaining.dropFirst(similar.count)
      // One line may stand for several findings: all with the same shared text, or a run that differs only by member.
      var text = finding.text
      if let sharedText = finding.sharedText {
        text = sharedText
        remaining.removeAll { $0.sharedText == sharedText }
      } else if !similar.isEmpty, let groupText = finding.groupText {
        let names = ([finding] + similar).compactMap(\.member)
        text = groupText.beforeNames + proseList(names) + groupText.afterNames
      } else if withEndpoints, let probe = observation.probes.first(where: { $0.name == finding.member }),
        !text.contains(probe.endpoint)
      {
        text += " (\(probe.nameAndEndpoint))"
      }
      if finding.severity <= .warning { text = "\(finding.severity): \(text)" }
      lines.append("  \(text)")
      lines += finding.evidence.map { "    \($0)" }
      // If consecutive findings have the same advice, print it only after the last of them.
      if let next = remaining.first, next.hasSameAdvice(as: finding) { continue }
      lines += finding.advice(formatter: formatter).map { "    \($0)" }
    }
    // Leave out unchecked peers, which `scopeText` reports, and unchecked certificates if a whole member is unchecked.
    let implied: [Omission.Check] = omissions.contains { $0.check == .member } ? [.peers, .certificates] : [.peers]
    lines += omissions.filter { !implied.contains($0.check) }.sentences.map { "  \($0)" }
    return lines.joined(separator: "\n")
  }

  private var headline: String {
    // Scripts compare this line of `status`, so only `health` adds the number of warnings.
    let isHealthCommand = observation.window != nil  // `health` samples over a window, and `status` doesn't.
    guard verdict == .healthy, isHealthCommand else { return verdict.sentence }
    switch findings.count(where: { $0.severity == .warning }) {
    case 0: return verdict.sentence
    case 1: return "\(verdict.sentence), with a warning"
    case let count: return "\(verdict.sentence), with \(count) warnings"
    }
  }
}

extension Finding {
  /// The lines that a report prints below the finding's text.
  fileprivate func advice(formatter: SuggestedCommand.Formatter) -> [String] {
    let commandLines = commands.map(formatter)
    guard let remedy else { return commandLines }
    return ["remedy: \(remedy)"] + commandLines
  }

  fileprivate func canBeGrouped(with other: Finding) -> Bool {
    groupText != nil && groupText == other.groupText && hasSameAdvice(as: other)
  }

  fileprivate func hasSameAdvice(as other: Finding) -> Bool {
    code == other.code && remedy == other.remedy && commands == other.commands
  }
}

extension SuggestedCommand {
  /// The labelled command, for a report that is not tied to a session.
  fileprivate var plainLine: String { Label.run.rawValue + textWithEndpoints }
}
