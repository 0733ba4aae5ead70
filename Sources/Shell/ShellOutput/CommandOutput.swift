import EtcdAPI

/// The result of a command: the response from etcd, and what is needed beside it to print it.
public enum CommandOutput: Sendable {
  /// `keysOnly`: the response has no values, which differs from empty ones.
  case range(RangeResponse, valueOnly: Bool = false, keysOnly: Bool = false)
  case put(PutResponse)
  case deleteRange(DeleteRangeResponse)
  case txn(TxnResponse)
  /// On a terminal, `prefix` is printed before each event. It has the watch's number and the time.
  case watch(WatchResponse, prefix: String = "")

  case leaseGrant(LeaseGrantResponse)
  case leaseRevoke(id: Int64, LeaseRevokeResponse)
  case leaseKeepAlive(LeaseKeepAliveResponse)
  case leaseTimeToLive(LeaseTimeToLiveResponse, keys: Bool)
  case leaseLeases(LeaseLeasesResponse)

  /// `leader` is 0 if it is unknown or wasn't requested; etcdctl's formats don't show it.
  case memberList(MemberListResponse, leader: UInt64)
  case memberAdd(MemberAddResponse)
  case memberRemove(id: UInt64, MemberRemoveResponse)
  case memberUpdate(id: UInt64, MemberUpdateResponse)
  case memberPromote(id: UInt64, MemberPromoteResponse)

  case endpointHealth([EndpointHealth])
  case endpointStatus([EndpointStatus])
  case endpointHashKV([EndpointHashKV])

  case authStatus(AuthStatusResponse)
  case userGet(name: String, AuthUserGetResponse)
  case userList(AuthUserListResponse)
  case roleGet(name: String, AuthRoleGetResponse)
  case roleList(AuthRoleListResponse)
  /// A change of a user or role. The response has only a header; the sentence describes the change.
  case accessChange(String, ResponseHeader)

  case alarm(AlarmResponse)
  case moveLeader(from: UInt64, to: UInt64, MoveLeaderResponse)
  case downgrade(DowngradeRequest.DowngradeAction, DowngradeResponse)
  case snapshotStatus(SnapshotStatus)
  /// The hash of a file, as a member would report it.
  case fileHash(HashKVResponse)
  case records(Records)

  /// Kinds of output, by the formats that can print them.
  public enum Kind: Sendable {
    /// A sentence, no output, or output that depends on the arguments. The format is checked only when printing.
    case any
    /// One sentence for each item that the command has handled.
    case list
    /// Keys, leases, alarms, roles, and changes of roles and users.
    case plain
    case leaseRevoke
    case memberList
    /// Members added, removed, updated or promoted, a moved leader, and downgrades.
    case memberChange
    /// Users, and the authentication status.
    case users
    /// Results for endpoints and for files.
    case endpoints
    /// Data that etcd has no message for.
    case records
    /// Rows that are laid out for people, or written as JSON.
    case lines
    /// Like `lines`, but for changes of values, which also support `-w yaml`.
    case differences

    /// True if `-w json` writes the rows as an array, and not inside an object.
    public var isArray: Bool { self == .list || self == .lines || self == .differences }
  }

  var kind: Kind {
    switch self {
    case .range, .put, .deleteRange, .txn, .watch, .alarm: .plain
    case .leaseGrant, .leaseKeepAlive, .leaseTimeToLive, .leaseLeases: .plain
    case .leaseRevoke: .leaseRevoke
    case .roleGet, .roleList, .accessChange: .plain
    case .authStatus, .userGet, .userList: .users
    case .memberList: .memberList
    case .memberAdd, .memberRemove, .memberUpdate, .memberPromote, .moveLeader, .downgrade: .memberChange
    case .endpointHealth, .endpointStatus, .endpointHashKV, .snapshotStatus, .fileHash: .endpoints
    case .records: .records
    }
  }
}

/// The result of a linearizable read through one endpoint.
public struct EndpointHealth: Sendable {
  public var endpoint: String
  public var took: Duration
  /// The reason why the endpoint is unhealthy; nil if it is healthy.
  public var error: String?

  public init(endpoint: String, took: Duration, error: String? = nil) {
    self.endpoint = endpoint
    self.took = took
    self.error = error
  }

  public var isHealthy: Bool { error == nil }
}

public struct EndpointStatus: Sendable {
  public var endpoint: String
  public var status: StatusResponse

  public init(endpoint: String, status: StatusResponse) {
    self.endpoint = endpoint
    self.status = status
  }

  /// True if the member reports what etcd 3.6 added: the quota, the storage version and a downgrade.
  var hasEtcd36Fields: Bool { MinorVersion(status.version).map { $0 >= .etcd36 } ?? false }
}

public struct EndpointHashKV: Sendable {
  public var endpoint: String
  public var hash: HashKVResponse

  public init(endpoint: String, hash: HashKVResponse) {
    self.endpoint = endpoint
    self.hash = hash
  }
}

public struct SnapshotStatus: Sendable, Equatable {
  /// CRC-32C of every bucket's name and its pairs, in order.
  public var hash: UInt32
  /// The newest revision in the key bucket.
  public var revision: Int64
  /// As etcdutl counts them: the keys in a snapshot from etcd 3.6 or later, the pairs in all buckets of an earlier one.
  public var totalKeys: Int
  /// The size of the backend file, without the SHA-256 that follows it.
  public var totalSize: Int64
  /// Empty before etcd 3.6.
  public var storageVersion: String

  public init(hash: UInt32, revision: Int64, totalKeys: Int, totalSize: Int64, storageVersion: String = "") {
    self.hash = hash
    self.revision = revision
    self.totalKeys = totalKeys
    self.totalSize = totalSize
    self.storageVersion = storageVersion
  }
}
