import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

/// Commands that downgrade a cluster to the previous minor release of etcd.
extension Command {
  private static let targetVersion = Parameter("target_version", .text)
  private static let noVersion = "TARGET_VERSION not provided"

  package static let downgradeValidate = Command(
    "downgrade validate", group: .maintenance, summary: "Checks whether the cluster can be downgraded",
    parameters: [targetVersion],
    details: """
      Checks the target version without changing anything. A cluster can be downgraded by only one minor version, for
      example from 3.7 to 3.6. A cluster cannot be downgraded if any member runs the etch server instead of etcd.
      """,
    examples: ["downgrade validate 3.5"], output: .memberChange, arityMessage: noVersion
  ) { try await downgrade(.validate, $0) }

  package static let downgradeEnable = Command(
    "downgrade enable", group: .maintenance, summary: "Starts a downgrade to the previous minor version",
    parameters: [targetVersion],
    details: """
      Makes the members convert their data to the storage format of the target version. Save a snapshot before you run
      this command.

      Wait until `endpoint status` shows the target version as every member's storage version. Then restart the
      members one at a time with the older etcd binary. The downgrade is complete when all members run the older
      version.
      """,
    examples: ["downgrade enable 3.5"], effects: .administers, output: .memberChange, arityMessage: noVersion,
    asking: { _ in "Every member will convert its data to the older version's storage format. Start the downgrade?" }
  ) { try await downgrade(.enable, $0) }

  package static let downgradeCancel = Command(
    "downgrade cancel", group: .maintenance, summary: "Cancels a downgrade that is in progress",
    details: """
      If some members already run the older version, you must upgrade them again yourself.
      """,
    examples: ["downgrade cancel"], effects: .administers, output: .memberChange
  ) { try await downgrade(.cancel, $0) }
}

private func downgrade(_ action: DowngradeRequest.DowngradeAction, _ invocation: Invocation) async throws {
  let version = invocation.words.first?.text ?? ""
  if action != .cancel, version.isEmpty {
    throw ShellError.badArguments(
      "target version not provided", usage: invocation.command.usage, at: invocation.words.first)
  }
  if action != .cancel { try await checkMembers(forDowngradeTo: version, invocation) }
  let response = try await invocation.etcd.downgrade(
    .with {
      $0.action = action
      $0.version = version
    })
  try await invocation.show(.downgrade(action, response))
}

/// Throws if any member runs the etch server, which cannot be downgraded. etcd would accept the request without
/// asking the other members, and the downgrade would then never begin.
private func checkMembers(forDowngradeTo version: String, _ invocation: Invocation) async throws {
  let etcd = invocation.etcd
  let members = try await etcd.memberList(MemberListRequest()).members
  guard members.count > 1 else { return }  // A single member checks the real request itself.
  let request = DowngradeRequest.with {
    $0.action = .validate
    $0.version = version
  }
  let refusals = await askAll(members) { member -> EtcdError? in
    guard let address = etcd.addresses(of: member, among: members).first else {
      return EtcdError(.unavailable, "it has not been started yet")
    }
    do throws(EtcdError) { _ = try await etcd.call(RPCs.downgrade, request, at: address) } catch { return error }
    return nil
  }
  for case (let member, let refusal?) in zip(members, refusals) {
    let name = member.name.isEmpty ? memberText(member.id) : member.name
    if refusal.is(.downgradeUnsupported) {
      var failure = ShellError(refusal)
      failure.message = "cannot downgrade the cluster, because \(name) runs the etch server instead of etcd"
      throw failure
    }
    // Warn if the member is unreachable, or is a learner and so can't validate. Leave other errors to the real request.
    if member.isLearner || refusal.code == .unavailable || refusal.code == .deadlineExceeded {
      try invocation.warn("could not check whether \(name) can be downgraded: \(refusal.message)")
    }
  }
}
