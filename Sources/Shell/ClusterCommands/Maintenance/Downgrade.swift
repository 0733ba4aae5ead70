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
    "downgrade validate", group: .maintenance, summary: "Checks whether the cluster can be downgraded to a release",
    parameters: [targetVersion],
    details: """
      Changes nothing. A cluster can go back by one minor release: from 3.7 to 3.6, but not to 3.5. It can't while any of
      its members runs etch.
      """,
    examples: ["downgrade validate 3.5"], output: .memberChange, wordsMessage: noVersion
  ) { try await downgrade(.validate, $0) }

  package static let downgradeEnable = Command(
    "downgrade enable", group: .maintenance, summary: "Begins to downgrade the cluster to the release before its own",
    parameters: [targetVersion],
    details: """
      The members change their data so that the older release can read it. When `endpoint status` shows its version as
      every member's storage version, replace the members' programs, one after another. The downgrade ends when the last
      one runs the older release. Save a snapshot first.
      """,
    examples: ["downgrade enable 3.5"], effects: .administers, output: .memberChange, wordsMessage: noVersion,
    asking: { _ in "every member changes its data for the older release. begin the downgrade?" }
  ) { try await downgrade(.enable, $0) }

  package static let downgradeCancel = Command(
    "downgrade cancel", group: .maintenance, summary: "Cancels the downgrade that was begun",
    details: "Members that already run the older release have to be replaced by newer ones again.",
    examples: ["downgrade cancel"], effects: .administers, output: .memberChange
  ) { try await downgrade(.cancel, $0) }
}

private func downgrade(_ action: DowngradeRequest.DowngradeAction, _ invocation: Invocation) async throws {
  let version = invocation.words.first?.text ?? ""
  if action != .cancel, version.isEmpty {
    throw ShellError.badArguments(
      "target version not provided", remedy: "usage: \(invocation.command.usage)", at: invocation.words.first)
  }
  if action != .cancel { try await checkMembers(forDowngradeTo: version, invocation) }
  let response = try await invocation.etcd.downgrade(
    .with {
      $0.action = action
      $0.version = version
    })
  try await invocation.show(.downgrade(action, response))
}

/// etcd approves a downgrade without asking the other members, and it never begins if one of them runs etch.
private func checkMembers(forDowngradeTo version: String, _ invocation: Invocation) async throws {
  let etcd = invocation.etcd
  let members = try await etcd.memberList(MemberListRequest()).members
  guard members.count > 1 else { return }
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
      throw ShellError(refusal).rewording { _ in "\(name) runs etch" }
    }
    if member.isLearner || refusal.code == .unavailable || refusal.code == .deadlineExceeded {
      invocation.console.writeErrorLine("warning: it is unknown whether \(name) can be downgraded: \(refusal.message)")
    }
  }
}
