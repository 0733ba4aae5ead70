import Diagnosis
import EtcdAPI
import ShellCore
import ShellLanguage

// Checks and errors that all operations share.
extension RollingOperation {
  static let remedyForUnreachableMembers = """
    pass a reachable address for every member with --endpoints, or run etch on a host that can reach the members' \
    client URLs; `status` shows the connection errors
    """
  static let remedyForUnhealthyCluster = "resolve the problems that `status` reports, then try again"

  /// Examines the cluster. Throws unless the members are known and the user is allowed to act on them.
  ///
  /// - Parameter action: completes "cannot …" in an error message.
  static func preflight(for invocation: Invocation, to action: String) async throws -> Observation {
    let cluster = await invocation.examiner(through: invocation.etcd).examineWithProcesses()
    try Task.checkCancellation()
    if let finding = blockingFinding(in: cluster) {
      let remedy = finding.commands.isEmpty ? finding.remedy : "use `status` to diagnose the cluster"
      throw ShellError("cannot \(action)", cause: finding.text, remedy: remedy)
    }
    if cluster.members.isEmpty {
      throw ShellError(
        "cannot \(action)", cause: "no endpoint returned the member list",
        remedy: "use `status` to diagnose the cluster")
    }
    if cluster.isBehindProxy {
      throw ShellError(
        "cannot \(action)", cause: "the endpoint is a proxy, so etch cannot contact individual members",
        remedy: "pass a member's own client URL with --endpoints")
    }
    if let probe = cluster.serving.first { try await checkIsRoot(invocation, to: action, at: probe.endpoint) }
    return cluster
  }

  /// The problem that rules out any operation: unknown members, kine instead of etcd, no access, or a split brain.
  private static func blockingFinding(in cluster: Observation) -> Finding? {
    let findings = Diagnosis(cluster).findings
    if cluster.members.isEmpty || cluster.isKine { return findings.first }
    return findings.first { finding in
      let isLockedOut = finding.code == .notPermitted && cluster.serving.isEmpty
      return isLockedOut || finding.code == .twoLeaders
    }
  }

  /// Throws unless the user has the root role, so that an operation doesn't fail halfway. The test is a HashKV request,
  /// which requires that role and does no work for a future revision.
  static func checkIsRoot(_ invocation: Invocation, to action: String, at endpoint: String? = nil) async throws {
    do throws(EtcdError) {
      _ = try await invocation.etcd.call(RPCs.hashKV, .with { $0.revision = .max }, at: endpoint)
    } catch {
      if error.isDenial {
        throw ShellError(
          "you need the root role to \(action)",
          remedy: "authenticate as root, for example with `--user root`")
      }
    }
  }

  /// Throws if the cluster has two voters and an unstarted learner. This is a three-member cluster in the middle of a
  /// replacement, whose operator doesn't expect the downtime that stopping one of two voters causes.
  static func checkNoAdditionIsPending(to action: String, _ cluster: Observation) throws(ShellError) {
    guard cluster.members.count(where: { !$0.isLearner }) == 2,
      let learner = cluster.members.first(where: { $0.isLearner && $0.name.isEmpty })
    else { return }
    let urls = learner.peerUrls.joined(separator: ",")
    throw ShellError(
      "cannot \(action) now",
      cause: "a new member has not started yet, and stopping either of the two voting members would lose quorum",
      remedy: "finish adding the member at \(urls) first, with `member add NAME URL --wait`")
  }

  static func stopped(before member: Member?, cause: String) -> ShellError {
    guard let member else { return ShellError("the operation stopped before its next step", cause: cause) }
    return ShellError(
      "the operation stopped before processing \(member.title)", cause: cause
    )
  }

  static func refusal(to action: String, because obstacle: String, _ cluster: Observation) -> ShellError {
    var cause = obstacle
    if let absences = cluster.unavailableVotersText() { cause += ": \(absences)" }
    return ShellError("cannot \(action) now", cause: cause, remedy: remedyForUnhealthyCluster)
  }
}

extension Invocation {
  /// Tells the user if etch cannot verify that the cluster keeps quorum without one of the members. This is a note
  /// instead of a warning, because a script may deliberately connect to just one follower.
  func informOfUnverifiedQuorum(without members: [Member], in cluster: Observation) throws(ShellError) {
    guard let doubt = members.compactMap(cluster.doubt(aboutStopping:)).first else { return }
    try session.notePossibleMistake(Warning(doubt, remedy: "to check, add the leader's address to --endpoints"))
  }
}
