import Diagnosis
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let clusterHealth = Command(
    "cluster-health", group: .v2, summary: "Checks the health of every member, and of the cluster",
    details: """
      The cluster is healthy when every member is, degraded when some are not but there is a quorum, and otherwise
      unhealthy. At the prompt, its health is unknown if members can't be reached from here. Exit status 5 when it is
      not healthy.
      """,
    examples: ["cluster-health"], effects: .judgesHealth
  ) { invocation in
    let checks = try await invocation.checkMembers()
    for check in checks {
      invocation.reportRow(
        check.line, ["id": .text(memberText(check.member.id)), "healthy": .flag(check.state == .healthy)])
    }
    let verdict = Diagnosis.Verdict(checks)
    invocation.report(verdict.sentence, ["verdict": .text(verdict.rawValue)])
    if verdict == .healthy { return }
    let count = checks.count { $0.state == (verdict == .unknown ? .unseen : .unhealthy) }
    let state = verdict == .unknown ? "could not be checked" : "\(count == 1 ? "is" : "are") not healthy"
    throw ShellError("\(count) of \(checks.count) members \(state)", status: ExitStatus.interrupted)
  }
}

/// One member's health, as etcdctl v2 reports it.
private struct MemberCheck {
  enum State { case healthy, unhealthy, unseen }

  let member: Member
  let state: State
  /// Nil if it has none.
  let address: String?

  var line: String {
    let id = memberText(member.id)
    guard let address else { return "member \(id) is unreachable: no available published client urls" }
    return switch state {
    case .healthy: "member \(id) is healthy: got healthy result from \(address)"
    case .unhealthy: "member \(id) is unhealthy: got unhealthy result from \(address)"
    case .unseen: "member \(id) is unreachable: it can't be checked from here at \(address)"
    }
  }
}

extension Diagnosis.Verdict {
  fileprivate init(_ checks: [MemberCheck]) {
    let voters = checks.filter { !$0.member.isLearner }
    let quorum = voters.count / 2 + 1
    if checks.allSatisfy({ $0.state == .healthy }) {
      self = .healthy
    } else if voters.count(where: { $0.state != .unhealthy }) < quorum {
      self = .unhealthy
    } else {
      let isDegraded = voters.count { $0.state == .healthy } >= quorum && checks.contains { $0.state == .unhealthy }
      self = isDegraded ? .degraded : .unknown
    }
  }
}

extension Invocation {
  fileprivate func checkMembers() async throws -> [MemberCheck] {
    if session.connection.roster != nil {
      let seen = await session.examiner(through: etcd).look()
      try Task.checkCancellation()
      if !seen.members.isEmpty { return seen.members.map(seen.check) }
    }
    let members: [Member]
    do {
      // Not linearizable, because the list is needed most when quorum is lost.
      members = withTrueAddresses(try await etcd.memberList(MemberListRequest()).members)
    } catch {
      report("cluster may be unhealthy: failed to list members", ["verdict": .text("unknown")])
      var failure = ShellError(any: error)
      failure.status = ExitStatus.interrupted
      throw failure
    }
    return await askAll(members) { [etcd] member in
      let addresses = etcd.addresses(of: member, among: members)
      for address in addresses where await etcd.health(of: address).isHealthy {
        return MemberCheck(member: member, state: .healthy, address: address)
      }
      return MemberCheck(member: member, state: .unhealthy, address: addresses.first)
    }
  }
}

extension Observation {
  fileprivate func check(_ member: Member) -> MemberCheck {
    let condition = condition(of: member)
    let state: MemberCheck.State =
      switch condition {
      case .serving: alarms?.isEmpty == false ? .unhealthy : .healthy
      case .unreachable, .unknown, .refusing: .unseen
      // If no member answers, the fault may be in the network and not in the cluster.
      case .down: reached.isEmpty ? .unseen : .unhealthy
      case .leaderless, .stalled, .unstarted, .foreign: .unhealthy
      }
    let probe = probes.first { $0.member?.id == member.id && self.condition(of: $0) == condition }
    let isAdvertised = probe.map { member.hasAddress($0.endpoint) } ?? true
    let address = state == .healthy && !isAdvertised ? probe?.endpoint : member.clientUrls.first
    return MemberCheck(member: member, state: state, address: address)
  }
}
