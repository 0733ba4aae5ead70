import EtcdAPI

extension Diagnosis {
  /// Says how many more failures the cluster can tolerate; nil if it is unhealthy, or if a voter's state is unknown.
  package var faultToleranceText: String? {
    guard verdict != .unhealthy, let bestCase = observation.faultTolerance(assumingUncheckedLinksWork: true) else {
      return nil
    }
    let areAllVotersWorking = observation.voters?.working == observation.voterCount
    let tolerance =
      switch bestCase {
      case 0 where areAllVotersWorking: "the cluster cannot tolerate any member failure"
      case 0: "the cluster cannot tolerate another member failure"
      case 1: "the cluster can tolerate 1 more failure"
      default: "the cluster can tolerate \(bestCase) more failures"
      }
    if faultTolerance != nil { return tolerance }
    let names = Set(observation.uncheckedLinks.joined()).map(observation.name(of:)).sorted()
    return "\(tolerance) only if \(proseList(names)) can reach each other, which cannot be checked from this machine"
  }

  /// Says that the verdict covers only one machine. It precedes the verdict, which scripts expect on the last line.
  package var scopeText: String? { omissions.filter { $0.check == .peers }.sentences.first }

  /// Says what a healthy verdict and its count of spare members assume, if a longer check could find out.
  package var depthText: String? {
    guard verdict == .healthy, observation.mayHaveSilentLink else { return nil }
    if observation.window == nil { return "not checked: data, disks and traffic between followers: run `health`" }
    return "not checked: traffic between followers: this takes 5 seconds"
  }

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
      var text = finding.text
      if !similar.isEmpty, let groupText = finding.groupText {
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
      // Several members with the same problem share the advice that follows the last of them.
      if remaining.first?.hasSameAdvice(as: finding) == true { continue }
      lines += finding.advice(formatter: formatter).map { "    \($0)" }
    }
    lines += omissions.filter { $0.check != .peers }.sentences.map { "  \($0)" }
    return lines.joined(separator: "\n")
  }

  private var headline: String {
    // Scripts compare this line of `status`, so only `health` adds the number of warnings.
    guard verdict == .healthy, observation.window != nil else { return verdict.sentence }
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
