import EtcdAPI
import EtcdState

extension StateMachine {
  /// The members to connect with, as far as this one knows.
  ///
  /// A joining member applies the log from its first entry. Until it reaches its own addition, the members that the
  /// cluster named when it was asked are newer than those of the state.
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
