import Diagnosis
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let clusterHealth = Command(
    "cluster-health", group: .v2, summary: "Checks the health of each member and of the cluster", no: .unhealthy,
    details: """
      Prints one line per member, followed by the health of the cluster: healthy, degraded (there is a problem, but
      writes still work), unhealthy (writes fail), or unknown (the cluster cannot be checked from this host). The exit
      status is 5 unless the cluster is healthy. Use `status` to see the reasons.
      """,
    examples: ["cluster-health"], effects: .judgesHealth
  ) { invocation in
    try await invocation.checkMembersAreKnown()
    let diagnosis = Diagnosis(await invocation.session.examiner(through: invocation.etcd).examine())
    try Task.checkCancellation()
    let members = invocation.withActualAddresses(diagnosis.observation.members)
    let checks = members.map { member in
      diagnosis.observation.check(
        member, at: invocation.etcd.addresses(of: member, among: members),
        isEmbedded: invocation.session.node.isEmbedded)
    }
    for check in checks {
      invocation.reportRow(
        check.line, ["id": .text(memberText(check.member.id)), "healthy": .flag(check.state == .healthy)])
    }
    if let scope = diagnosis.scopeText { invocation.hint(scope) }
    if diagnosis.observation.isLoneMemberOnNetwork, let text = diagnosis.faultToleranceText { invocation.hint(text) }
    invocation.report(diagnosis.verdict.sentence, ["verdict": .text(diagnosis.verdict.rawValue)])
    if diagnosis.verdict != .healthy { throw diagnosis.failure(after: checks) }
  }
}

/// One member's health, as etcdctl v2 reports it.
private struct MemberCheck {
  enum State { case healthy, unhealthy, unchecked }

  let member: Member
  let state: State
  /// The client URL to report, or nil if the member has published none.
  let address: String?

  var line: String {
    let id = memberText(member.id)
    guard let address else { return "member \(id) is unreachable: no available published client urls" }
    return switch state {
    case .healthy: "member \(id) is healthy: got healthy result from \(address)"
    case .unhealthy: "member \(id) is unhealthy: got unhealthy result from \(address)"
    case .unchecked: "member \(id) is unreachable: it can't be checked from here at \(address)"
    }
  }
}

extension Diagnosis {
  fileprivate func failure(after checks: [MemberCheck]) -> ShellError {
    let reportedState: MemberCheck.State = verdict == .unknown ? .unchecked : .unhealthy
    let count = checks.count { $0.state == reportedState }
    if count == 0 {
      // No member is at fault, so explain the verdict with the first finding.
      return ShellError(
        findings.first?.text ?? verdict.sentence,
        remedy: "use `status` to see the details", status: ExitStatus.unhealthy)
    }
    let verb = count == 1 ? "is" : "are"
    let state = verdict == .unknown ? "could not be checked" : "\(verb) not healthy"
    return ShellError("\(count) of \(checks.count) members \(state)", status: ExitStatus.unhealthy)
  }
}

extension Invocation {
  /// Fails as etcdctl does if the members can't be listed. Does nothing if the session has a cached member list.
  fileprivate func checkMembersAreKnown() async throws {
    if session.connection.roster?.cluster != nil { return }
    do {
      // The request is not linearizable, because the list is needed most when quorum is lost.
      _ = try await etcd.memberList(MemberListRequest())
    } catch {
      report("cluster may be unhealthy: failed to list members", ["verdict": .text("unknown")])
      var failure = ShellError(any: error)
      failure.status = ExitStatus.unhealthy
      throw failure
    }
  }
}

extension Observation {
  /// - Parameter addresses: the client URLs that the member advertises.
  fileprivate func check(_ member: Member, at addresses: [String], isEmbedded: Bool) -> MemberCheck {
    let condition = condition(of: member)
    let activeAlarms = alarms ?? []
    let state: MemberCheck.State =
      switch condition {
      case .serving: activeAlarms.isEmpty ? .healthy : .unhealthy
      case .unreachable, .unknown, .refusing: .unchecked
      // If no member at all answers, the fault may be in the network, so a silent member counts as unchecked.
      case .down: reached.isEmpty ? .unchecked : .unhealthy
      case .leaderless, .stalled, .unstarted, .foreign: .unhealthy
      }
    var address = addresses.first
    // For a healthy member, report the endpoint that responded, in its advertised spelling if there is one.
    // An embedded node's endpoint is only its name, so prefer its client URL if it has published one.
    let prefersEndpoint = !isEmbedded || addresses.isEmpty
    if state == .healthy, prefersEndpoint, let endpoint = probe(of: member)?.endpoint {
      address = addresses.first { ClusterIdentity.address($0) == ClusterIdentity.address(endpoint) } ?? endpoint
    }
    return MemberCheck(member: member, state: state, address: address)
  }
}
