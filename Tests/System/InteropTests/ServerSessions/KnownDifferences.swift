import TestSupport

/// A known difference between the answers of etch and etcd. The tests fail if a listed difference no longer exists.
struct KnownDifference: Sendable {
  /// The file of the session.
  var session: String
  /// The beginning of the command; empty for all commands of the session.
  var command: String
  var reason: String

  /// The differences between the servers.
  static let ofServer =
    (RealEtcd.newest == .v35 ? closedHoles + [hashAtCompaction] : since31)
    + ["etcdctl member list -w simple", "etcdctl member add node-c"].map {
      KnownDifference(session: "members.txt", command: $0, reason: "etcd takes a learner that was updated for a voter")
    }
    + [
      KnownDifference(
        session: "cluster.txt", command: "etcdctl snapshot status",
        reason: "the hash is of all that is in the file, the log's position among it")
    ]

  private static let hashAtCompaction = KnownDifference(
    session: "cluster.txt", command: "etcdctl endpoint hashkv --rev 4",
    reason: "later releases compute the hash at the compacted revision, too")

  /// Requests that etcd 3.5.30 still leaves to administrators.
  private static let since31 = [
    KnownDifference(
      session: "auth.txt", command: "etcdctl --user alice:wonder endpoint status",
      reason: "later releases answer every user")
  ]

  /// Requests that etcd 3.5.1 allows without permission. Later 3.5 releases refuse them, as does etch.
  private static let closedHoles: [KnownDifference] = [
    ("auth-at-once.txt", "etcdctl lease grant 60"), ("auth-at-once.txt", "etcdctl lease list"),
    ("auth-at-once.txt", "etcdctl member list"), ("auth-at-once.txt", "etcdctl endpoint status"),
    ("auth.txt", "etcdctl --user bob:builder lease timetolive $LEASE --keys"),
    ("auth.txt", "etcdctl --user alice:wonder compaction"), ("auth.txt", "etcdctl compaction"),
    ("auth.txt", "etcdctl --user bob:builder lease keep-alive"), ("auth.txt", "etcdctl lease grant 10"),
    ("auth.txt", "etcdctl lease list"), ("auth.txt", "etcdctl lease timetolive"),
    ("auth.txt", "etcdctl watch /app/a"), ("auth.txt", "etcdctl member list"), ("auth.txt", "etcdctl alarm list"),
    ("auth.txt", "etcdctl endpoint status"),
    ("auth.txt", "env -u ETCDCTL_ENDPOINTS etcdctl --endpoints=$ENDPOINT --user alice:wonder move-leader"),
  ].map { KnownDifference(session: $0, command: $1, reason: "a hole that later releases closed") }
}
