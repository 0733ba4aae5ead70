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

  /// Whether the state has entries of an elected leader, including this member's own addition. The entries that add the
  /// initial members have term 1.
  var hasTakenPart: Bool { position.term > 1 && membership[memberID] != nil }
}
