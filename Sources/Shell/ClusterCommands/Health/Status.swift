import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let status = Command(
    "status", group: .health, summary: "Shows every member, what is wrong, and how to fix it",
    details: """
      Shows each member's address, whether it is the leader, its raft term and index, its lag, the size and quota of
      its database, its alarms and its version. A verdict follows, with the reasons and remedies if it is not good.
      Exit status 5 when the cluster is not healthy.

      Takes the members from the member list, and asks those that no endpoint names at their own addresses.
      """,
    examples: ["status"]
  ) { invocation in
    try invocation.checkFormat(for: .records)
    var report = await ClusterReport.gather(from: invocation.etcd)
    report.quorum = invocation.session.node.lab?.quorum
    let verdict = ClusterVerdict(report)
    try invocation.show(Records(report))
    if invocation.format == .simple { invocation.showLine("\n\(invocation.console.fitted(verdict.text))") }
    if verdict.health != .healthy { throw ExitAfterReport(status: ExitStatus.interrupted) }
  }
}

extension Records {
  fileprivate init(_ report: ClusterReport) {
    self.init([
      "endpoint", "leader", "term", "index", "lag", "size", "quota", "alarms", "version",
    ])
    let newest = report.entries.compactMap(\.status?.raftIndex).max() ?? 0
    let suspects = report.suspects.map(\.endpoint)
    rows = report.entries.map { entry in
      guard let status = entry.status else {
        return [.text(entry.endpoint), .text("no answer")] + Array(repeating: .nothing, count: names.count - 2)
      }
      let isSuspect = suspects.isEmpty || suspects.contains(entry.endpoint)
      let alarms = (isSuspect ? ["NOSPACE", "CORRUPT"] : ["NOSPACE"]).filter { alarm in
        status.errors.contains { $0.contains(alarm) }
      }
      let role: Field = status.isLearner ? .text("learner") : .flag(status.leader == status.header.memberID)
      return [
        .text(entry.endpoint), role, .count(status.raftTerm),
        .count(status.raftIndex),
        .count(newest - min(newest, status.raftAppliedIndex)), .size(status.dbSize),
        entry.quota.map { .size($0) } ?? .nothing, alarms.isEmpty ? .nothing : .text(alarms.joined(separator: " ")),
        .text(status.version),
      ]
    }
  }
}
