import Diagnosis
import Essentials
import GoText
import ShellCore
import ShellOutput

extension Command {
  package static let health = Command(
    "health", group: .health, summary: "Monitors the cluster briefly and diagnoses problems", no: .unhealthy,
    parameters: [Parameter("duration", .duration, optional: true)], flags: [MetricsURLs.flag],
    details: """
      Runs the same checks as `status`, and also measures read and write latency on each member for five seconds, or
      for the duration that you specify. It then looks for problems with disks, processes, the network, clients, data,
      certificates and configuration. The report lists each problem with a remedy, followed by any checks that could
      not be run. It also shows when each certificate expires. See `help findings` for all checks.

      The exit status follows the Nagios plugin convention: 0 for healthy, 1 for warnings or degraded, 2 for
      unhealthy, and 3 for unknown. With `-w json`, the output is one object that contains the verdict, the findings,
      the members and the certificates.

      The command does not modify any keys. It finishes within twice the duration, or within the duration plus five
      seconds, whichever is longer. Checking the traffic between followers takes at least five seconds.
      """,
    examples: ["health 0.1s"], effects: .judgesHealth, output: .records
  ) { invocation in
    let duration = invocation.words.isEmpty ? .seconds(5) : invocation.duration(at: 0)
    let console = invocation.console
    let showsProgress = invocation.personReadsResults && duration > .seconds(1)
    if showsProgress { console.writeErrorLine("monitoring the cluster for \(GoValue.text(duration))") }
    var shown: [Finding] = []
    let cluster = try await invocation.examiner.sample(for: duration) { cluster in
      guard showsProgress else { return }
      for finding in Diagnosis(cluster).findings where finding.severity > .warning {
        if shown.contains(where: { $0.code == finding.code && $0.member == finding.member }) { continue }
        console.writeErrorLine("found so far: \(finding.text)")
        shown.append(finding)
      }
    }
    let diagnosis = Diagnosis(cluster)
    try invocation.show(diagnosis.record, asTable: Records(diagnosis.findings)) {
      try diagnosis.show(for: invocation, withCertificates: true)
    }
    if diagnosis.nagiosExitStatus != 0 { throw ExitAfterReport(status: diagnosis.nagiosExitStatus) }
  }
}

extension Diagnosis {
  /// The exit status according to the Nagios plugin convention.
  fileprivate var nagiosExitStatus: Int32 {
    switch severity {
    case .note: 0
    case .warning, .degraded: 1
    case .unhealthy: 2
    case .unknown: 3
    }
  }

  fileprivate var record: Records {
    Records(
      single: [
        "verdict": .text(verdict.rawValue), "spare members": faultTolerance.map { .count($0) } ?? .nothing,
        "findings": .records(Records(findings)), "not checked": .records(Records(omissions)),
        "members": .records(members(isForProgram: true)), "certificates": .records(certificates),
      ])
  }

  private var certificates: Records {
    Records(
      ["member", "use", "subject", "expires"],
      rows: certificateExpiries.map {
        [$0.member.map { .text($0) } ?? .nothing, .text($0.use), .text($0.subject), .text($0.time.formatted(.iso8601))]
      })
  }
}
