import Diagnosis
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let status = Command(
    "status", group: .health, summary: "Shows every member, what is wrong, and how to fix it",
    flags: [MetricsURLs.flag],
    details: """
      Shows each member's address, whether it is the leader, its raft term and index, its lag, the size and quota of
      its database, its alarms and its version. A verdict follows, with the reasons and remedies if it is not good.
      Exit status 5 when the cluster is not healthy, or its health is unknown.

      Finds all members from one endpoint, tries a read and a trip through the log at each, and compares their cluster
      IDs, leaders, revisions and links. Changes no key. `health` also checks what takes time. With -w json, each row has
      the verdict, and the findings about its member and about the whole cluster.
      """,
    examples: ["status"], effects: .judgesHealth, output: .records
  ) { invocation in
    let diagnosis = Diagnosis(await invocation.examiner.examine())
    try Task.checkCancellation()
    try invocation.show(diagnosis.membersWithFindings, asTable: diagnosis.members(isForProgram: false)) {
      try diagnosis.show(for: invocation)
    }
    if diagnosis.verdict != .healthy { throw ExitAfterReport(status: ExitStatus.interrupted) }
  }
}

extension Diagnosis {
  fileprivate var membersWithFindings: Records {
    var records = members(isForProgram: true)
    records.names += ["verdict", "findings", "not checked"]
    for (index, probe) in observation.probes.enumerated() {
      // An entry without a member applies to the whole cluster, so it appears in every row.
      let ownFindings = findings.filter { $0.member == nil || $0.member == probe.name }
      let ownOmissions = omissions.filter { $0.member == nil || $0.member == probe.name }
      records.rows[index] += [.text(verdict.rawValue), .records(Records(ownFindings)), .records(Records(ownOmissions))]
    }
    return records
  }
}
