import EtcdAPI
import EtcdState

/// The sources of a cluster's members contradict each other. A guess could let a minority commit.
package struct MembershipConflict: Error {
  /// The end of a sentence about the log or the snapshot.
  package var what: String

  init(_ what: String) { self.what = what }
}

extension Membership {
  /// The members as Raft counts them. Its configuration decides who belongs to the cluster and who votes; only names
  /// and URLs are taken from here.
  package func following(_ confState: RaftConfState) throws(MembershipConflict) -> Membership {
    var counted: [Member] = []
    for id in confState.voters + confState.learners {
      guard var member = self[id] else {
        throw MembershipConflict("lists member \(StoredMember.key(of: id)), but no URLs are stored for that member")
      }
      member.isLearner = !confState.voters.contains(id)
      counted.append(member)
    }
    // A restore gives members their old IDs again, and the backend file may still list those as removed.
    let gone = removed.filter { id in !counted.contains { $0.id == id } }
    return Membership(members: counted, removed: gone, clusterVersion: clusterVersion)
  }

  /// Whether the ID is or was a member's.
  package func knows(_ id: UInt64) -> Bool { self[id] != nil || removed.contains(id) }
}
