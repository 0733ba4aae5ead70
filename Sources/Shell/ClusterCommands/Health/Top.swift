import Diagnosis
import EtcdAPI
import GoText
import LineEditing
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  private static let tableCount = Flag.integer("count", short: "n", "exit after this many tables")

  package static let top = Command(
    "top", group: .health, summary: "Shows the load of every member, every two seconds",
    parameters: [Parameter("interval", .duration, optional: true)],
    flags: [tableCount, MetricsURLs.flag],
    details: """
      Shows for each member: writes (revisions), reads and bytes sent to clients a second, open watches, the average
      time of an fsync in milliseconds, the size of the database, and its requests by kind. Each number covers the time
      since the last one: two seconds, or the interval given. A terminal is filled with them, and with curves of the last
      minutes; q ends it. With --count, and in a pipe, prints one table after the other; -w json has the requests there.

      All but the writes, the lag and the size come from the member's metrics. The worst finding stands below.
      """,
    examples: ["top 0.2 --count 1"], effects: .keepsRunning,
    except: { .keepsRunning.when($0.flags.isGiven(tableCount)) }, output: .records
  ) { invocation in
    let interval = invocation.words.isEmpty ? .seconds(2) : invocation.duration(at: 0)
    let count = try invocation.isGiven(tableCount) ? invocation.count(tableCount) : nil
    let fillsScreen =
      count == nil && invocation.audience == .person && invocation.format == .simple && LineEditor.isPossible()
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
  var last = try await invocation.examiner.load(after: nil)
  var remarks: [String] = []
  for _ in 0..<count {
    try await Task.sleep(for: interval)
    let next = try await invocation.examiner.load(after: last)
    let activities = MemberActivity.all(from: last, to: next)
    try invocation.show(MemberActivity.records(activities, isForProgram: [.json, .ndjson].contains(invocation.format)))
    if invocation.audience == .person, invocation.format == .simple {
      for line in activities.compactMap(\.requestsText) { invocation.console.writeLine(line) }
    }
    let current = Diagnosis(next).remarks
    for remark in current where !remarks.contains(remark) { invocation.console.writeErrorLine(remark) }
    invocation.console.flush()
    last = next
    remarks = current
  }
}

private func showLoad(every interval: Duration, _ invocation: Invocation) async throws {
  let loop = try ScreenLoop<LoadView>(for: invocation, remedy: "top --count 1 prints a table")
  let examiner = invocation.examiner
  // Shows an error in place of an empty screen.
  let first = try await examiner.load(after: nil)
  _ = try await loop.run(LoadView(place: invocation.session.node.shortName, interval: GoValue.text(interval), first)) {
    request, answer in
    do {
      try await Task.sleep(for: interval)
      answer(.success(try await examiner.load(after: request.last)))
    } catch {
      answer(.failure(ShellError(any: error)))
    }
  }
}

extension Examiner {
  /// - Throws: the reason if no member answers.
  fileprivate func load(after earlier: Observation?) async throws(EtcdError) -> Observation {
    let cluster = await look(.load, after: earlier)
    if Task.isCancelled { throw .cancelled }
    if cluster.reached.isEmpty, let failure = cluster.probes.first?.failure { throw failure }
    return cluster
  }
}
