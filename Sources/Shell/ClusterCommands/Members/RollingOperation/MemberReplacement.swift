import Diagnosis
import EtcdAPI
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  package static let memberReplace = Command(
    "member replace", group: .members, summary: "Replaces a lost, damaged or moving member by one with fresh data",
    parameters: [Parameter("member", .member), Parameter("peer_url", .url, optional: true)],
    flags: [RollingOperation.dryRun, Confirmation.yes, RollingOperation.timeout, MetricsURLs.flag],
    details: """
      Takes a member's ID or name. Removes the member, adds it again as a learner, and prints the settings with which you
      start it on an empty data folder. When it has caught up, it is promoted. The nodes of an embedded cluster are
      started by etch.

      With a new peer URL, a member that works stays until the new one has its vote. Nothing is changed if the quorum
      would be lost, or if another member is down. After Ctrl-C, the same line goes on where things stand.
      """,
    examples: ["member replace node-b --dry-run", "member replace node-b http://10.0.0.4:2380"], effects: .administers
  ) { try await MemberReplacement.replace(for: $0) }
}

/// Carries out a ``Replacement`` on a ``RollingOperation``, for `member replace` and `member add --wait`.
struct MemberReplacement {
  /// etcd changes its members only when all have been connected for five seconds.
  private static let changeTime = Duration.seconds(30)

  private let invocation: Invocation
  private let replacement: Replacement
  /// The command that was given, without its flags.
  private let line: String

  private var name: String { replacement.name }
  private var urls: String { replacement.urls.joined(separator: ",") }
  private var console: Console { invocation.console }

  static func replace(for invocation: Invocation) async throws {
    let words = invocation.words
    let urls = words.count > 1 ? try normalized(invocation.peerURLs(words[1].text, from: words[1])) : nil
    let seen = try await RollingOperation.survey(for: invocation, to: "replace a member")
    try invocation.checkHasMemberProcesses()
    // Two embedded nodes can't share a name, so the new one is named after its host.
    let name = invocation.session.node.lab == nil ? nil : try urls.map { try EtcdURL($0[0]).host }
    let replacement = try Replacement(of: words[0].text, at: urls, named: name, in: seen)
    if let name, !replacement.removesFirst, replacement.new == nil, seen.members.contains(where: { $0.name == name }) {
      throw ShellError.badArguments(
        "there is a node \(name) already", remedy: "give a URL with another host", at: words[1])
    }
    // The name outlasts the ID.
    let word = replacement.old.map(seen.word(for:)) ?? words[0].text
    let line = (["member", "replace", word] + words.dropFirst().map(\.text)).map { Quoting.quoted($0.utf8) }
    try await MemberReplacement(
      invocation: invocation, replacement: replacement, line: line.joined(separator: " ")
    )
    .run(after: seen)
  }

  static func add(for invocation: Invocation) async throws {
    let (name, urls) = (invocation.words[0].text, try normalized(invocation.peerURLs()))
    let seen = try await RollingOperation.survey(for: invocation, to: "add a member")
    try invocation.checkHasMemberProcesses()
    let replacement = try Replacement(adding: name, at: urls, promoting: !invocation[Command.isLearner], in: seen)
    try await MemberReplacement(invocation: invocation, replacement: replacement, line: replacement.addition).run(
      after: seen)
  }

  private static func normalized(_ urls: [String]) throws -> [String] { try EtcdURL.ofMember(urls).map(\.text) }

  private func run(after seen: Observation) async throws {
    let plan = RollingOperation.Plan(
      steps: steps(seen), warnings: replacement.warnings + Diagnosis(seen).restartWarnings)
    try await RollingOperation.run(plan, for: invocation, after: seen) { walk in
      var new = try await makePlace(on: walk)
      try Task.checkCancellation()
      try await start(new, on: walk)
      new = try await promote(new, on: walk)
      if let old = replacement.old, !replacement.removesFirst {
        walk.standing = RollingOperation.ResumePoint(
          done: "the new \(name) has its vote, and the old one is still a member", line: line)
        try await relieve(old, on: walk)
        try await withoutInterruption { try await remove(old, on: walk, unless: $0) }
      }
      walk.standing = nil
      try await walk.checkAllWork()
      let role = new.isLearner ? "a learner, and has caught up" : "a voting member"
      invocation.report(
        "\(new.title) is \(role)",
        [
          "id": .text(memberText(new.id)), "name": .text(new.title), "peer_urls": .texts(new.peerUrls),
          "learner": .flag(new.isLearner),
        ])
      if replacement.old != nil || invocation.command === Command.memberReplace, seen.isRaised(.corrupt) {
        console.writeErrorLine(
          "the alarm CORRUPT stays; when `health` finds that the members agree, run `alarm disarm`")
      }
    }
  }

  private func steps(_ seen: Observation) -> [String] {
    let new = replacement.new
    let handover = replacement.old.map { RollingOperation.handover(from: $0, seen) } ?? ""
    // As in `makePlace`.
    let isHandoverFirst = !replacement.removesFirst && new == nil
    let removal = replacement.old.map { old in
      let state = seen.works(old) ? "" : ", which \(seen.state(of: old))"
      return (isHandoverFirst ? "" : handover) + "remove \(old.title) at \(old.peerUrls.joined(separator: ","))\(state)"
    }
    let starter = invocation.session.node.lab == nil ? "wait until you have started it" : "start it"
    return [
      replacement.removesFirst ? removal : nil,
      new == nil ? (isHandoverFirst ? handover : "") + "add \(name) at \(urls) as a learner" : nil,
      new?.name.isEmpty != false ? "\(starter) with an empty data folder" : nil,
      replacement.promotes && new?.isLearner != false
        ? "promote \(name) when it has caught up" : "wait until \(name) has caught up",
      replacement.removesFirst ? nil : removal,
    ].compactMap(\.self)
  }

  // MARK: Steps

  /// Adds the learner, after the removal if that comes first.
  private func makePlace(on walk: RollingOperation) async throws -> Member {
    walk.standing = RollingOperation.ResumePoint(line: line)
    // The leader sends its data to the new member, and the old one's may be wrong.
    if let old = replacement.old, replacement.removesFirst || replacement.new == nil {
      try await relieve(old, on: walk)
    }
    // Between these two changes, the cluster shows neither the name nor the URL.
    return try await withoutInterruption { interruption in
      if let old = replacement.old, replacement.removesFirst {
        try await remove(old, on: walk, unless: interruption)
        walk.standing = RollingOperation.ResumePoint(
          done: "\(old.title) is removed", line: replacement.addition)
      }
      let stop = replacement.removesFirst ? nil : interruption
      let new = if let new = replacement.new { new } else { try await add(on: walk, unless: stop) }
      // After the promotion, `member replace` would begin again, and `member add` wouldn't.
      let removal = replacement.old.map { replacement.removesFirst ? "the old \($0.title) is removed, and " : "" } ?? ""
      walk.standing = RollingOperation.ResumePoint(
        done: removal + "the new \(name) is \(new.isLearner ? "a learner" : "added")",
        line: replacement.old != nil && !replacement.removesFirst ? line : replacement.addition)
      return new
    }
  }

  private func relieve(_ old: Member, on walk: RollingOperation) async throws {
    walk.forget(old)
    _ = try await walk.relieve(old) { seen in
      let isRemovalNext = replacement.removesFirst || seen.member(at: replacement.urls)?.isLearner == false
      guard isRemovalNext else { return nil }
      return seen.endpointForChange(avoiding: old.id) == nil
        ? "no other member can be reached from here; give one with --endpoints" : seen.obstacle(toRemoving: old)
    }
  }

  private func remove(_ old: Member, on walk: RollingOperation, unless interruption: Latch) async throws {
    try await change(on: walk, avoiding: old.id, unless: interruption) {
      !$0.members.contains { $0.id == old.id }
    } by: { endpoint in
      _ = try await walk.etcd.call(RPCs.memberRemove, .with { $0.id = old.id }, at: endpoint)
    }
    walk.report("removed \(old.title) with ID \(memberText(old.id))", ["removed": .text(memberText(old.id))])
    guard let lab = walk.lab else { return }
    // A node that is paused or cut off doesn't learn of its removal.
    let patience = ContinuousClock.now + .seconds(1)
    while let node = lab.members.first(where: { $0.id == old.id }) {
      if node.condition == .paused || .now > patience { try? await lab.perform(.kill(node.name)) }
      try await Task.sleep(for: .milliseconds(10))
    }
  }

  private func add(on walk: RollingOperation, unless interruption: Latch?) async throws -> Member {
    let seen = try await change(on: walk, unless: interruption) {
      $0.member(at: replacement.urls) != nil
    } by: { endpoint in
      let request = MemberAddRequest.with { ($0.peerUrls, $0.isLearner) = (replacement.urls, true) }
      _ = try await walk.etcd.call(RPCs.memberAdd, request, at: endpoint)
    }
    let new = seen.member(at: replacement.urls)!
    walk.report("added \(name) as a learner with ID \(memberText(new.id))", ["added": .text(memberText(new.id))])
    return new
  }

  /// Repeats a change of the members until the list shows it, because an error doesn't tell whether it was made.
  @discardableResult
  private func change(
    on walk: RollingOperation, avoiding member: UInt64? = nil, unless interruption: Latch?,
    until isMade: (Observation) -> Bool,
    by call: (String) async throws -> Void
  ) async throws -> Observation {
    var isAccepted = false
    return try await walk.wait(atMost: Self.changeTime) { seen in
      guard let endpoint = seen.endpointForChange(avoiding: member) else {
        return seen.absences() ?? "no member answers"
      }
      if isMade(seen) { return nil }
      if !isAccepted, interruption?.isSet == true { throw CancellationError() }
      do {
        if !isAccepted { try await call(endpoint) }
        isAccepted = true
      } catch let error as EtcdError {
        if error.is(.unhealthy, .memberNotEnoughStarted) {
          return seen.absences(except: member).map { "\($0), and etcd changes no member meanwhile" }
            ?? "etcd changes its members only when all have been connected for five seconds"
        }
        if error.is(.tooManyLearners) {
          throw error.explained(remedy: "promote or remove \(seen.members.filter(\.isLearner).titles) first")
        }
        guard error.isPassing || error.is(.memberNotFound, .peerURLExists) else { throw error }
        return error.message
      }
      return "the members have not learnt of the change"
    }
  }

  private func start(_ new: Member, on walk: RollingOperation) async throws {
    guard new.name.isEmpty else { return }
    invocation.session.nameMember(new.id, name)
    if let lab = walk.lab {
      lab.name(new.id, name)
      if lab.members.contains(where: { $0.id == new.id && $0.condition == .up }) { return }
      return try await lab.perform(.start(name))
    }
    let seen = try await walk.wait(atMost: Self.changeTime) { seen in
      seen.members.contains { $0.id == new.id } ? nil : "no member lists the new one"
    }
    // etcd tells the members of this list apart by their names, and matches them with the cluster's by their URLs.
    let cluster = seen.members.map { member in
      let label = member.id == new.id ? name : member.name == name ? memberText(member.id) : seen.word(for: member)
      return (label, member.peerUrls)
    }
    let settings = StartSettings(name: name, peerURLs: new.peerUrls, cluster: cluster)
    let isInPlace = replacement.old?.peerUrls == new.peerUrls
    console.writeErrorLine(
      (isInPlace ? "stop the old \(name) if it runs, and move its data folder away. Then start" : "start")
        + " \(name) on \(new.host) with an empty data folder and these settings:")
    invocation.reportRow(["settings": .texts(settings.assignments)]) { settings.lines.forEach(console.writeLine) }
    // With -w json, the document ends only after the member has started.
    if invocation.format == .json { settings.lines.forEach(console.writeErrorLine) }
    console.flush()
  }

  /// Waits until the new member has caught up, and gives it its vote.
  private func promote(_ new: Member, on walk: RollingOperation) async throws -> Member {
    var index: UInt64?
    var member = new
    let last = try await walk.wait(for: new) { seen in
      guard let endpoint = seen.endpointForChange() else { return seen.absences() ?? "no member answers" }
      guard let listed = seen.members.first(where: { $0.id == new.id }) else {
        throw ShellError("the new \(name) has been removed meanwhile")
      }
      member = listed
      defer { index = seen.newestIndex }
      if let obstacle = seen.obstacle(toPromoting: member, reaching: index ?? seen.newestIndex) { return obstacle }
      guard replacement.promotes, member.isLearner else { return nil }
      do throws(EtcdError) {
        _ = try await walk.etcd.call(RPCs.memberPromote, .with { $0.id = new.id }, at: endpoint)
        return "the members have not learnt of the promotion"
      } catch {
        if error.is(.memberLearnerNotReady) { return "\(member.title) is catching up" }
        guard error.isPassing || error.is(.memberNotLearner, .memberNotEnoughStarted) else { throw error }
        return error.message
      }
    }
    walk.rely(on: member)
    if let probe = last.probe(of: member) { try await walk.use(probe) }
    return member
  }

  /// Keeps Ctrl-C from cancelling a change that is under way. `body` is told of it, and decides where to stop.
  private func withoutInterruption<Value: Sendable>(
    _ body: @escaping @Sendable (_ interruption: Latch) async throws -> Value
  ) async throws -> Value {
    let interruption = Latch(false)
    return try await withTaskCancellationHandler {
      try await Task { try await body(interruption) }.value
    } onCancel: {
      interruption.set()
    }
  }
}

extension Replacement {
  /// The line that adds the new member, or goes on with it.
  fileprivate var addition: String {
    let words = [name, urls.joined(separator: ",")].map { Quoting.quoted($0.utf8) }
    return "member add \(words.joined(separator: " ")) --wait" + (promotes ? "" : " --learner")
  }
}

extension EtcdError {
  /// True for the errors of an election, or of a member that is busy.
  fileprivate var isPassing: Bool { code == .unavailable || code == .deadlineExceeded || self.is(.notLeader) }
}
