import Diagnosis
import GoText
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let health = Command(
    "health", group: .health, summary: "Looks for the cause of trouble, for a few seconds",
    parameters: [Parameter("duration", .duration, optional: true)], flags: [MetricsURLs.flag],
    details: """
      Checks what `status` does, and for five seconds or the duration given, times reads and writes through each member.
      Then looks for causes in disks, processes, links, clients, data, certificates and settings. Causes come first, each
      with its remedy; then what could not be checked. `help incidents` lists the findings and their limits.

      Changes no key, and ends within twice its duration, or five seconds after a shorter one. The exit status is that
      of a monitoring plugin: 0 healthy, 1 warnings or degraded, 2 unhealthy, 3 unknown. -w json prints one object with
      the verdict, the findings and the members.
      """,
    examples: ["health 0.1s"], effects: .judgesHealth, output: .records
  ) { invocation in
    let duration = invocation.words.isEmpty ? .seconds(5) : invocation.duration(at: 0)
    let console = invocation.console
    let showsProgress = invocation.audience == .person && duration > .seconds(1)
    if showsProgress { console.writeErrorLine("watching for \(GoValue.text(duration))") }
    var shown: [Finding] = []
    let cluster = try await invocation.examiner.study(for: duration) { cluster in
      guard showsProgress else { return }
      for finding in Diagnosis(cluster).findings where finding.severity > .warning {
        if shown.contains(where: { $0.code == finding.code && $0.member == finding.member }) { continue }
        console.writeErrorLine("so far: \(finding.text)")
        shown.append(finding)
      }
    }
    let diagnosis = Diagnosis(cluster)
    try invocation.show(diagnosis.record, asTable: Records(diagnosis.findings)) { try diagnosis.show(for: invocation) }
    if diagnosis.monitorStatus != 0 { throw ExitAfterReport(status: diagnosis.monitorStatus) }
  }
}

extension Diagnosis {
  /// The exit status according to the Nagios plugin convention.
  fileprivate var monitorStatus: Int32 {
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
        "verdict": .text(verdict.rawValue), "spare members": spareMembers.map { .count($0) } ?? .nothing,
        "findings": .records(Records(findings)), "not checked": .records(Records(omissions)),
        "members": .records(members(isForProgram: true)),
      ])
  }
}
