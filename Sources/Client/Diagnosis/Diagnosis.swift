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
    Rules.access, Rules.proxy, Rules.identity, Rules.members, Rules.defragmentations, Rules.snapshots,
    Rules.brokenLinks, Rules.lag,
    Rules.corruption, Rules.differingData, Rules.fullDatabase, Rules.quota, Rules.fragmentation, Rules.descriptors,
    Rules.certificates, Rules.unfitCertificates, Rules.incompleteChains, Rules.authorities, Rules.peerPorts,
  ]
  private static let rulesOverTime: [@Sendable (Observation, SamplingWindow) -> [Finding]] = [
    Rules.hungDisks, Rules.slowDisks, Rules.pauses, Rules.restarts, Rules.oneWayLinks, Rules.elections, Rules.requests,
    Rules.largeReads, Rules.logins, Rules.watchers, Rules.slowWatchers, Rules.leases, Rules.hotKey, Rules.history,
    Rules.quotas, Rules.membership, Rules.faultyReleases, Rules.mixedReleases,
  ]
  /// These look at what clients get, and at the findings so far: a symptom stands even if no rule knows its cause.
  private static let rulesOnSymptoms: [@Sendable (Observation, [Finding]) -> [Finding]] = [
    Rules.quorum, Rules.slowLinks, Rules.stalls, Rules.slowAnswers,
  ]
  /// A member with one of these causes is not listed again with their effects.
  private static let effects: [Finding.Code: Set<Finding.Code>] = {
    let absence: Set<Finding.Code> = [
      .memberDown, .memberUnknown, .memberStalled, .memberBehind, .memberPauses, .oneWayLink, .slowLink,
      .failingRequests,
    ]
    return [
      .certificateExpired: [.noAnswer], .certificateUnfit: [.noAnswer, .memberDown, .memberCutOff, .linkDown],
      .peerPortClosed: [.linkDown], .otherAuthority: absence.union([.memberCutOff, .linkDown]),
      .hungDisk: absence.union([.noAnswer]), .defragmenting: absence.union([.noAnswer, .hungDisk]),
      .receivingSnapshot: absence.union([.memberUnstarted, .memberCutOff, .hungDisk]),
      .snapshotsFail: absence.union([.memberUnstarted, .memberCutOff]), .slowDisk: absence,
      .memberPauses: [.memberStalled, .slowLink], .memberRestarted: [.memberPauses, .slowLink],
      .oneWayLink: [.memberStalled, .memberBehind, .slowLink, .failingRequests], .memberStalled: [.failingRequests],
    ]
  }()

  package let observation: Observation
  /// Faults before warnings and notes, and among them causes before their effects.
  package let findings: [Finding]
  package let omissions: [Omission]

  package init(_ seen: Observation) {
    var all =
      Self.rules.flatMap { $0(seen) }
      + (seen.study.map { study in Self.rulesOverTime.flatMap { $0(seen, study) } } ?? [])
    for rule in Self.rulesOnSymptoms { all += rule(seen, all) }
    let causes = all.filter { $0.severity >= .degraded }
    // etcd counts a read that has waited for other members as a slow request.
    let isWaiting = causes.contains { $0.code == .slowAnswers } || seen.reached.contains(where: causes.explainWaiting)
    let kept = all.filter { !isWaiting || $0.code != .slowRequests }.filter { finding in
      !causes.contains { $0.member == finding.member && Self.effects[$0.code]?.contains(finding.code) == true }
    }
    func rank(_ finding: Finding) -> (Finding.Severity, Int) {
      (min(finding.severity, .degraded), -Finding.Code.allCases.firstIndex(of: finding.code)!)
    }
    observation = seen
    findings = kept.sorted { rank($0) > rank($1) }.map { seen.addressing($0, among: kept) }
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

  /// How many more voters may fail before writes do, whichever they are; nil if writes fail already, or if it is unknown.
  package var spareMembers: Int? {
    let certain = observation.spare(trustingUnseenLinks: false)
    return verdict == .unhealthy || certain != observation.spare(trustingUnseenLinks: true) ? nil : certain
  }

  /// `1 more member may fail`; nil if writes fail already, or if nothing is known of a voter.
  package var spareText: String? {
    guard verdict != .unhealthy, let most = observation.spare(trustingUnseenLinks: true) else { return nil }
    let count = most == 1 ? "1 more member" : "\(most == 0 ? "no" : "\(most)") more members"
    if spareMembers != nil { return "\(count) may fail" }
    let ends = Set(observation.unseenLinks.joined()).map(observation.name(of:)).sorted()
    return "\(count) may fail only if \(Rules.list(ends)) reach each other, which can't be seen from here"
  }

  /// The texts of the findings that a restart would bring out.
  package var restartWarnings: [String] {
    let codes: Set<Finding.Code> = [.certificateExpired, .certificateUnfit, .otherAuthority, .peerPortClosed]
    return findings.filter { codes.contains($0.code) }.map(\.text)
  }

  package var text: String { text(withEndpoints: false) }

  /// - Parameter withEndpoints: adds a member's endpoint to its name, for a reader whose table has no names.
  package func text(withEndpoints: Bool) -> String {
    let warnings = findings.count { $0.severity == .warning }
    var lines = [verdict.sentence]
    // Scripts compare this line of `status`.
    if verdict == .healthy, warnings > 0, observation.study != nil {
      lines[0] += ", with \(warnings == 1 ? "a warning" : "\(warnings) warnings")"
    }
    var rest = findings[...]
    while let first = rest.first {
      let same = rest.prefix { $0.joint != nil && $0.joint == first.joint && $0.advice == first.advice }
      rest = rest.dropFirst(max(1, same.count))
      var text = first.text
      if same.count > 1, let joint = first.joint {
        text = joint.joined(separator: Rules.list(same.compactMap(\.member)))
      } else if withEndpoints, let probe = observation.probes.first(where: { $0.name == first.member }),
        !text.contains(probe.endpoint)
      {
        text += " (\(probe.place))"
      }
      lines.append("  \(first.severity <= .warning ? "\(first.severity): " : "")\(text)")
      lines += first.advice.map { "    \($0)" }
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
