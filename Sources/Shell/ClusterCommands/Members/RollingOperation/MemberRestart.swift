import Diagnosis
import EtcdAPI
import GoText
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  package static let memberRestart = Command(
    "member restart", group: .members, summary: "Restarts or upgrades one member after another, keeping the quorum",
    parameters: [Parameter("member", .member, optional: true, repeated: true)],
    flags: [RollingOperation.dryRun, Confirmation.yes, RollingOperation.timeout, MetricsURLs.flag],
    details: """
      Takes the named members, or all. A program after -- restarts each of them, with ETCH_MEMBER_NAME and
      ETCH_MEMBER_HOST, the host of its peer URL, in its environment:

        member restart -- sh -c 'ssh "$ETCH_MEMBER_HOST" sudo systemctl restart etcd'

      Without a program, it tells you whose turn it is. The nodes of an embedded cluster are restarted by etch.

      A member's turn comes only while the others have a quorum, and ends when a new process of it serves reads. Members
      that are down come first. The leader comes last, and hands over the lead before. A cluster of one or two pauses.

      The first failure ends it. The cluster doesn't show who has had a turn, so etch then prints the line with the
      remaining names, as it does after Ctrl-C.
      """,
    examples: ["member restart --dry-run"], effects: [.administers, .runsPrograms],
    except: { .runsPrograms.when($0.wordsBeforeDashes == nil || $0.flags[RollingOperation.dryRun]) },
    syntax: .programAfterDashes,
    checkForm: { _ = try MemberRestart(for: $0) }
  ) { try await MemberRestart(for: $0).run() }
}

private struct MemberRestart {
  /// Short, so that a quick restart is not missed.
  private static let downtimePollInterval = Duration.milliseconds(20)

  private let invocation: Invocation
  private let nameCount: Int
  private let program: [String]

  init(for invocation: Invocation) throws(ShellError) {
    self.invocation = invocation
    nameCount = invocation.wordsBeforeDashes ?? invocation.words.count
    program = invocation.words[nameCount...].map(\.text)
    if invocation.wordsBeforeDashes != nil, program.isEmpty { throw .badArguments("no program follows --") }
    if let word = invocation.words[nameCount...].first(where: { $0.text == "--dry-run" }) {
      throw .badArguments("--dry-run after -- would go to the program", remedy: "put it before --", at: word)
    }
  }

  func run() async throws {
    let cluster = try await RollingOperation.preflight(for: invocation, to: "restart members")
    try invocation.checkHasMemberProcesses()
    let members = try selectedMembers(in: cluster)
    try check(members, cluster)
    try await RollingOperation.run(plan(for: members, cluster), for: invocation, after: cluster) { operation in
      var done: [Member] = []
      try await operation.forEachMember(members, acceptsPause: cluster.hasNoSpare) { remaining in
        RollingOperation.ResumePoint(
          done: done.isEmpty ? nil : "restarted: \(done.titles)",
          command: ResumeCommand(
            command: .memberRestart, arguments: remaining.map(cluster.word(for:)), program: program))
      } step: { member, now in
        let isLast = done.count == members.count - 1
        let before = done.isEmpty ? "" : "restarted: \(done.titles); "
        operation.resumePoint?.done = before + "the turn of \(member.title) has begun, so it may be down"
        try await restart(member, after: now, isLast: isLast, on: operation)
        done.append(member)
      }
      operation.resumePoint = nil
      try await operation.waitForRequiredMembers()
      invocation.report("restarted \(done.titles)", ["restarted": .count(done.count)])
    }
  }

  private func plan(for members: [Member], _ cluster: Observation) -> RollingOperation.Plan {
    var plan = RollingOperation.Plan()
    for member in members {
      var text = "restart \(member.title)"
      if !cluster.works(member) {
        text += " (it \(cluster.state(of: member)))"
      } else if let uptime = cluster.uptime(of: member) {
        text += " (\(uptime))"
      }
      plan.steps.append(RollingOperation.handover(from: member, cluster) + text)
    }
    if nameCount == 0 {
      plan.warnings = cluster.members.filter(\.name.isEmpty).map { "\($0.title) is left out: it has not been started" }
    }
    plan.warnings += Diagnosis(cluster).restartWarnings
    if cluster.hasNoSpare, members.contains(where: { !$0.isLearner && cluster.works($0) }) {
      plan.warnings.append("no member can be spared, so the cluster pauses during each restart")
    }
    return plan
  }

  /// The members to restart, in order.
  private func selectedMembers(in cluster: Observation) throws -> [Member] {
    if nameCount == 0 {
      // Longest uptime first, so that repeating an interrupted command begins with the members not yet restarted.
      let startTime = { (member: Member) in cluster.probe(of: member)?.startTime ?? 0 }
      let started = cluster.members.filter { !$0.name.isEmpty }
      return cluster.inTurn(started.sorted { (startTime($0), $0.name) < (startTime($1), $1.name) })
    }
    var members: [Member] = []
    for word in invocation.words[..<nameCount] {
      var named = cluster.members.filter { $0.id == UInt64(word.text, radix: 16) }
      if named.isEmpty { named = cluster.members.filter { $0.title == word.text } }
      guard named.count == 1 else {
        throw ShellError.badArguments(
          named.isEmpty ? "there is no member \(word.shown)" : "\(named.count) members are called \(word.shown)",
          remedy: "give a name or an ID: \(cluster.members.map(cluster.word(for:)).joined(separator: ", "))"
            + (program.isEmpty ? "; a program follows --" : ""), at: word)
      }
      if !members.contains(named[0]) { members.append(named[0]) }
    }
    return cluster.inTurn(members)
  }

  private func check(_ members: [Member], _ cluster: Observation) throws {
    let unreachable = members.filter { [.unreachable, .unknown].contains(cluster.condition(of: $0)) }
    if !unreachable.isEmpty, let warning = Diagnosis(cluster).restartWarnings.first {
      throw ShellError(
        "cannot restart members now", cause: "\(unreachable.titles) can't be reached from here, and \(warning)",
        remedy: "mend that first: see `status`")
    }
    guard unreachable.isEmpty else {
      throw ShellError(
        "cannot restart members now",
        cause: "\(unreachable.titles) can't be reached from here, so no restart could be checked",
        remedy:
          "`status` shows why; give an address for each member with --endpoints, or run this where their client URLs work"
      )
    }
    if members.contains(where: cluster.works) {
      try RollingOperation.checkNoAdditionIsPending(to: "restart members", cluster)
    }
    // A cluster of two would never regain quorum if its members could not reconnect.
    if cluster.hasNoSpare, cluster.members.count > 1, let obstacle = cluster.objectionToBreakingLinks {
      throw RollingOperation.refusal(to: "restart members", because: obstacle, cluster)
    }
    // Members that are down are restarted first. That may make the later restarts safe, so those can't be judged yet.
    let checkable = members.allSatisfy(cluster.works) ? members[...] : members.prefix(1)
    for member in checkable {
      guard let obstacle = cluster.obstacle(toTurnOf: member, acceptsPause: cluster.hasNoSpare) else { continue }
      throw RollingOperation.refusal(to: "restart \(member.title)", because: obstacle, cluster)
    }
  }

  // MARK: One member

  private func restart(_ member: Member, after cluster: Observation, isLast: Bool, on operation: RollingOperation)
    async throws
  {
    let before = cluster.probe(of: member)
    let wasDown = Latch(before == nil)
    // Without the start time from the metrics, the only evidence of a restart is a failed request.
    let downtimeDetector = Task {
      guard let before, before.startTime == nil, operation.lab == nil else { return }
      if await Self.waitForDowntime(at: before.endpoint, through: operation.etcd) { wasDown.set() }
    }
    defer { downtimeDetector.cancel() }
    if !program.isEmpty { try await runProgram(for: member, within: operation.timeLimit) }
    if let lab = operation.lab {
      try await Self.restart(member.name, in: lab)
      wasDown.set()
    } else if program.isEmpty {
      invocation.console.writeErrorLine("restart \(member.title) on \(member.host) now")
    }
    // A restarted member serves no requests until the cluster has quorum, so waiting for it would never end.
    if !isLast, let voters = cluster.voters, voters.up + 1 < voters.quorum {
      return operation.report("\(member.title) can't be checked until there is a quorum", ["name": .text(member.title)])
    }
    let recovered = try await operation.wait(for: member) { now in
      guard now.isBack(member) else { return "\(member.title) \(now.state(of: member))" }
      // Nil if the metrics are unavailable.
      let hasNewStartTime = before.flatMap { now.probe(of: member)?.isRestarted(since: $0) }
      if hasNewStartTime ?? wasDown.isSet { return nil }
      var reason = "\(member.title) has not restarted"
      if hasNewStartTime == nil { reason += ", as far as can be seen without its metrics" }
      if !program.isEmpty { reason += ", though the program has ended" }
      return reason
    }
    operation.markProcessed(member)
    reportRecovery(
      of: member, version: recovered.probe(of: member)?.version, oldVersion: before?.version, on: operation)
  }

  private func reportRecovery(of member: Member, version: String?, oldVersion: String?, on operation: RollingOperation)
  {
    var sentence = "\(member.title) is back"
    if let version {
      sentence += ", and runs \(version)"
      if let oldVersion, oldVersion != version { sentence += " instead of \(oldVersion)" }
    }
    operation.report(
      sentence,
      [
        "name": .text(member.title), "id": .text(memberText(member.id)),
        "version": version.map { .text($0) } ?? .nothing,
      ])
  }

  /// Polls an endpoint until it is unavailable. Returns false if the task is cancelled first.
  private static func waitForDowntime(at endpoint: String, through etcd: any Etcd) async -> Bool {
    while (try? await Task.sleep(for: downtimePollInterval)) != nil {
      do throws(EtcdError) {
        _ = try await etcd.status(StatusRequest(), at: endpoint)
      } catch {
        if error.code == .unavailable, !error.isRefusedAccess { return true }
      }
    }
    return false
  }

  private static func restart(_ name: String, in lab: any Lab) async throws {
    switch lab.members.first(where: { $0.name == name })?.condition {
    case .up: try await lab.perform(.stop(name))
    case .paused: try await lab.perform(.kill(name))
    default: break
    }
    try await lab.perform(.start(name))
  }

  private func runProgram(for member: Member, within limit: Duration) async throws {
    let variables = [("ETCH_MEMBER_NAME", member.title), ("ETCH_MEMBER_HOST", member.host)]
    invocation.console.writeErrorLine("running \(program[0]) for \(member.title) on \(member.host)")
    let status = try await withThrowingTaskGroup(of: Int32?.self) { [invocation, program] group in
      group.addTask { try await invocation.run(program, adding: variables) }
      group.addTask {
        try await Task.sleep(for: limit)
        return nil
      }
      defer { group.cancelAll() }
      return try await group.next() ?? nil
    }
    try Task.checkCancellation()
    guard let status else {
      throw ShellError(
        "the program for \(member.title) was stopped after \(GoValue.text(limit))",
        remedy: "it has to end once it has started the member; --wait-timeout allows more time. See `status`")
    }
    if status != 0 { throw ShellError("the program for \(member.title) has failed with status \(status)") }
  }
}

extension Member {
  /// Client URLs are often `localhost`, but a peer URL has to work from other machines.
  var host: String { peerUrls.lazy.compactMap { try? EtcdURL($0).host }.first ?? "" }
}

extension Invocation {
  func checkHasMemberProcesses() throws(ShellError) {
    guard session.node.isEmbedded, session.node.lab == nil else { return }
    throw ShellError(
      "\(command.name) needs a cluster; this is a single embedded node",
      remedy: "connect to a cluster with --endpoints, or start an embedded cluster to practice on",
      run: [.system("etch --nodes 3")], status: ExitStatus.badFeature)
  }
}
