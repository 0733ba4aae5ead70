/// The judgement of an observation: a verdict, its reasons with remedies, and what could not be checked.
///
///     cluster is degraded
///       node-c at http://10.0.0.3:2379 does not answer: connection refused: no server is listening there
///         remedy: start etcd there, …
package struct Diagnosis: Sendable {
  package enum Verdict: String, Sendable {
    case healthy, unknown, degraded, unhealthy

    package var sentence: String { self == .unknown ? "the cluster's health is unknown" : "cluster is \(rawValue)" }
  }

  /// Each is a pure function. The limits stand in ``Limits``.
  private static let rules: [@Sendable (Observation) -> [Finding]] = [
    Rules.access, Rules.identity, Rules.quorum, Rules.members, Rules.lag, Rules.alarms, Rules.differingData,
    Rules.quota,
    Rules.fragmentation, Rules.certificates,
  ]
  private static let rulesOverTime: [@Sendable (Observation, Study) -> [Finding]] = [
    Rules.disks, Rules.oneWayLinks, Rules.slowLinks, Rules.elections, Rules.requests, Rules.history, Rules.hotKey,
    Rules.leases, Rules.watchers, Rules.membership, Rules.versions,
  ]
  /// A member with one of these causes is not listed again with their effects.
  private static let effects: [Finding.Code: Set<Finding.Code>] = [
    .certificateExpired: [.noAnswer], .slowDisk: [.slowLink, .memberStalled, .slowRequests, .oneWayLink],
    .oneWayLink: [.memberStalled, .memberBehind, .slowLink],
  ]

  package let observation: Observation
  /// Faults before warnings and notes, and among them causes before their effects.
  package let findings: [Finding]
  package let omissions: [Omission]

  package init(_ seen: Observation) {
    let all =
      Self.rules.flatMap { $0(seen) }
      + (seen.study.map { study in Self.rulesOverTime.flatMap { $0(seen, study) } } ?? [])
    let causes = all.filter { $0.severity >= .degraded }
    let kept = all.filter { finding in
      !causes.contains { $0.member == finding.member && Self.effects[$0.code]?.contains(finding.code) == true }
    }
    func rank(_ finding: Finding) -> (Finding.Severity, Int) {
      (min(finding.severity, .degraded), -Finding.Code.allCases.firstIndex(of: finding.code)!)
    }
    observation = seen
    findings = kept.sorted { rank($0) > rank($1) }
    omissions = Rules.omissions(seen) + (seen.study?.omissions ?? [])
  }

  package var severity: Finding.Severity { findings.map(\.severity).max() ?? .note }

  package var verdict: Verdict {
    switch severity {
    case .note, .warning: .healthy
    case .unknown: .unknown
    case .degraded: .degraded
    case .unhealthy: .unhealthy
    }
  }

  /// How many more voters may fail before writes do; nil if they fail already, or if it is unknown.
  package var spareMembers: Int? { verdict == .unhealthy ? nil : observation.voters?.spare }

  package var text: String {
    let warnings = findings.count { $0.severity == .warning }
    var lines = [verdict.sentence]
    // Scripts compare this line of `status`.
    if verdict == .healthy, warnings > 0, observation.study != nil {
      lines[0] += ", with \(warnings == 1 ? "a warning" : "\(warnings) warnings")"
    }
    for finding in findings {
      lines.append("  \(finding.severity <= .warning ? "\(finding.severity): " : "")\(finding.text)")
      lines += finding.advice.map { "    \($0)" }
    }
    return (lines + omissions.sentences.map { "  \($0)" }).joined(separator: "\n")
  }
}

extension [Omission] {
  /// `not checked: the quota of node-a, node-b: …`, once for each check and reason.
  package var sentences: [String] {
    var groups: [(first: Omission, members: [String])] = []
    for omission in self {
      let index = groups.firstIndex { ($0.first.check, $0.first.reason) == (omission.check, omission.reason) }
      if index == nil { groups.append((omission, [])) }
      if let member = omission.member { groups[index ?? groups.count - 1].members.append(member) }
    }
    return groups.map { first, members in
      let names = members.joined(separator: ", ")
      let subject = first.check == .member ? names : first.check.title + (names.isEmpty ? "" : " of \(names)")
      return "not checked: \(subject): \(first.reason)"
    }
  }
}

extension Omission.Check {
  fileprivate var title: String {
    switch self {
    case .metrics: "disk, links, requests, history and watchers"
    case .contents: "what fills the store"
    case .churn: "which keys change most"
    default: "the \(rawValue)"
    }
  }
}
