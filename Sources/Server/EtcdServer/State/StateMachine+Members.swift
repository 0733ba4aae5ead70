import EtcdAPI
import EtcdState

extension StateMachine {
  /// The members to connect to.
  ///
  /// A joining member replays the log from the start, so its stored membership is outdated until it reaches its own
  /// addition. Until then, it uses the member list that it fetched from the cluster when it joined.
  var knownMembers: [Member] {
    let membership = membership
    if case .joining(_, let members) = configuration.bootstrap, membership[memberID] == nil,
      !membership.removed.contains(memberID)
    {
      return members
    }
    return membership.members
  }

  /// Whether this member has been part of a running cluster: it has applied its own addition, and an entry of an
  /// elected leader. Such an entry has a term above 1, the term of the entries that add the initial members.
  var hasTakenPart: Bool { position.term > 1 && membership[memberID] != nil }
}
