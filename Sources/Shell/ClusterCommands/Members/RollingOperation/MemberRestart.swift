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
    let seen = try await RollingOperation.survey(for: invocation, to: "restart members")
    try invocation.checkHasMemberProcesses()
    let members = try await chosen(in: seen)
    try check(members, seen)
    var plan = RollingOperation.Plan()
    plan.steps = members.map { member in
      let state = seen.works(member) ? seen.uptime(of: member) : "it \(seen.state(of: member))"
      return RollingOperation.handover(from: member, seen) + "restart \(member.title)"
        + (state.map { " (\($0))" } ?? "")
    }
    if nameCount == 0 {
      plan.warnings = seen.members.filter(\.name.isEmpty).map { "\($0.title) is left out: it has not been started" }
    }
    plan.warnings += Diagnosis(seen).restartWarnings
    if seen.hasNoSpare, members.contains(where: { !$0.isLearner && seen.works($0) }) {
      plan.warnings.append("no member can be spared, so the cluster pauses during each restart")
    }
    try await RollingOperation.run(plan, for: invocation, after: seen) { walk in
      var done: [Member] = []
      try await walk.visit(members, acceptsPause: seen.hasNoSpare) { waiting in
        RollingOperation.ResumePoint(
          done: done.isEmpty ? nil : "restarted: \(done.titles)",
          line: "member restart " + waiting.map(seen.word(for:)).joined(separator: " "), program: program)
      } step: { member, now in
        let isLast = done.count == members.count - 1
        let before = done.isEmpty ? "" : "restarted: \(done.titles); "
        walk.standing?.done = before + "the turn of \(member.title) has begun, so it may be down"
        try await restart(member, after: now, isLast: isLast, on: walk)
        done.append(member)
      }
      walk.standing = nil
      try await walk.checkAllWork()
      invocation.report("restarted \(done.titles)", ["restarted": .count(done.count)])
    }
  }

  /// Without names, those that have run longest come first: a repeated line then begins with the ones that were left.
  private func chosen(in seen: Observation) async throws -> [Member] {
    if nameCount == 0 {
      let started = seen.members.filter { !$0.name.isEmpty }
      return seen.inTurn(
        started.sorted { (seen.probe(of: $0)?.startTime ?? 0, $0.name) < (seen.probe(of: $1)?.startTime ?? 0, $1.name) }
      )
    }
    var members: [Member] = []
    for word in invocation.words[..<nameCount] {
      var named = seen.members.filter { $0.id == UInt64(word.text, radix: 16) }
      if named.isEmpty { named = seen.members.filter { $0.title == word.text } }
      guard named.count == 1 else {
        throw ShellError.badArguments(
          named.isEmpty ? "there is no member \(word.shown)" : "\(named.count) members are called \(word.shown)",
          remedy: "give a name or an ID: \(seen.members.map(seen.word(for:)).joined(separator: ", "))"
            + (program.isEmpty ? "; a program follows --" : ""), at: word)
      }
      if !members.contains(named[0]) { members.append(named[0]) }
    }
    return seen.inTurn(members)
  }

  private func check(_ members: [Member], _ seen: Observation) throws {
    let hidden = members.filter { [.unreachable, .unknown].contains(seen.condition(of: $0)) }
    if !hidden.isEmpty, let warning = Diagnosis(seen).restartWarnings.first {
      throw ShellError(
        "cannot restart members now", cause: "\(hidden.titles) can't be reached from here, and \(warning)",
        remedy: "mend that first: see `status`")
    }
    guard hidden.isEmpty else {
      throw ShellError(
        "cannot restart members now",
        cause: "\(hidden.titles) can't be reached from here, so no restart could be checked",
        remedy:
          "`status` shows why; give an address for each member with --endpoints, or run this where their client URLs work"
      )
    }
    if members.contains(where: seen.works) { try RollingOperation.checkNoAdditionIsOpen(to: "restart members", seen) }
    // The pause of a small cluster would not end.
    if seen.hasNoSpare, seen.members.count > 1, let obstacle = seen.objectionToBreakingLinks {
      throw RollingOperation.refusal(to: "restart members", because: obstacle, seen)
    }
    // The members that are down come first, and may make the others' turns possible.
    let sure = members.allSatisfy(seen.works) ? members[...] : members.prefix(1)
    for member in sure {
      guard let obstacle = seen.obstacle(toTurnOf: member, acceptsPause: seen.hasNoSpare) else { continue }
      throw RollingOperation.refusal(to: "restart \(member.title)", because: obstacle, seen)
    }
  }

  // MARK: One member

  private func restart(_ member: Member, after seen: Observation, isLast: Bool, on walk: RollingOperation) async throws
  {
    let before = seen.probe(of: member)
    let wasDown = Latch(before == nil)
    // Without the start time from the metrics, only a moment of silence shows a restart.
    let listener = Task {
      guard let before, before.startTime == nil, walk.lab == nil else { return }
      while (try? await Task.sleep(for: .milliseconds(20))) != nil {
        do throws(EtcdError) { _ = try await walk.etcd.status(StatusRequest(), at: before.endpoint) } catch {
          if error.code == .unavailable, !error.isRefusedAccess { return wasDown.set() }
        }
      }
    }
    defer { listener.cancel() }
    if !program.isEmpty { try await runProgram(for: member, within: walk.timeLimit) }
    if let lab = walk.lab {
      try await Self.restart(member.name, in: lab)
      wasDown.set()
    } else if program.isEmpty {
      invocation.console.writeErrorLine("restart \(member.title) on \(member.host) now")
    }
    // etcd answers nothing until enough members have started.
    if !isLast, seen.voters.map({ $0.up + 1 < $0.quorum }) == true {
      return walk.report("\(member.title) can't be checked until there is a quorum", ["name": .text(member.title)])
    }
    let back = try await walk.wait(for: member) { now in
      guard now.isBack(member) else { return "\(member.title) \(now.state(of: member))" }
      let isNew = before.flatMap { now.probe(of: member)?.isRestarted(since: $0) }
      if isNew ?? wasDown.isSet { return nil }
      return "\(member.title) has not restarted" + (isNew == nil ? ", as far as can be seen without its metrics" : "")
        + (program.isEmpty ? "" : ", though the program has ended")
    }
    walk.rely(on: member)
    let version = back.probe(of: member)?.version
    let change = before?.version.flatMap { $0 == version ? nil : " instead of \($0)" } ?? ""
    walk.report(
      "\(member.title) is back" + (version.map { ", and runs \($0)\(change)" } ?? ""),
      [
        "name": .text(member.title), "id": .text(memberText(member.id)),
        "version": version.map { .text($0) } ?? .nothing,
      ])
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
      remedy: "give --endpoints, or practise with: etch --nodes 3", status: ExitStatus.badFeature)
  }
}
