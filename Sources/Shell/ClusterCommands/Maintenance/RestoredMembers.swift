import Diagnosis
import EtcdAPI
import ShellCore
import ShellLanguage

/// The members of a restored cluster, derived from the snapshot and this machine's etcd configuration.
struct RestoredMembers {
  private static let listRemedy = "list the new cluster's members with `--initial-cluster NAME=PEER-URL,…`"

  private(set) var voters: [InitialMember] = []
  /// The learners and unstarted members, which the new cluster doesn't have.
  private(set) var omitted: [Member] = []
  /// True if `voters` includes members that have no name in the snapshot, under guessed names.
  private var hasAssumedNames = false
  /// True if every member's restore selects the same voters from this snapshot, so that none needs `--initial-cluster`.
  /// The guessed names may still differ.
  private(set) var areSameEverywhere = true
  /// All voters of the snapshot, including the unnamed ones; nil if `voters` already has them all.
  private(set) var allVoters: [InitialMember]?

  init(_ list: LocalNodes.MemberList, for restore: SnapshotRestore, on installation: Installation?) throws(ShellError) {
    let candidates = list.members.filter { !$0.isLearner }.map { member in
      (member: member, name: Self.name(of: member, among: list.members, restoring: restore.name, installation))
    }
    let unnamed = candidates.filter(\.member.name.isEmpty)
    // An unnamed member has normally never started, and is omitted. But a missing name proves nothing if the user is
    // restoring an unnamed member, or if the list is outdated (etcd 3.5.1 to 3.5.19 don't record the names of added
    // members). All voters are then included.
    hasAssumedNames = !unnamed.isEmpty && (list.isOutdated || unnamed.contains { $0.name == restore.name })
    // The selections differ only if unnamed voters were included just because this member is one of them. The restore
    // of a named member would omit them.
    areSameEverywhere = list.isOutdated || !hasAssumedNames
    let included = candidates.filter { hasAssumedNames || !$0.member.name.isEmpty }
    voters = Self.initialMembers(included)
    omitted = list.members.filter { member in !included.contains { $0.member == member } }
    if included.count < candidates.count { allVoters = Self.initialMembers(candidates) }
    try check(for: restore, isLearner: omitted.contains { $0.name == restore.name })
  }

  /// Chooses a name for a member. A wrong guess is harmless: the member ID doesn't depend on the name, and the member
  /// publishes its real name when it starts.
  private static func name(
    of member: Member, among members: [Member], restoring restoredName: String, _ installation: Installation?
  ) -> String {
    func isUnused(_ name: String) -> Bool { !members.contains { $0.name == name } }
    let isOnThisMachine = installation?.hasAddress(among: member.peerUrls) ?? false
    if isOnThisMachine, installation?.name == restoredName, isUnused(restoredName) { return restoredName }
    if !member.name.isEmpty { return member.name }
    // Use the name from the configured initial cluster, unless the user referred to this member by its host.
    let listed = installation?.initialMembers.first { $0.peerURLs == member.peerUrls.sorted() }
    if member.host != restoredName, let listed, isUnused(listed.name) { return listed.name }
    let hasUniqueHost = members.count { $0.host == member.host } == 1
    return hasUniqueHost ? member.host : memberText(member.id)
  }

  /// Sorts the members and removes duplicates. After a restore by etcdctl 3.4, each member is listed under two IDs.
  private static func initialMembers(_ members: [(member: Member, name: String)]) -> [InitialMember] {
    var result: [InitialMember] = []
    for (member, name) in members.sorted(by: { $0.name < $1.name }) {
      let voter = InitialMember(name: name, peerURLs: member.peerUrls.sorted())
      if !result.contains(voter) { result.append(voter) }
    }
    return result
  }

  private func check(for restore: SnapshotRestore, isLearner: Bool) throws(ShellError) {
    let names = voters.map(\.name)
    let urls = voters.flatMap(\.peerURLs)
    if voters.isEmpty { throw ShellError("\(restore.snapshot) lists no voting members", remedy: Self.listRemedy) }
    guard Set(names).count == names.count, Set(urls).count == urls.count else {
      throw ShellError(
        "cannot use the member list in \(restore.snapshot)",
        cause: "some members have the same name or peer URL: \(voters.map(\.text).joined(separator: ", "))",
        remedy: Self.listRemedy)
    }
    if names.contains(restore.name) { return }
    var cause = isLearner ? "this member is a learner, so add it again after the restore" : nil
    if hasAssumedNames || allVoters != nil { cause = cause ?? "members without a recorded name go by their address" }
    let choices = (allVoters ?? voters).map(\.name).joined(separator: ", ")
    throw ShellError(
      "\(restore.snapshot) has no voting member named \(Quoting.quoted(restore.name.utf8))", cause: cause,
      remedy: "choose from \(choices), or list the new cluster's members with `--initial-cluster NAME=PEER-URL,…`")
  }
}

extension [InitialMember] {
  /// The value of `--initial-cluster`.
  var flagValue: String { flatMap { member in member.peerURLs.map { "\(member.name)=\($0)" } }.joined(separator: ",") }
}
