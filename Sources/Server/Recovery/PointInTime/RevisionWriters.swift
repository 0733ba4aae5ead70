import Essentials
import EtcdServer

/// The users who wrote the revisions of a replayed WAL. Consecutive revisions of one user are stored once.
public struct RevisionWriters: Sendable {
  private var runs: [(first: Int64, last: Int64, user: String)] = []

  /// The user who wrote a revision; nil if the revision wasn't replayed, or its entry names no user.
  public func writer(of revision: Int64) -> String? {
    let index = runs.leadingCount { $0.last < revision }
    return index < runs.count && runs[index].first <= revision ? runs[index].user : nil
  }

  /// Records the user of the entry that created a revision. Revisions must ascend.
  mutating func add(_ entry: AppliedEntry, at revision: Int64) {
    guard case .user(let user, _) = entry.caller, !user.isEmpty else { return }
    // The leader revokes expired leases in the name of root, who shouldn't be blamed for that.
    if case .leaseRevoke = entry.command, user == "root" { return }
    if let run = runs.last, run.last == revision - 1, run.user == user {
      runs[runs.count - 1].last = revision
    } else {
      runs.append((revision, revision, user))
    }
  }
}
