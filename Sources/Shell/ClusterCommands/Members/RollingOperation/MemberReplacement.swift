import Diagnosis
import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  package static let memberReplace = Command(
    "member replace", group: .members, summary: "Replaces a member with a new one that starts empty",
    parameters: [Parameter("member", .member), Parameter("peer_url", .url, optional: true)],
    flags: [
      RollingOperation.dryRun, Confirmation.yes, RollingOperation.timeout, MetricsURLs.flag, MemberRejoin.movesOldData,
    ],
    details: """
      Use this command when a member's data is lost or corrupt, or to move a member to another host. Specify the
      member by name or ID. etch removes the member, adds it back as a learner, and prints its startup settings. Start
      the member with those settings and an empty data directory. etch promotes it to a voting member once it has
      caught up with the leader.

      While it waits, etch prints the steps for the member's machine. One of them is this command with --move-old-data,
      which only moves the data aside. It refuses unless the data's member has left the cluster and has exited.

      To move a member, also specify its new peer URL. If the old member is still working, it is removed only after
      the new member has been promoted.

      The command makes no changes if the cluster would lose quorum, if another member is down, or if the new member
      would copy its data from a leader that disagrees with the other members. If it fails partway or you press
      Ctrl-C, it prints a command that resumes the replacement. In an embedded cluster, etch starts the new node for
      you.
      """,
    examples: ["member replace node-b --dry-run", "member replace node-b http://10.0.0.4:2380"], effects: .administers
  ) { try await MemberReplacement.replace(for: $0) }
}

/// Performs `member replace` and `member add --wait`. In the ``Replacement`` that describes the change, `old` is the
/// member to remove, and `new` is nil unless an earlier run has already added the new member.
struct MemberReplacement {
  /// How long to retry a membership change. etcd rejects changes until all members have been connected for 5 seconds.
  private static let membershipChangeTimeout = Duration.seconds(30)

  private let invocation: Invocation
  private let replacement: Replacement
  /// The user's command, which resumes the operation in most states.
  private let originalCommand: ResumeCommand

  private var name: String { replacement.name }
  private var urls: String { replacement.urls.joined(separator: ",") }
  private var console: Console { invocation.console }

  static func replace(for invocation: Invocation) async throws {
    let member = invocation.words[0].text
    let urlArgument = invocation.words.dropFirst().first
    if invocation.isGiven(MemberRejoin.movesOldData) {
      return try await MemberRejoin(name: member, invocation: invocation).moveOldData()
    }
    let urls = try urlArgument.map { try normalized(invocation.peerURLs($0.text, from: $0)) }
    let cluster = try await RollingOperation.preflight(for: invocation, to: "replace a member")
    try invocation.refuseSingleEmbeddedNode()
    // Two embedded nodes can't share a name, so the new one is named after its host.
    var name: String?
    if invocation.session.node.lab != nil, let urls { name = try EtcdURL(urls[0]).host }
    let replacement = try Replacement(of: member, at: urls, named: name, in: cluster)
    let addsBeforeRemoving = !replacement.removesFirst && replacement.new == nil
    if let name, addsBeforeRemoving, cluster.members.contains(where: { $0.name == name }) {
      throw ShellError.badArguments(
        "a node named \(name) already exists",
        remedy: "embedded nodes are named after their host, so use a peer URL with a different host name",
        at: urlArgument)
    }
    // Resume by name if possible, because the replacement gets a new ID.
    let memberArgument = replacement.old.map(cluster.commandArgument(for:)) ?? member
    let originalCommand = ResumeCommand(
      command: .memberReplace, arguments: [memberArgument] + invocation.words.dropFirst().map(\.text))
    try await MemberReplacement(invocation: invocation, replacement: replacement, originalCommand: originalCommand).run(
      after: cluster)
  }

  static func add(_ options: MemberAddOptions, for invocation: Invocation) async throws {
    let name = invocation.words[0].text
    let urls = try normalized(options.peerURLs)
    let cluster = try await RollingOperation.preflight(for: invocation, to: "add a member")
    if invocation.session.canGrow {
      // Check the name here, because `Replacement` would suggest `member replace`, which a standalone node lacks.
      try MemberAddition(invocation: invocation).checkIsNewName(name, among: cluster.members)
    } else {
      try invocation.refuseSingleEmbeddedNode()
    }
    let replacement = try Replacement(adding: name, at: urls, promoting: !options.isLearner, in: cluster)
    let addition = MemberReplacement(
      invocation: invocation, replacement: replacement, originalCommand: replacement.additionCommand)
    try await addition.run(after: cluster)
  }

  private static func normalized(_ urls: [String]) throws -> [String] { try EtcdURL.peerURLs(urls).map(\.text) }

  private func run(after preflight: Observation) async throws {
    invocation.informIfDistributionManagesMembers()
    let cluster = try await checkingData(in: preflight)
    try await RollingOperation.run(plan(for: cluster), for: invocation, after: cluster) { operation in
      var new = try await registerLearner(on: operation)
      try Task.checkCancellation()
      try await start(new, on: operation)
      new = try await waitAndPromote(new, on: operation)
      if let old = replacement.old, !replacement.removesFirst {
        operation.resumePoint = RollingOperation.ResumePoint(
          done: "promoted the new \(name); the old member has not been removed yet", command: originalCommand)
        try await prepare(for: .remove(old), on: operation)
        try await withoutInterruption { try await remove(old, on: operation, interruptedBy: $0) }
      }
      operation.resumePoint = nil
      try await operation.waitForRequiredMembers()
      let role = new.isLearner ? "a learner, and has caught up" : "a voting member"
      invocation.report(
        "\(new.title) is \(role)",
        [
          "id": .text(memberText(new.id)), "name": .text(new.title), "peer_urls": .texts(new.peerUrls),
          "learner": .flag(new.isLearner),
        ])
      if replacement.old != nil || invocation.command === Command.memberReplace, cluster.isRaised(.corrupt) {
        console.writeErrorLine(
          "the CORRUPT alarm is still active; disarm it after `health` confirms that all members have the same data")
        console.writeErrorLine("  " + invocation.session.formatted("alarm disarm"))
      }
    }
  }

  /// Adds the members' hashes to an observation, and throws if the new member might copy corrupt data.
  private func checkingData(in preflight: Observation) async throws -> Observation {
    guard replacement.needsStarting else { return preflight }
    let cluster = await invocation.examiner(through: invocation.etcd).comparingData(in: preflight)
    try Task.checkCancellation()
    // Refuse only before the addition. A learner that was already added gets the data whether or not etch waits for it.
    guard replacement.new == nil, let hazard = Diagnosis(cluster).hazard(before: .add(replacing: replacement.old))
    else { return cluster }
    throw ShellError(
      "the new \(name) would copy the leader's data, which may be corrupt", cause: hazard.finding.text,
      remedy: hazard.finding.remedy, run: hazard.finding.commands)
  }

  private func plan(for cluster: Observation) -> RollingOperation.Plan {
    var plan = RollingOperation.Plan(
      steps: steps(cluster), warnings: replacement.warnings + Diagnosis(cluster).restartWarnings,
      notes: replacement.notes)
    if let old = replacement.old { plan.membersToStop = [old] }
    guard replacement.needsStarting else { return plan }
    plan.needsCluster = true
    if invocation.session.connection.localConfiguration?.installation?.isKubeadm == true {
      plan.notes.append(
        """
        these steps need etcd's manifest on the member's node. For a newly installed node, remove any member at its \
        address and use `kubeadm join --control-plane` instead
        """)
    }
    if let warning = cluster.uncomparedDataWarning { plan.warnings.append(warning) }
    if invocation.session.node.isEmbedded { return plan }
    var peers = cluster.members.filter { $0 != replacement.new }
    if replacement.removesFirst { peers.removeAll { $0 == replacement.old } }
    plan.peerURLWarnings = PeerURLWarning.all(forAdding: replacement.urls, to: peers)
    return plan
  }

  private func steps(_ cluster: Observation) -> [String] {
    let needsAdding = replacement.new == nil
    let needsPromoting = replacement.promotes && (replacement.new?.isLearner ?? true)

    // Leadership is transferred just before the first membership change.
    var pendingTransferSource = replacement.old
    var steps: [String] = []
    func appendMembershipChange(_ text: String) {
      steps.append(cluster.step(text, afterLeadershipTransferFrom: pendingTransferSource))
      pendingTransferSource = nil
    }

    if let old = replacement.old, replacement.removesFirst { appendMembershipChange(removalStep(of: old, cluster)) }
    if needsAdding { appendMembershipChange("add \(name) at \(urls) as a learner") }
    if replacement.needsStarting { steps.append(startStep) }
    steps.append(
      needsPromoting ? "promote \(name) when it has caught up" : "wait until \(name) has caught up")
    if let old = replacement.old, !replacement.removesFirst { appendMembershipChange(removalStep(of: old, cluster)) }
    return steps
  }

  private var startStep: String {
    let start = "start \(name) with an empty data directory"
    if invocation.session.node.isEmbedded { return start }
    return "wait for you to \(start)"
  }

  private func removalStep(of old: Member, _ cluster: Observation) -> String {
    var text = "remove \(old.title) at \(old.peerUrls.joined(separator: ","))"
    if !cluster.works(old) { text += ", which \(cluster.state(of: old))" }
    return text
  }

  // MARK: Steps

  /// Adds the learner unless it already exists. Removes the old member first if the replacement requires that.
  private func registerLearner(on operation: RollingOperation) async throws -> Member {
    operation.resumePoint = RollingOperation.ResumePoint(command: originalCommand)
    if let old = replacement.old, replacement.removesFirst { try await prepare(for: .remove(old), on: operation) }
    if replacement.new == nil { try await prepare(for: .add(replacing: replacement.old), on: operation) }
    // Defer Ctrl-C between the removal and the addition, when the cluster has no record of the member's name or URL.
    return try await withoutInterruption { interruption in
      if let old = replacement.old, replacement.removesFirst {
        try await remove(old, on: operation, interruptedBy: interruption)
        operation.resumePoint = RollingOperation.ResumePoint(
          done: "removed \(old.title)", command: replacement.additionCommand)
      }
      let new: Member
      if let existing = replacement.new {
        new = existing
      } else {
        new = try await add(on: operation, interruptedBy: replacement.removesFirst ? nil : interruption)
      }
      operation.resumePoint = resumePointAfterAddition
      return new
    }
  }

  private var resumePointAfterAddition: RollingOperation.ResumePoint {
    var changes: [String] = []
    if let old = replacement.old, replacement.removesFirst { changes.append("removed the old \(old.title)") }
    if replacement.new == nil { changes.append("added the new \(name) as a learner") }
    let isRemovalPending = replacement.old != nil && !replacement.removesFirst
    // Resume with `member add` unless the old member still has to be removed. If the new member is already promoted,
    // `member replace` would replace it again.
    return RollingOperation.ResumePoint(
      done: changes.isEmpty ? nil : changes.joined(separator: " and "),
      command: isRemovalPending ? originalCommand : replacement.additionCommand)
  }

  /// Waits until the step is safe. Obstacles to removing the old member count only if that removal is the next
  /// membership change: either it comes first, or the new member is already a voter.
  private func prepare(for step: RollingStep, on operation: RollingOperation) async throws {
    if let old = step.member { operation.stopRequiring(old) }
    try await operation.prepare(for: step) { cluster in
      let isRemovalNext = replacement.removesFirst || cluster.member(at: replacement.urls)?.isLearner == false
      guard isRemovalNext, let old = step.member else { return nil }
      if cluster.endpointForChange(avoiding: old.id) == nil {
        return "no other member is reachable from this host; pass another member's client URL with --endpoints"
      }
      return cluster.obstacle(toRemoving: old)
    }
  }

  private func remove(_ old: Member, on operation: RollingOperation, interruptedBy interruption: Latch) async throws {
    invocation.session.isRestartingMembers = operation.lab != nil
    defer { invocation.session.isRestartingMembers = false }
    try await changeMembership(on: operation, avoiding: old.id, interruptedBy: interruption) { cluster in
      !cluster.members.contains { $0.id == old.id }
    } by: { endpoint in
      _ = try await operation.etcd.call(RPCs.memberRemove, .with { $0.id = old.id }, at: endpoint)
    }
    operation.report("removed \(old.title) with ID \(memberText(old.id))", ["removed": .text(memberText(old.id))])
    guard let lab = operation.lab else { return }
    // A node that is paused or cut off doesn't learn of its removal, so it has to be killed.
    let killDeadline = ContinuousClock.now + .seconds(1)
    while let node = lab.members.first(where: { $0.id == old.id }) {
      if node.condition == .paused || .now > killDeadline { try? await lab.perform(.kill(node.name)) }
      try await Task.sleep(for: .milliseconds(10))
    }
  }

  private func add(on operation: RollingOperation, interruptedBy interruption: Latch?) async throws -> Member {
    let cluster = try await changeMembership(on: operation, interruptedBy: interruption) {
      $0.member(at: replacement.urls) != nil
    } by: { endpoint in
      let request = MemberAddRequest.with {
        $0.peerUrls = replacement.urls
        $0.isLearner = true
      }
      _ = try await operation.etcd.call(RPCs.memberAdd, request, at: endpoint)
    }
    let new = cluster.member(at: replacement.urls)!
    operation.report("added \(name) as a learner with ID \(memberText(new.id))", ["added": .text(memberText(new.id))])
    return new
  }

  /// Retries a membership change until the member list shows it, because a failed call may still have been applied.
  @discardableResult
  private func changeMembership(
    on operation: RollingOperation, avoiding member: UInt64? = nil, interruptedBy interruption: Latch?,
    until isApplied: (Observation) -> Bool,
    by call: (String) async throws -> Void
  ) async throws -> Observation {
    var isAccepted = false
    // The closure runs for each new observation, and returns the reason to keep waiting, or nil when it is done.
    return try await operation.wait(atMost: Self.membershipChangeTimeout) { cluster in
      guard let endpoint = cluster.endpointForChange(avoiding: member) else {
        return cluster.unavailableVotersText() ?? "no member is responding"
      }
      if isApplied(cluster) { return nil }
      if !isAccepted, let interruption, interruption.isSet { throw CancellationError() }
      do {
        if !isAccepted { try await call(endpoint) }
        isAccepted = true
      } catch let error as EtcdError {
        if error.is(.unhealthy, .memberNotEnoughStarted) {
          if let absences = cluster.unavailableVotersText(except: member) {
            return "\(absences); etcd rejects membership changes until the cluster is healthy"
          }
          return "etcd rejects membership changes until all members have been connected for five seconds"
        }
        if error.is(.tooManyLearners) { throw error.naming(learnersAmong: cluster.members, in: invocation.session) }
        guard error.isTransient || error.is(.memberNotFound, .peerURLExists) else { throw error }
        return error.message
      }
      return "the membership change is not yet visible in the member list"
    }
  }

  private func start(_ new: Member, on operation: RollingOperation) async throws {
    guard new.name.isEmpty else { return }  // A member that has a name has already started.
    invocation.session.recordAddedMember(new.id, name)
    if let lab = operation.lab {
      lab.name(new.id, name)
      if lab.members.contains(where: { $0.id == new.id && $0.condition == .up }) { return }
      return try await lab.perform(.start(name))
    }
    let cluster = try await operation.wait(atMost: Self.membershipChangeTimeout) { cluster in
      cluster.members.contains { $0.id == new.id } ? nil : "the new member is not yet visible in the member list"
    }
    showStartSettings(of: new, in: cluster)
  }

  private func showStartSettings(of new: Member, in cluster: Observation) {
    let steps = MemberRejoin(name: name, invocation: invocation).steps(for: new, in: cluster)
    // Print etcdctl's four settings for scripts, or if there are no steps. A person finds all settings in the steps.
    if steps.isEmpty || !invocation.personReadsResults || invocation.format != .simple {
      reportSettings(of: new, in: cluster)
    }
    if steps.isEmpty { return }
    invocation.inform("Leave this command running, and follow these steps in another terminal:")
    invocation.show(steps)
  }

  private func reportSettings(of new: Member, in cluster: Observation) {
    let settings = StartSettings(for: new, named: name, in: cluster)
    console.writeErrorLine("start \(name) on \(new.host) with an empty data directory and these settings:")
    let lines = settings.lines(for: invocation.audience)
    invocation.reportRow(["settings": .texts(settings.assignments)]) { lines.forEach(console.writeLine) }
    // JSON output is complete only after the member has started, so also print the settings, unwrapped, to stderr.
    if invocation.format == .json { for line in lines { console.writeError(line + "\n") } }
    console.flush()
  }

  /// Waits until the new member has caught up, and promotes it unless it is meant to remain a learner.
  private func waitAndPromote(_ new: Member, on operation: RollingOperation) async throws -> Member {
    // Under load the log keeps growing, so the learner only has to reach the index of the previous poll.
    var previousIndex: UInt64?
    var member = new
    var advice = JoinAdvice(for: name, on: operation)
    let lastObservation = try await operation.wait(for: new) { cluster in
      guard let endpoint = cluster.endpointForChange() else {
        return cluster.unavailableVotersText() ?? "no member is responding"
      }
      guard let listed = cluster.members.first(where: { $0.id == new.id }) else {
        throw ShellError(
          "the new member \(name) was removed while etch was waiting for it")
      }
      member = listed
      if operation.lab == nil { advice.update(for: member, in: cluster) }
      let targetIndex = previousIndex ?? cluster.newestIndex
      previousIndex = cluster.newestIndex
      if let obstacle = cluster.obstacle(toPromoting: member, reaching: targetIndex) { return obstacle }
      guard replacement.promotes, member.isLearner else { return nil }
      do throws(EtcdError) {
        _ = try await operation.etcd.call(RPCs.memberPromote, .with { $0.id = new.id }, at: endpoint)
        return "the promotion is not yet visible in the member list"
      } catch {
        if error.is(.memberLearnerNotReady) { return "\(member.title) is catching up with the leader" }
        guard error.isTransient || error.is(.memberNotLearner, .memberNotEnoughStarted) else { throw error }
        return error.message
      }
    }
    operation.markProcessed(member)
    if let probe = lastObservation.probe(of: member) { try await operation.addEndpoint(of: probe) }
    return member
  }

  /// Keeps Ctrl-C from cancelling a change in progress. Ctrl-C sets the latch, and `body` decides where to stop.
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
  /// The command that adds the new member, or resumes adding it.
  fileprivate var additionCommand: ResumeCommand {
    let flags = promotes ? ["--wait"] : ["--wait", "--learner"]
    return ResumeCommand(command: .memberAdd, arguments: [name, urls.joined(separator: ",")], flags: flags)
  }
}

extension EtcdError {
  /// True for errors caused by an election or by a busy member.
  fileprivate var isTransient: Bool { code == .unavailable || code == .deadlineExceeded || self.is(.notLeader) }
}
