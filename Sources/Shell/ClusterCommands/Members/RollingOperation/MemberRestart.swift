import Diagnosis
import EtcdAPI
import GoText
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  package static let memberRestart = Command(
    "member restart", group: .members, summary: "Performs a rolling restart or upgrade of the members",
    parameters: [Parameter("member", .member, optional: true, repeated: true)],
    flags: [
      RollingOperation.dryRun, Confirmation.yes, RollingOperation.timeout, MemberRestart.watchTime, MetricsURLs.flag,
    ],
    details: """
      Restarts the specified members, or all members, one at a time. After --, specify a program that restarts one
      member. etch runs the program once per member, and sets the environment variables ETCH_MEMBER_NAME and
      ETCH_MEMBER_HOST (the host in the member's peer URL):

        member restart -- sh -c 'ssh "$ETCH_MEMBER_HOST" sudo systemctl restart etcd'

      Without a program, etch tells you when to restart each member yourself. In an embedded cluster, etch restarts
      the nodes for you.

      etch restarts a member only if the other members keep quorum, and waits until it serves reads again. Members
      that are already down are restarted first. The leader is restarted last, after a leadership transfer. A cluster
      with only one or two members is unavailable during each restart.

      To keep a faulty release or configuration from reaching every member, etch checks that the first member stays
      up for 30 seconds, and that each later member stays up for a third of that time. Use --watch-time to change the
      duration, or set it to 0s to skip the check. In an embedded cluster, the default is 0s.

      If a member fails, comes back without its data, or has a new serious problem such as an exceeded quota, etch
      stops. It also stops if you press Ctrl-C. It then prints a command that restarts the remaining members.
      """,
    examples: ["member restart --dry-run"], effects: [.administers, .runsPrograms],
    except: { .runsPrograms.when($0.wordsBeforeDashes == nil || $0.flags[RollingOperation.dryRun]) },
    syntax: .programAfterDashes,
    options: RestartOptions.self
  ) { try await MemberRestart(options: $0, invocation: $1).run() }
}

private struct RestartOptions: CommandOptions {
  /// The number of member arguments before `--`.
  let nameCount: Int
  let program: [String]

  init(_ arguments: some Arguments) throws {
    nameCount = arguments.wordsBeforeDashes ?? arguments.words.count
    program = arguments.words[nameCount...].map(\.text)
    if arguments.wordsBeforeDashes != nil, program.isEmpty {
      throw ShellError.badArguments("expected a program to run after --")
    }
    if let word = arguments.words[nameCount...].first(where: { $0.text == "--dry-run" }) {
      throw ShellError.badArguments(
        "--dry-run after -- would be passed to the program instead of etch",
        remedy: "move --dry-run before the -- separator", at: word)
    }
  }
}

private struct MemberRestart {
  static let watchTime = Flag.duration(
    "watch-time", default: .seconds(30),
    "how long to watch the first restarted member for crashes; later members are watched a third as long")
  /// Short, so that a quick restart is not missed.
  private static let downtimePollInterval = Duration.milliseconds(20)

  let options: RestartOptions
  let invocation: Invocation
  private var program: [String] { options.program }

  func run() async throws {
    let preflight = try await RollingOperation.preflight(for: invocation, to: "restart members")
    try invocation.refuseSingleEmbeddedNode()
    let members = try selectedMembers(in: preflight)
    invocation.informIfDistributionManagesMembers()
    try checkCanRestart(members, preflight)
    let cluster = await invocation.examiner(through: invocation.etcd).comparingDataBeforeRestart(in: preflight)
    try Task.checkCancellation()
    try await RollingOperation.run(plan(for: members, cluster), for: invocation, after: cluster) { operation in
      invocation.session.isRestartingMembers = true
      defer { invocation.session.isRestartingMembers = false }
      var done: [Member] = []
      var watchDuration = firstWatchDuration
      try await operation.forEachMember(members, action: RollingStep.restart, acceptsPause: cluster.needsEveryVoter) {
        resumePoint(done: done, remaining: $0, cluster)
      } step: { member, beforeRestart in
        let remaining = members.filter { $0 != member && !done.contains($0) }
        let earlierProgress = done.isEmpty ? "" : "restarted \(done.titles); "
        let isManual = program.isEmpty && operation.lab == nil  // `lab` controls the nodes of an embedded cluster.
        let progress =
          isManual
          ? "asked you to restart \(member.title); no completed restart was seen"
          : "began restarting \(member.title), which may still be down"
        operation.resumePoint?.done = earlierProgress + progress
        let recovery = try await restart(member, after: beforeRestart, isLast: remaining.isEmpty, on: operation)
        done.append(member)
        // Skip the stability checks if `recovery` is nil, or if a remaining member is down and so is safe to restart.
        guard let recovery, remaining.allSatisfy(recovery.works) else { return }
        operation.resumePoint?.done = "restarted \(done.titles)"
        do {
          try await operation.checkForRegression(of: member, since: beforeRestart)
          guard watchDuration > .zero else { return }
          try await operation.watch(member, since: recovery, for: watchDuration)
          try await operation.checkForRegression(of: member, since: beforeRestart)
        } catch {
          // After Ctrl-C, unlike after a failure, this member needs no second restart.
          if Task.isCancelled { operation.resumePoint = resumePoint(done: done, remaining: remaining, cluster) }
          throw error
        }
        watchDuration = .seconds((firstWatchDuration / .seconds(3)).rounded(.up))  // A third, in whole seconds.
      }
      operation.resumePoint = nil
      try await operation.waitForRequiredMembers()
      invocation.report("restarted \(done.titles)", ["restarted": .count(done.count)])
    }
  }

  private var firstWatchDuration: Duration {
    // An embedded node restarts with the same code and configuration, so there is no late failure to watch for.
    if invocation.session.node.isEmbedded, !invocation.isGiven(Self.watchTime) { return .zero }
    return invocation[Self.watchTime]
  }

  /// How to resume with the remaining members. Nil if none remain, because a bare `member restart` restarts them all.
  private func resumePoint(done: [Member], remaining: [Member], _ cluster: Observation) -> RollingOperation.ResumePoint?
  {
    if remaining.isEmpty { return nil }
    var command = ResumeCommand(
      command: .memberRestart, arguments: remaining.map(cluster.commandArgument(for:)), program: program)
    if let time = invocation.given(Self.watchTime) { command.flags = [Self.watchTime.spelling, GoValue.text(time)] }
    return RollingOperation.ResumePoint(done: done.isEmpty ? nil : "restarted \(done.titles)", command: command)
  }

  private func plan(for members: [Member], _ cluster: Observation) -> RollingOperation.Plan {
    var plan = RollingOperation.Plan(membersToStop: members)
    for member in members {
      var text = "restart \(member.title)"
      if !cluster.works(member) {
        text += " (it \(cluster.state(of: member)))"
      } else if let uptime = cluster.uptime(of: member) {
        text += " (\(uptime))"
      }
      plan.steps.append(cluster.step(text, afterLeadershipTransferFrom: member))
    }
    if options.nameCount == 0 {
      plan.warnings = cluster.members.filter(\.name.isEmpty).map {
        "\($0.title) is skipped because it has never been started"
      }
    }
    let diagnosis = Diagnosis(cluster)
    plan.warnings += diagnosis.restartWarnings + diagnosis.quotaWarnings(forRestarting: members)
    if cluster.isRaised(.nospace) {
      plan.warnings.append(
        "the cluster is refusing writes because of a NOSPACE alarm, which a restart does not clear; use `fix nospace`, "
          + "or `alarm disarm` after raising the quota")
    }
    if let reason = cluster.hashFailure { plan.warnings.append("the members' data was not compared: \(reason)") }
    if cluster.needsEveryVoter, members.contains(where: { !$0.isLearner && cluster.works($0) }) {
      plan.warnings.append("the cluster needs every member for quorum, so it will be unavailable during each restart")
    }
    return plan
  }

  /// The members to restart, in order.
  private func selectedMembers(in cluster: Observation) throws -> [Member] {
    if options.nameCount == 0 {
      // Longest uptime first, so that repeating an interrupted command begins with the members not yet restarted.
      let startTime = { (member: Member) in cluster.probe(of: member)?.startTime ?? 0 }
      let started = cluster.members.filter { !$0.name.isEmpty }
      return cluster.inRollingOrder(started.sorted { (startTime($0), $0.name) < (startTime($1), $1.name) })
    }
    var members: [Member] = []
    for word in invocation.words[..<options.nameCount] {
      var named = cluster.members.filter { $0.id == UInt64(word.text, radix: 16) }
      if named.isEmpty { named = cluster.members.filter { $0.title == word.text } }
      guard named.count == 1 else {
        let choices = cluster.members.map(cluster.commandArgument(for:)).joined(separator: ", ")
        var remedy = "specify one of these members: \(choices)"
        if program.isEmpty { remedy += "; to run a program, put it after --" }
        throw ShellError.badArguments(
          named.isEmpty ? "there is no member \(word.shown)" : "\(named.count) members are named \(word.shown)",
          remedy: remedy, at: word)
      }
      if !members.contains(named[0]) { members.append(named[0]) }
    }
    return cluster.inRollingOrder(members)
  }

  private func checkCanRestart(_ members: [Member], _ cluster: Observation) throws {
    let unreachable = members.filter { [.unreachable, .unknown].contains(cluster.condition(of: $0)) }
    if !unreachable.isEmpty, let warning = Diagnosis(cluster).restartWarnings.first {
      throw ShellError(
        "cannot restart members now", cause: "\(unreachable.titles) cannot be reached from this host, and \(warning)",
        remedy: RollingOperation.remedyForUnhealthyCluster)
    }
    guard unreachable.isEmpty else {
      throw ShellError(
        "cannot restart members now",
        cause: "\(unreachable.titles) cannot be reached from this host, so etch could not verify a restart",
        remedy: RollingOperation.remedyForUnreachableMembers)
    }
    if members.contains(where: cluster.works) {
      try RollingOperation.checkNoAdditionIsPending(to: "restart members", cluster)
    }
    // Refuse if the members might not reconnect after a restart, because a cluster of two would never regain quorum.
    if cluster.needsEveryVoter, cluster.members.count > 1, let obstacle = cluster.objectionToBreakingLinks {
      throw RollingOperation.refusal(to: "restart members", because: obstacle, cluster)
    }
    // If a member is down, check only the first restart. Down members go first, and may make later restarts safe.
    let checkable = members.allSatisfy(cluster.works) ? members[...] : members.prefix(1)
    for member in checkable {
      guard let obstacle = cluster.obstacle(toTakingDown: member, acceptsPause: cluster.needsEveryVoter) else {
        continue
      }
      throw RollingOperation.refusal(to: "restart \(member.title)", because: obstacle, cluster)
    }
  }

  // MARK: One member

  /// Restarts a member and waits for it. Returns the observation in which it was back; nil if it can't be checked yet.
  private func restart(_ member: Member, after cluster: Observation, isLast: Bool, on operation: RollingOperation)
    async throws -> Observation?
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
      let installation = invocation.session.connection.localConfiguration?.installation
      invocation.inform("restart \(member.title) on \(member.host) now", run: installation?.restartCommands ?? [])
      // A static pod has no restart command, so show how to stop and start it.
      if let installation, installation.restartCommands.isEmpty, !installation.stopCommands.isEmpty {
        invocation.show([
          ManualStep(text: "Stop its pod.", commands: installation.stopCommands),
          ManualStep(
            text: "When etch reports that it does not answer, start it.", commands: installation.startCommands),
        ])
      }
    }
    // Skip the wait if later restarts are needed to restore quorum, because this member serves no requests until then.
    if !isLast, let voters = cluster.voters, voters.up + 1 < voters.quorum {
      operation.report("\(member.title) can't be checked until there is a quorum", ["name": .text(member.title)])
      return nil
    }
    let recovered = try await operation.wait(for: member) { now in
      guard now.isBack(member) else { return "\(member.title) \(now.state(of: member))" }
      // `hasNewStartTime` is nil if the metrics are unavailable.
      let hasNewStartTime = before.flatMap { now.probe(of: member)?.isRestarted(since: $0) }
      if hasNewStartTime ?? wasDown.isSet { return nil }
      var reason = "\(member.title) has not restarted"
      if hasNewStartTime == nil { reason += " (its metrics are unavailable, so etch can miss a very quick restart)" }
      if !program.isEmpty { reason += ", although the restart program has exited" }
      return reason
    }
    if let loss = recovered.revisionLoss(of: member, since: cluster) {
      throw ShellError(
        "\(member.title) has lost data during its restart", cause: loss,
        remedy: """
          stop \(member.title), and make sure that its --data-dir is the directory that it used before. If that \
          directory is lost, see `help recovery`
          """)
    }
    operation.markProcessed(member)
    reportRecovery(of: member, as: recovered.probe(of: member), after: before, on: operation)
    return recovered
  }

  private func reportRecovery(of member: Member, as probe: Probe?, after before: Probe?, on operation: RollingOperation)
  {
    var sentence = "\(member.title) is back online"
    let version = probe?.version
    if let probe, let before, probe.metrics != nil, before.metrics != nil, probe.isEtch != before.isEtch {
      // Name the programs, because etch reports the etcd release that it emulates, which would look like a downgrade.
      let programs = [probe, before].map { $0.isEtch ? "etch" : "etcd \($0.version ?? "")" }
      sentence += ", and runs \(programs[0]) instead of \(programs[1])"
    } else if var running = version {
      if let oldVersion = before?.version, oldVersion != version { running += " instead of \(oldVersion)" }
      sentence += ", running version \(running)"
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
      group.addTask { try await invocation.run(program, adding: variables, policy: .programOnly) }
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
        "the restart program for \(member.title) timed out after \(GoValue.text(limit))",
        remedy: "make sure that the program exits after starting the member, or increase --wait-timeout")
    }
    if status != 0 {
      throw ShellError(
        "the restart program for \(member.title) failed with exit status \(status)")
    }
  }
}

extension Member {
  /// The host in the member's peer URL. Client URLs are not used, because they are often `localhost`.
  var host: String { peerUrls.lazy.compactMap { try? EtcdURL($0).host }.first ?? "" }
}

extension Invocation {
  func refuseSingleEmbeddedNode() throws(ShellError) {
    guard session.node.isEmbedded, session.node.lab == nil else { return }
    throw ShellError(
      "\(command.name) needs a cluster; this is a single embedded node",
      remedy: "connect to a cluster with --endpoints, or start an embedded cluster to practice on",
      run: [.system("etch --nodes 3")], status: ExitStatus.unsupported)
  }
}
