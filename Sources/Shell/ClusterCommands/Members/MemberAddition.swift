import Diagnosis
import EtcdAPI
import ShellCore
import ShellOutput
import ShellTerminal

/// `member add` without `--wait`, as in etcdctl: a voting member counts toward quorum immediately.
struct MemberAddition {
  let invocation: Invocation
  private var session: Session { invocation.session }
  private var console: Console { invocation.console }

  func run() async throws {
    let urls = try invocation.peerURLs()
    let name = invocation.words[0].text
    let isLearner = invocation[Command.isLearner]
    try await checkPeerURLs(urls)
    let response = try await addWhenHealthy(
      .with {
        $0.peerUrls = urls
        $0.isLearner = isLearner
      })
    session.node.lab?.name(response.member.id, name)
    session.nameMember(response.member.id, name)
    try await invocation.show(.memberAdd(response)) { try await showSettings(of: name, at: urls, response) }
  }

  /// Warns beforehand, because a cluster that loses quorum through the addition can't update a peer URL afterwards.
  private func checkPeerURLs(_ urls: [String]) async throws {
    guard session.conventions.helpsWithMembers, !session.node.isEmbedded else { return }
    let members: [Member]
    do throws(EtcdError) {
      members = try await invocation.etcd.memberList(MemberListRequest()).members
    } catch {
      // Trying to connect a second time would only double the wait for the same error.
      if error.connectionProblem != nil { throw error }
      return
    }
    let warnings = PeerURLWarning.all(forAdding: urls, to: members)
    if warnings.isEmpty { return }
    invocation.warn(of: warnings)
    try await invocation.confirm("Add the member anyway?")
  }

  private func showSettings(of name: String, at urls: [String], _ response: MemberAddResponse) async throws {
    let isV2Style = !invocation.isGiven(Command.peerURLs)
    if isV2Style {
      console.writeLine("Added member named \(name) with ID \(memberText(response.member.id)) to cluster")
    } else {
      try await invocation.show(.memberAdd(response))
    }
    let cluster = response.members.map { ($0.id == response.member.id ? name : $0.name, $0.peerUrls) }
    console.writeLine("")
    let settings = StartSettings(name: name, peerURLs: isV2Style ? nil : urls, cluster: cluster)
    settings.lines(for: invocation.audience).forEach(console.writeLine)
    warnOfQuorum(response, added: name)
    // The embedded cluster of a single command ends with that command.
    if session.node.lab != nil, session.mode != .oneShot {
      console.writeErrorLine("to start the new member in the embedded cluster:")
      console.writeErrorLine("  " + session.formatted("lab start \(operands: [name.utf8])"))
    }
  }

  /// Adds a member. Retries while etcd refuses because another member was just added, so that scripts don't need to
  /// sleep. Under the name etcdctl, there are no retries.
  private func addWhenHealthy(_ request: MemberAddRequest) async throws -> MemberAddResponse {
    var deadline: ContinuousClock.Instant?
    var explained: String?
    while true {
      do throws(EtcdError) {
        return try await invocation.etcd.memberAdd(request)
      } catch {
        guard let reason = reasonToWait(after: error) else { throw error }
        if reason != explained {
          console.writeErrorLine("waiting until \(reason)")
          explained = reason
          deadline = .now + .seconds(10)
        }
        if let deadline, deadline < .now { throw await withCause(error) }
      }
      try await Task.sleep(for: .milliseconds(250))
    }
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
    // At a prompt, the user has yet to start it.
    case EtcdError.memberNotEnoughStarted.message where session.mode != .prompt:
      "the previously added members have started"
    default: nil
    }
  }

  /// Warns that the cluster needs the new member for quorum. It counts as soon as it is added, even before it runs: a
  /// cluster of one cannot write until then.
  private func warnOfQuorum(_ response: MemberAddResponse, added name: String) {
    let voters = response.members.filter { !$0.isLearner }
    let started = voters.count { !$0.name.isEmpty && $0.id != response.member.id }
    let quorum = voters.count / 2 + 1
    guard !response.member.isLearner, quorum > started else { return }
    console.writeErrorLine(
      "warning: quorum is now \(quorum) of \(voters.count) members, so writes will fail until you start \(name)")
  }
}

extension Invocation {
  func warn(of warnings: [PeerURLWarning]) {
    for warning in warnings {
      console.writeErrorLine("warning: \(warning.text)")
      if let command = warning.command { console.writeErrorLine("  " + session.formatted(command)) }
    }
  }
}
