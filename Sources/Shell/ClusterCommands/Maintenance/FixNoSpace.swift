import Keyspace
import ShellCore
import EtcdAPI
import ShellLanguage
import ShellOutput

extension Command {
  package static let fixNoSpace = Command(
    "fix nospace", group: .maintenance, summary: "Makes room in a full database, and allows writes again",
    flags: [Confirmation.yes, DryRun.described("only show the steps")],
    details: """
      When a database reaches its quota, etcd raises the alarm NOSPACE and refuses every write. The way out takes
      three commands: compact the history, defragment to return the free space to the disk, and disarm the alarm. They
      are shown first and then run; the prompt asks before it runs them.

      Older values can no longer be read afterwards. Keys and their current values stay. Stops if the alarm CORRUPT is
      raised, too.
      """,
    examples: ["fix nospace"], effects: .administers
  ) { invocation in
    let etcd = invocation.etcd
    guard try await !etcd.spaceAlarms().isEmpty else {
      return invocation.showLine("there is no alarm NOSPACE: nothing to fix")
    }
    let steps = try await invocation.roomMakingSteps()
    for (step, purpose) in steps { invocation.console.writeErrorLine("\(step)  # \(purpose)") }
    invocation.console.writeErrorLine("alarm disarm  # allow writes again")
    if invocation[DryRun.flag] { return }
    guard try await invocation.isConfirmed("run these?") else { return }

    let before = await etcd.largestDatabase()
    for (step, _) in steps {
      do {
        for statement in try Tokenizer.statements(in: step) { try await invocation.session.run(statement) }
      } catch let error as ShellError where error.message == EtcdError.compacted.message {
        // A previous run has compacted already; continue with the next step.
      }
    }
    // The command `alarm disarm` would also disarm a CORRUPT that was raised meanwhile.
    try await invocation.show(.alarm(try await etcd.disarm(etcd.spaceAlarms())))
    let after = await etcd.largestDatabase()
    invocation.showLine("the database had \(sizeText(before)) and has \(sizeText(after)) now")
    var report = await ClusterReport.gather(from: etcd)
    // Some members learn a moment later that the alarm is gone.
    for _ in 0..<20 where report.isShortOfSpace {
      try await Task.sleep(for: .milliseconds(50))
      report = await ClusterReport.gather(from: etcd)
    }
    invocation.showLine(ClusterVerdict(report).text)
  }
}

extension Invocation {
  /// A defragmentation rewrites the whole database, and the member doesn't answer meanwhile.
  private static let timeoutFlag = "--command-timeout 10m"

  fileprivate func roomMakingSteps() async throws -> [(step: String, purpose: String)] {
    let revision = try await etcd.range(.with { $0.key = .init([0]) }).header.revision
    let members = (try? await etcd.memberList(MemberListRequest()).members.count) ?? 1
    let scope = members > etcd.endpoints.count ? "--cluster " : ""
    return [
      ("compaction \(revision) --physical \(Self.timeoutFlag)", "drop old revisions"),
      ("defrag \(scope)\(Self.timeoutFlag)", "return free space to the disk, one member after another"),
    ]
  }
}

extension ClusterReport {
  fileprivate var isShortOfSpace: Bool {
    entries.contains { $0.status?.errors.contains { $0.contains("NOSPACE") } == true }
  }
}

extension Etcd {
  /// The NOSPACE alarms. Throws if CORRUPT is raised beside them: a compaction would delete the history that shows which
  /// member is right.
  fileprivate func spaceAlarms() async throws -> [AlarmMember] {
    let alarms = try await alarm(.with { $0.action = .get }).alarms
    let full = alarms.filter { $0.alarm == .nospace }
    if !full.isEmpty, alarms.contains(where: { $0.alarm == .corrupt }) {
      throw ShellError(
        "the alarm CORRUPT is raised, too, and must be resolved first", cause: "no alarm was disarmed",
        remedy: Remedy.differingData())
    }
    return full
  }

  /// The size of the largest database among the endpoints.
  fileprivate func largestDatabase() async -> Int64 {
    await askAll(endpoints) { endpoint in (try? await self.status(StatusRequest(), at: endpoint).dbSize) ?? 0 }.max()
      ?? 0
  }
}
