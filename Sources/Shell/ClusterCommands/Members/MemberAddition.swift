import Diagnosis
import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal

/// `member add` without `--wait`, as in etcdctl: a voting member counts toward quorum immediately.
struct MemberAddition {
  let invocation: Invocation
  private var session: Session { invocation.session }
  private var console: Console { invocation.console }

  func run(_ options: MemberAddOptions) async throws {
    let urls = options.peerURLs
    let name = invocation.words[0].text
    invocation.informIfDistributionManagesMembers()
    let members = try await currentMembers()
    // Check the peer URLs first. If the addition loses quorum, a wrong URL can no longer be corrected.
    let urlWarnings = session.node.isEmbedded ? [] : PeerURLWarning.all(forAdding: urls, to: members)
    try invocation.warn(of: urlWarnings)
    // Adding a second voter loses quorum until it starts. By default, etcd refuses other additions that lose quorum.
    let isSecondVoter = !options.isLearner && members.count { !$0.isLearner } == 1
    let isInteractiveLab = session.isTypedAtPrompt && session.node.lab != nil  // A lab is an embedded cluster.
    // `canGrow` means that this command may turn a standalone embedded node into an embedded cluster.
    if session.canGrow || isInteractiveLab { try checkIsNewName(name, among: members) }
    if isSecondVoter, session.canGrow, session.isTypedAtPrompt {
      if !session.jobs.all.isEmpty {
        invocation.note(
          "locks and leases end if the cluster has no quorum for longer than their TTL; --wait avoids that")
      }
      try await invocation.confirm(
        "Two members need each other for quorum, so nothing will work until you start \(name). Add the member?")
    } else if isSecondVoter {
      invocation.note("quorum will be 2 of 2 members, so writes will fail until you start \(name)")
      try await invocation.confirm("With --learner or --wait, writes continue. Add the member anyway?")
    } else if !urlWarnings.isEmpty {
      try await invocation.confirm("Add the member anyway?")
    }
    let request = MemberAddRequest.with {
      $0.peerUrls = urls
      $0.isLearner = options.isLearner
    }
    let response = try await addWhenHealthy(request, to: members)
    session.node.lab?.name(response.member.id, name)
    session.recordAddedMember(response.member.id, name)
    try await invocation.show(.memberAdd(response)) { try await showSettings(of: name, at: urls, response) }
    if !isSecondVoter { warnOfLostQuorum(response, added: name) }
  }

  /// The members to check the addition against. Empty if no checks apply, or if the member list is unavailable.
  private func currentMembers() async throws(EtcdError) -> [Member] {
    let canAddMembers = !session.node.isEmbedded || session.node.lab != nil || session.canGrow
    guard session.conventions.helpsWithMembers, canAddMembers else { return [] }
    do {
      return try await invocation.etcd.memberList(MemberListRequest()).members
    } catch {
      // Fail now on a connection error, because trying again would only double the wait for the same error.
      if error.connectionProblem != nil { throw error }
      return []
    }
  }

  /// Rejects an empty or duplicate name. `lab start` could not start such a member, so quorum might never return.
  func checkIsNewName(_ name: String, among members: [Member]) throws(ShellError) {
    let word = invocation.words[0]
    if name.isEmpty { throw .badArguments("the name of the member is empty", at: word) }
    guard members.contains(where: { session.name(of: $0) == name }) else { return }
    throw .badArguments("a member named \(word.shown) already exists", remedy: "choose another name", at: word)
  }

  private func showSettings(of name: String, at urls: [String], _ response: MemberAddResponse) async throws {
    let isV2Style = !invocation.isGiven(Command.peerURLs)  // `member add NAME URL` is the syntax of etcdctl v2.
    if isV2Style {
      console.writeLine("Added member named \(name) with ID \(memberText(response.member.id)) to cluster")
    } else {
      try await invocation.show(.memberAdd(response))
    }
    let cluster = response.members.map { (session.name(of: $0) ?? "", $0.peerUrls) }
    console.writeLine("")
    let settings = StartSettings(name: name, peerURLs: isV2Style ? nil : urls, cluster: cluster)
    settings.lines(for: invocation.audience).forEach(console.writeLine)
    // Omit the hint in one-shot mode, where the embedded cluster stops after this command.
    if session.node.lab != nil, session.mode != .oneShot {
      console.writeErrorLine("to start the new member in the embedded cluster:")
      console.writeErrorLine("  " + session.formatted("lab start \(operands: [name.utf8])"))
    }
  }

  /// Adds a member. Retries while etcd refuses because another member was just added, so that scripts don't need to
  /// sleep. There are no retries when etch is invoked as `etcdctl`.
  private func addWhenHealthy(_ request: MemberAddRequest, to members: [Member]) async throws -> MemberAddResponse {
    var deadline: ContinuousClock.Instant?
    var announcedReasons: Set<String> = []
    while true {
      do throws(EtcdError) {
        return try await invocation.etcd.memberAdd(request)
      } catch {
        // A standalone node returns `unimplemented` only for a valid request. Convert the node to a cluster and retry.
        if error.code == .unimplemented, session.canGrow {
          try await session.growIntoCluster(toBecome: 2)
          continue
        }
        if error.code == .unimplemented, session.node.isEmbedded { throw explained(forStandaloneNode: error) }
        if error.is(.tooManyLearners) { throw error.naming(learnersAmong: members, in: session) }
        guard let reason = reasonToWait(after: error) else { throw error }
        // Each reason extends the wait once, so that alternating reasons can't make it endless.
        if !announcedReasons.contains(reason) {
          console.writeErrorLine("waiting until \(reason)")
          announcedReasons.insert(reason)
          deadline = .now + .seconds(10)
        }
        if let deadline, deadline < .now { throw await withCause(error) }
      }
      try await Task.sleep(for: .milliseconds(250))
    }
  }

  /// Replaces the node's own advice, which is to start an empty cluster, if there is a way to keep the keys.
  private func explained(forStandaloneNode error: EtcdError) -> EtcdError {
    let node = session.node
    if let path = node.dataDirectory?.path {
      let copy = (path.hasSuffix("/") ? String(path.dropLast()) : path) + "-cluster"
      return error.explained(
        remedy: "exit, and copy the keys into an embedded cluster",
        run: [.system("\(session.executablePath) --nodes 1 --from-snapshot \(path) --data-dir \(copy)")])
    }
    guard node.kind == .temporaryCopy || !node.urls.isEmpty else { return error }
    return error.explained(remedy: "exit, and run the same etch command with `--nodes 1`")
  }

  private func withCause(_ error: EtcdError) async -> EtcdError {
    guard error.is(.unhealthy),
      let absences = await session.examiner(through: invocation.etcd).observe().unavailableVotersText()
    else { return error }
    return error.explained(
      cause: "\(absences); etcd rejects new members until the cluster is healthy",
      remedy: "bring the failed members back first, or use `member replace` for a member that is permanently lost")
  }

  private func reasonToWait(after error: EtcdError) -> String? {
    guard session.conventions.helpsWithMembers else { return nil }
    return switch error.message {
    case EtcdError.unhealthy.message: "every member has been connected for five seconds, as etcd requires"
    case EtcdError.memberNotEnoughStarted.message where mayMembersBeStarting:
      "the previously added members have started"
    default: nil
    }
  }

  /// Whether previously added members may be starting. A script may always be starting them. At the prompt, this is
  /// assumed only in an embedded cluster in which `lab start` has been run for every new member.
  private var mayMembersBeStarting: Bool {
    guard session.mode == .prompt else { return true }
    guard let lab = session.node.lab else { return false }
    return lab.members.allSatisfy { $0.condition != .unstarted }
  }

  /// Warns if the cluster has no quorum until the new member starts. With `--strict-reconfig-check=false`, etcd allows
  /// such an addition in a cluster of any size.
  private func warnOfLostQuorum(_ response: MemberAddResponse, added name: String) {
    let voters = response.members.filter { !$0.isLearner }
    let started = voters.count { !$0.name.isEmpty && $0.id != response.member.id }
    let quorum = voters.count / 2 + 1
    guard !response.member.isLearner, quorum > started else { return }
    session.warnAfterwards(
      Warning("quorum is now \(quorum) of \(voters.count) members, so writes will fail until you start \(name)"))
  }
}

extension Invocation {
  /// Prints the warnings. A certain mistake is an error instead, unless the user is asked or has passed `--yes`.
  func warn(of warnings: [PeerURLWarning]) throws(ShellError) {
    if let mistake = warnings.first(where: \.isMistake), !asksForConfirmation, !flags[Confirmation.yes] {
      throw ShellError(
        mistake.text, remedy: "use the member's peer port, which is usually 2380, or add --yes to use this URL anyway")
    }
    for warning in warnings { try session.warn(Warning(warning.text, run: warning.command.map { [$0] } ?? [])) }
  }
}

extension EtcdError {
  /// Adds the names of the existing learners to the refusal of another learner.
  func naming(learnersAmong members: [Member], in session: Session) -> EtcdError {
    let names = members.filter(\.isLearner).map { session.name(of: $0) ?? $0.title }
    if names.isEmpty { return self }
    let cause =
      "the cluster already has the \(names.count == 1 ? "learner" : "learners") \(names.joined(separator: ", "))"
    return explained(cause: cause, remedy: remedy ?? "promote or remove a learner first")
  }
}
