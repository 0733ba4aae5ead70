import EtcdAPI
import EtcdState

/// Thrown if the stored records of the membership contradict each other, since a guess could let a minority commit.
package struct MembershipConflict: Error {
  /// The problem, as a phrase whose subject is the WAL or the snapshot, such as "lists member 8e9e, but…".
  package var what: String

  init(_ what: String) { self.what = what }
}

extension Membership {
  /// Returns this membership corrected by Raft's configuration, which decides who is a member and who votes. The
  /// members keep their names and URLs.
  package func reconciled(with confState: RaftConfState) throws(MembershipConflict) -> Membership {
    var currentMembers: [Member] = []
    for id in confState.voters + confState.learners {
      guard var member = self[id] else {
        throw MembershipConflict("lists member \(StoredMember.key(of: id)), but no URLs are stored for that member")
      }
      member.isLearner = !confState.voters.contains(id)
      currentMembers.append(member)
    }
    // Take current members off the removed list, because a restore can give a member its old ID again.
    let stillRemoved = removed.filter { id in !currentMembers.contains { $0.id == id } }
    return Membership(members: currentMembers, removed: stillRemoved, clusterVersion: clusterVersion)
  }

  /// Whether the ID is or was a member's.
  package func knows(_ id: UInt64) -> Bool { self[id] != nil || removed.contains(id) }
}
