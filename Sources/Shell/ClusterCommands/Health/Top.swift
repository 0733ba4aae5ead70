import Diagnosis
import EtcdAPI
import GoText
import LineEditing
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  private static let tableCount = Flag.integer("count", short: "n", "print this many updates, then exit")

  package static let top = Command(
    "top", group: .health, summary: "Shows the load on each member, updated continuously",
    parameters: [Parameter("interval", .duration, optional: true)],
    flags: [tableCount, MetricsURLs.flag],
    details: """
      Shows each member's writes (new revisions), reads and bytes sent to clients, all per second. Also shows the
      number of open watches, the average fsync time, the database size, and request rates by type. The values are
      updated every two seconds, or at the interval that you specify. If the cluster has problems, the most severe one
      is shown below the table.

      On a terminal, top uses the full screen and also graphs recent values. Press q to quit. With --count, or when
      the output is piped, top prints a new table for each update. To include the request rates in piped output, use
      `-w json`.

      If a member's metrics are unavailable, only its writes, lag and database size are shown.
      """,
    examples: ["top 0.2 --count 1"], effects: .keepsRunning,
    // Drop the `keepsRunning` effect with --count, because the command then ends by itself.
    except: { .keepsRunning.when($0.flags.isGiven(tableCount)) }, output: .records
  ) { invocation in
    let interval = invocation.words.isEmpty ? .seconds(2) : invocation.duration(at: 0)
    let count = try invocation.isGiven(tableCount) ? invocation.count(tableCount) : nil
    let fillsScreen =
      count == nil && invocation.personReadsResults && invocation.format == .simple && LineEditor.isPossible()
    try await invocation.untilInterrupted {
      if fillsScreen {
        try await showLoad(every: interval, invocation)
      } else {
        try await showTables(every: interval, times: count ?? .max, invocation)
      }
    }
  }
}

private func showTables(every interval: Duration, times count: Int64, _ invocation: Invocation) async throws {
  var last = try await invocation.examiner.sampleLoad(after: nil)
  let isForPerson = invocation.personReadsResults && invocation.format == .simple
  let showsNames = invocation.showsTypedTables && invocation.format == .simple
  var shownRemarks: [String] = []
  for _ in 0..<count {
    try await Task.sleep(for: interval)
    let next = try await invocation.examiner.sampleLoad(after: last)
    var activities = MemberActivity.all(from: last, to: next)
    if isForPerson || showsNames { activities = activities.sortedByName }
    var records = MemberActivity.records(activities, isForProgram: [.json, .ndjson].contains(invocation.format))
    // The full screen names the members, so `top | grep NAME` must find them. An embedded node's endpoint is its name.
    if showsNames, activities.contains(where: { $0.probe.name != $0.probe.endpoint }) {
      records.names.insert("member", at: 0)
      records.rows = zip(activities, records.rows).map { [.text($0.probe.name)] + $1 }
    }
    try invocation.show(records)
    if isForPerson {
      for line in activities.compactMap(\.requestsText) {
        invocation.console.writeLine(invocation.console.fitted(line))
      }
    }
    let currentRemarks = Diagnosis(next).remarks
    for remark in currentRemarks where !shownRemarks.contains(remark) { invocation.console.writeErrorLine(remark) }
    invocation.console.flush()
    last = next
    shownRemarks = currentRemarks
  }
}

private func showLoad(every interval: Duration, _ invocation: Invocation) async throws {
  let loop = try ScreenLoop<LoadView>(for: invocation, remedy: "use `top --count 1` to print a single table instead")
  let examiner = invocation.examiner
  // Take a sample before opening the screen, so that an unreachable cluster gives an error instead of an empty view.
  let first = try await examiner.sampleLoad(after: nil)
  let view = LoadView(place: invocation.session.node.shortName, interval: GoValue.text(interval), first)
  _ = try await loop.run(view) { request, answer in
    do {
      try await Task.sleep(for: interval)
      answer(.success(try await examiner.sampleLoad(after: request.last)))
    } catch {
      answer(.failure(ShellError(any: error)))
    }
  }
}

extension Examiner {
  /// Samples the load on each member. If no member responds, throws the first member's error.
  fileprivate func sampleLoad(after earlier: Observation?) async throws(EtcdError) -> Observation {
    let cluster = await observe(.statusOnly, after: earlier)
    if Task.isCancelled { throw .cancelled }
    if cluster.reached.isEmpty, let failure = cluster.probes.first?.failure { throw failure }
    return cluster
  }
}
