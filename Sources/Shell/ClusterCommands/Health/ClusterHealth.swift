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
      unhealthy. Exit status 5 when it is not healthy.
      """,
    examples: ["cluster-health"], effects: .judgesHealth
  ) { invocation in
    let etcd = invocation.etcd
    let members: [Member]
    do {
      // Not linearizable, because the list is needed most when quorum is lost.
      members = try await etcd.memberList(MemberListRequest()).members
    } catch {
      invocation.report("cluster may be unhealthy: failed to list members", ["verdict": .text("unknown")])
      var failure = ShellError(any: error)
      failure.status = ExitStatus.interrupted
      throw failure
    }
    let checks = await askAll(members) { await etcd.check($0, of: members) }
    for (member, check) in zip(members, checks) {
      invocation.reportRow(check.line, ["id": .text(memberText(member.id)), "healthy": .flag(check.isHealthy)])
    }
    let healthy = zip(members, checks).count { !$0.isLearner && $1.isHealthy }
    let voters = members.count { !$0.isLearner }
    let verdict: String
    if checks.allSatisfy(\.isHealthy) {
      verdict = "healthy"
    } else {
      verdict = healthy >= voters / 2 + 1 ? "degraded" : "unhealthy"
    }
    invocation.report("cluster is \(verdict)", ["verdict": .text(verdict)])
    if verdict != "healthy" {
      let ill = checks.count { !$0.isHealthy }
      throw ShellError(
        "\(ill) of \(checks.count) members \(ill == 1 ? "is" : "are") not healthy", status: ExitStatus.interrupted)
    }
  }
}

extension Etcd {
  /// One member's health, as etcdctl v2 reports it.
  fileprivate func check(_ member: Member, of members: [Member]) async -> (line: String, isHealthy: Bool) {
    let id = memberText(member.id)
    let addresses = addresses(of: member, among: members)
    if addresses.isEmpty { return ("member \(id) is unreachable: no available published client urls", false) }
    for address in addresses {
      let health = await health(of: address)
      if health.isHealthy { return ("member \(id) is healthy: got healthy result from \(address)", true) }
    }
    return ("member \(id) is unhealthy: got unhealthy result from \(addresses[0])", false)
  }
}
