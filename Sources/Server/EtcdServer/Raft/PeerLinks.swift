import DiskIO
import EtcdAPI

/// A node's connections to the other members of its cluster, over the network or within one process.
///
///     node --send, ask--> links ~~~~ network ~~~~ links --receive, answer--> node
///
/// No call waits, and none guarantees delivery: messages that can't be delivered are dropped, and the node is informed
/// that the member is unreachable. Calls come from one thread at a time, and must not call back into the node before
/// they return.
public protocol PeerLinks: AnyObject, Sendable {
  /// Sends messages to the members that they are addressed to.
  func send(_ messages: [RaftMessage])

  /// Sends a snapshot, then calls ``NetworkNode/reportSnapshot(to:isDelivered:)`` once.
  func send(_ snapshot: SnapshotMessage)

  /// Sets the other members with their peer URLs. Called at the start, and whenever they change.
  func setMembers(_ members: [Member])

  /// Asks a member a question outside of Raft. The answer comes once, within `timeout`, on any thread.
  func ask(
    _ member: UInt64, _ question: PeerQuestion, timeout: Duration,
    then: @escaping @Sendable (Result<PeerAnswer, EtcdError>) -> Void)

  /// How long a member has been connected without a break; nil if it isn't.
  func connectedTime(of member: UInt64) -> Duration?

  /// Closes all connections. Nothing is received afterwards.
  func close() async
}

/// A snapshot for a member that needs older entries than the log still has.
public struct SnapshotMessage: Sendable {
  /// A `msgSnap` whose snapshot has metadata and no data.
  public var message: RaftMessage
  /// The state at the snapshot's position in the log, which is sent as a backend file.
  public var checkpoint: Checkpoint
  /// Whether the sender also has keys in etcd's v2 store, which the checkpoint lacks.
  var hasV2Keys = false
  /// Whether the received file can be used as this member's checkpoint unchanged. Never true for a file from etcd.
  public internal(set) var isFileReusable = false
  /// The received file, if it is already synced to the data directory, so that it needn't be written again.
  public var syncedFile: TemporaryFile?

  public init(message: RaftMessage, checkpoint: Checkpoint) {
    self.message = message
    self.checkpoint = checkpoint
  }
}

/// A question between members outside of Raft: etcd's HTTP endpoints between peers.
public enum PeerQuestion: Sendable {
  /// Renews a lease once, which only the leader can: `/leases`.
  case renewLease(Int64)
  /// The remaining time of a lease, which only the leader knows: `/leases/internal`.
  case timeToLive(LeaseTimeToLiveRequest)
  /// Makes a learner a voter if the leader finds it ready: `/members/promote/ID`. The asking member has already checked
  /// its client's permission, but recent etcd releases also require the client's auth token.
  case promote(UInt64, token: String? = nil)
  /// The hash of all keys at a revision: `/members/hashkv`.
  case hashKV(revision: Int64)
  /// The members of the cluster: `/members`. A joining member asks this, and may still be unknown to the receiver.
  case members
  /// `/version`
  case versions
}

public enum PeerAnswer: Sendable {
  /// The new time to live in seconds.
  case leaseRenewed(timeToLive: Int64)
  case timeToLive(LeaseTimeToLiveResponse)
  case promoted([Member])
  case hashKV(HashKVResponse)
  case members(clusterID: UInt64, [Member])
  /// The member's own version, and the cluster version that it knows.
  case versions(server: String, cluster: String)
}
