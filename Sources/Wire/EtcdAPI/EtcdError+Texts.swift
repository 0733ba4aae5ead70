/// etcd's errors, verbatim (api/v3rpc/rpctypes/error.go), because clients compare the texts.
extension EtcdError {
  public static let emptyKey = EtcdError(.invalidArgument, "etcdserver: key is not provided")
  public static let keyNotFound = EtcdError(.invalidArgument, "etcdserver: key not found")
  public static let valueProvided = EtcdError(.invalidArgument, "etcdserver: value is provided")
  public static let leaseProvided = EtcdError(.invalidArgument, "etcdserver: lease is provided")
  public static let tooManyOps = EtcdError(.invalidArgument, "etcdserver: too many operations in txn request")
  public static let duplicateKey = EtcdError(.invalidArgument, "etcdserver: duplicate key given in txn request")
  public static let compacted = EtcdError(.outOfRange, "etcdserver: mvcc: required revision has been compacted")
  public static let futureRevision = EtcdError(.outOfRange, "etcdserver: mvcc: required revision is a future revision")
  public static let noSpace = EtcdError(.resourceExhausted, "etcdserver: mvcc: database space exceeded")
  public static let invalidSortOption = EtcdError(.invalidArgument, "etcdserver: invalid sort option")

  public static let leaseNotFound = EtcdError(
    .notFound, "etcdserver: requested lease not found", cause: "the lease expired, was revoked, or never existed",
    remedy: "use `lease list` to see the existing leases")
  public static let leaseExists = EtcdError(.failedPrecondition, "etcdserver: lease already exists")
  public static let leaseTTLTooLarge = EtcdError(.outOfRange, "etcdserver: too large lease TTL")

  public static let memberExists = EtcdError(.failedPrecondition, "etcdserver: member ID already exist")
  public static let peerURLExists = EtcdError(.failedPrecondition, "etcdserver: Peer URLs already exists")
  public static let memberNotEnoughStarted = EtcdError(
    .failedPrecondition, "etcdserver: re-configuration failed due to not enough started members")
  public static let memberBadURLs = EtcdError(.invalidArgument, "etcdserver: given member URLs are invalid")
  public static let memberNotFound = EtcdError(.notFound, "etcdserver: member not found")
  public static let memberLearnerNotReady = EtcdError(
    .failedPrecondition, "etcdserver: can only promote a learner member which is in sync with leader")
  public static let tooManyLearners = EtcdError(
    .failedPrecondition, "etcdserver: too many learner members in cluster")
  public static let notSupportedForLearner = EtcdError(.unavailable, "etcdserver: rpc not supported for learner")
  public static let memberNotLearner = EtcdError(.failedPrecondition, "etcdserver: can only promote a learner member")

  public static let requestTooLarge = EtcdError(.invalidArgument, "etcdserver: request is too large")
  public static let tooManyRequests = EtcdError(.resourceExhausted, "etcdserver: too many requests")

  public static let rootUserNotExist = EtcdError(.failedPrecondition, "etcdserver: root user does not exist")
  public static let rootRoleNotExist = EtcdError(
    .failedPrecondition, "etcdserver: root user does not have root role")
  public static let userAlreadyExists = EtcdError(.failedPrecondition, "etcdserver: user name already exists")
  public static let userEmpty = EtcdError(.invalidArgument, "etcdserver: user name is empty")
  public static let userNotFound = EtcdError(.failedPrecondition, "etcdserver: user name not found")
  public static let roleAlreadyExists = EtcdError(.failedPrecondition, "etcdserver: role name already exists")
  public static let roleNotFound = EtcdError(.failedPrecondition, "etcdserver: role name not found")
  public static let roleEmpty = EtcdError(.invalidArgument, "etcdserver: role name is empty")
  public static let permissionNotGiven = EtcdError(.invalidArgument, "etcdserver: permission not given")
  public static let roleNotGranted = EtcdError(.failedPrecondition, "etcdserver: role is not granted to the user")
  public static let permissionNotGranted = EtcdError(
    .failedPrecondition, "etcdserver: permission is not granted to the role")
  public static let invalidAuthManagement = EtcdError(.invalidArgument, "etcdserver: invalid auth management")
  public static let authOldRevision = EtcdError(.invalidArgument, "etcdserver: revision of auth store is old")
  public static let authFailed = EtcdError(
    .invalidArgument, "etcdserver: authentication failed, invalid user ID or password")
  public static let passwordForNoPasswordUser = EtcdError(
    .unknown, "auth: authentication failed, password was given for no password user")
  public static let permissionDenied = EtcdError(.permissionDenied, "etcdserver: permission denied")
  // Some maintenance calls return these in place of `permissionDenied` and `userEmpty`.
  public static let maintenanceDenied = EtcdError(.unknown, "auth: permission denied")
  public static let maintenanceUserEmpty = EtcdError(.unknown, "auth: user name is empty")
  public static let authNotEnabled = EtcdError(.failedPrecondition, "etcdserver: authentication is not enabled")
  public static let invalidAuthToken = EtcdError(.unauthenticated, "etcdserver: invalid auth token")

  public static let noLeader = EtcdError(.unavailable, "etcdserver: no leader")
  public static let notLeader = EtcdError(.failedPrecondition, "etcdserver: not leader")
  public static let leaderChanged = EtcdError(.unavailable, "etcdserver: leader changed")
  public static let stopped = EtcdError(.unavailable, "etcdserver: server stopped")
  public static let timeout = EtcdError(.unavailable, "etcdserver: request timed out")
  public static let timeoutDueToLeaderFailure = EtcdError(
    .unavailable, "etcdserver: request timed out, possibly due to previous leader failure")
  public static let timeoutDueToConnectionLost = EtcdError(
    .unavailable, "etcdserver: request timed out, possibly due to connection lost")
  public static let unhealthy = EtcdError(.unavailable, "etcdserver: unhealthy cluster")
  public static let corrupt = EtcdError(.dataLoss, "etcdserver: corrupt cluster")
  public static let badLeaderTransferee = EtcdError(.failedPrecondition, "etcdserver: bad leader transferee")
  public static let clusterVersionUnavailable = EtcdError(
    .unavailable, "etcdserver: cluster version not found during downgrade")
  public static let wrongDowngradeVersionFormat = EtcdError(
    .invalidArgument, "etcdserver: wrong downgrade target version format")
  public static let invalidDowngradeTargetVersion = EtcdError(
    .invalidArgument, "etcdserver: invalid downgrade target version")
  public static let noInflightDowngrade = EtcdError(.failedPrecondition, "etcdserver: no inflight downgrade job")

  /// The message that Go's clients return if the caller cancels.
  public static let cancelled = EtcdError(.cancelled, "context canceled")
  /// An etch-specific error: the node's database file is gone, and the node stopped without being able to rewrite it.
  public static let lostDatabase = EtcdError(.dataLoss, "the node has stopped without its database file")
}

extension EtcdError {
  /// The reason in the response when etcd refuses a watch because of this error; nil for other errors.
  ///
  /// As in etcd, authentication errors are formatted like a gRPC status in Go, and MVCC errors are plain text.
  public var watchCancelReason: String? {
    switch message {
    case Self.permissionDenied.message: "rpc error: code = PermissionDenied desc = \(message)"
    case Self.invalidAuthToken.message: "rpc error: code = Unauthenticated desc = \(message)"
    case Self.userEmpty.message, Self.authOldRevision.message: "rpc error: code = InvalidArgument desc = \(message)"
    case _ where message.hasPrefix("mvcc: "): message
    default: nil
    }
  }
}

extension EtcdError {
  public static let streamWithOrder = EtcdError(.unimplemented, "RangeStream does not support custom sort orders")
  public static let streamWithFilter = EtcdError(.unimplemented, "RangeStream does not support revision filters")

  /// An etch member's response to a downgrade request. etcd has no such error.
  public static let downgradeUnsupported = EtcdError(
    .unimplemented, "etcdserver: this node cannot be downgraded",
    cause: "a cluster can't be downgraded while any of its members runs etch",
    remedy: "first switch the members that run etch to the cluster's current etcd release; see `help clusters`")
}

extension EtcdError {
  private static let memoryFullText = "etcdserver: the keys and their history have reached the memory limit"

  /// etch's refusal of a write that doesn't fit in memory. Unlike ``noSpace``, it raises no alarm.
  public static func memoryFull(limit: Int) -> EtcdError {
    EtcdError(.resourceExhausted, "\(memoryFullText) of \(limit >> 20) MiB", remedy: memoryFullRemedy)
  }

  public static let memoryFullRemedy =
    "delete keys that you no longer need and run `fix nospace`, or give the node more memory"

  public static let responseTooLargeText = "the response is too large to read into memory"
  public static let fewerKeysRemedy =
    "select fewer keys; `export` and a plain `get --prefix` can read any number, because they read in pages"

  /// etch's refusal of a request whose response the node has no memory for.
  public static let noMemoryForResponse = EtcdError(
    .resourceExhausted, "the request was refused, because its response doesn't fit in the node's memory",
    remedy: fewerKeysRemedy)

  /// Like ``noMemoryForResponse``, but found only after the write had been committed.
  public static let noMemoryAfterWrite = EtcdError(
    .resourceExhausted, "the request was applied, but its response doesn't fit in the node's memory",
    remedy: "don't repeat the write; read the earlier values with `get --rev`")

  public var isMemoryFull: Bool { message.hasPrefix(Self.memoryFullText) }
}
