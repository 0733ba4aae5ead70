import Diagnosis
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let status = Command(
    "status", group: .health, summary: "Shows every member, what is wrong, and how to fix it", no: .unhealthy,
    flags: [MetricsURLs.flag],
    details: """
      Shows each member's address, whether it is the leader, its Raft term and index, replication lag, database size
      and quota, alarms and version. Below the table, etch reports whether the cluster is healthy, and lists any
      problems with their remedies. The exit status is 5 if the cluster is not healthy or its health is unknown.

      One endpoint is enough: etch discovers the other members from it. etch tests a read and a Raft proposal on each
      member, and compares the members' cluster IDs, leaders, revisions and peer connections. No keys are modified.
      It does not check the members' data, their disks or the traffic between followers; `health` does. A member that
      has split off looks like a cluster of one, unless you pass all endpoints or use --local.

      In a pipe or a log, `-w table` labels the columns. With `-w json`, each member's row includes the cluster's
      verdict and the findings that apply to that member or to the whole cluster.
      """,
    examples: ["status"], effects: .judgesHealth, output: .records
  ) { invocation in
    let diagnosis = Diagnosis(await invocation.examiner.examine())
    try Task.checkCancellation()
    try invocation.show(diagnosis.membersWithFindings, asTable: diagnosis.members(isForProgram: false)) {
      try diagnosis.show(for: invocation)
      invocation.showClientURLs()
    }
    if diagnosis.verdict != .healthy { throw ExitAfterReport(status: ExitStatus.unhealthy) }
  }
}

extension Diagnosis {
  fileprivate var membersWithFindings: Records {
    var records = members(isForProgram: true)
    records.names += ["verdict", "findings", "not checked"]
    for (index, probe) in observation.shownProbes.enumerated() {
      // A finding or skipped check that names no member applies to the whole cluster, so it appears in every row.
      let ownFindings = findings.filter { $0.member == nil || $0.concerns(probe) }
      let ownOmissions = omissions.filter { $0.member == nil || $0.member == probe.name }
      records.rows[index] += [.text(verdict.rawValue), .records(Records(ownFindings)), .records(Records(ownOmissions))]
    }
    return records
  }
}
