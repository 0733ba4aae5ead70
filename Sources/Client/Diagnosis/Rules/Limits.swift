/// The thresholds of the rules. The manual's page on incidents lists the main ones.
package enum Limits {
  // MARK: Database size

  /// The fraction of the quota at which a database gets a warning.
  package static let quotaWarning = 0.8
  /// The fraction of the quota at which the cluster is degraded, as in etcd's own alert.
  package static let quotaCritical = 0.95
  /// Growth is ignored below this fraction of the quota, because a new database grows fast until its first compaction.
  static let quotaForecast = 0.5
  /// A database gets a warning if it will reach its quota within this many seconds, as in etcd's alert.
  static let timeToQuota = 4.0 * 3600
  /// Quotas differ if the smallest is below this fraction of the largest.
  static let similarQuotas = 0.9

  /// The uptime in seconds below which a member's start is recent.
  static let recentStart = 600.0
  /// A restore is no longer mentioned once a member has been up for this many seconds.
  static let recentRestore = 3600.0
  /// The seconds over which the first starts of a new cluster's members may be spread.
  static let startSpread = 20.0
  /// Above this size, a file with more free space than data is worth defragmenting.
  static let fragmentedSize: Int64 = 100 << 20
  /// Above this size, history that is never compacted matters.
  static let historySize: Int64 = 64 << 20
  static let revisionsPerKey: Int64 = 10  // A history with more revisions per key needs compacting.
  /// etcd allocates its WAL in files of 64 MB. This leaves room for two more.
  static let freeDiskSpace: Int64 = 128_000_000
  static let freeInodes: Int64 = 16  // Enough for the WAL and snapshot files that etcd keeps by default.

  // MARK: Latency, in seconds

  /// How much longer the typical request may take than the network explains. etcd logs requests that take this long.
  static let excessLatency = 0.1
  /// Jitter and scheduling delays below this don't distort the measurements.
  static let negligibleDelay = excessLatency / 4
  /// The limit for one request. It is higher than ``excessLatency``, because `status` sends only two requests.
  static let singleRequestLatency = 0.25
  /// How much longer than usual a single request may take. This is etcd's default election timeout.
  static let longestWait = 1.0
  /// A metrics page that takes longer to download has filled the link, and other responses have waited behind it.
  static let pageDownload = 1.0
  /// A request counts as delayed if it takes this much longer than usual, as it does after a TCP retransmission.
  static let noticeableWait = 0.2
  /// The fraction of the requests that may be delayed.
  static let delayedRequestShare = 0.2
  /// The limit for a WAL fsync. It equals the leader's heartbeat interval, because heartbeats wait for fsyncs.
  static let fsync = 0.1
  /// The limit that etcd's FAQ recommends.
  static let fsyncRecommended = 0.01
  /// The limit for the 99th percentile, as in etcd's alert.
  static let fsyncTail = 0.5
  /// The limit for a backend commit, as in etcd's alert.
  static let commit = 0.25
  /// The limit for a round trip between two members, as in etcd's alert.
  static let roundTrip = 0.15

  // MARK: Raft

  /// etcd rejects writes when it has this many entries left to apply.
  static let lag: UInt64 = 5000
  static let snapshotFailures = 3.0
  static let snapshotFailuresWhileSampling = 2.0

  // MARK: Processes

  /// The limit for elections, disconnections or disk stalls per ``recurrencePeriod``, as in etcd's alert for elections.
  static let recurrences = 4.0
  static let recurrencePeriod = 15.0 * 60  // In seconds.
  /// Counters don't say when their events happened, so the limit for them depends on the member's uptime.
  static func recurrences(in uptime: Double) -> Double { recurrences * max(1, uptime / recurrencePeriod) }
  /// A member that starts more than this many seconds after another may have been restarted.
  static let simultaneousStart = 1.5
  /// The seconds by which the members' clocks may differ. etcd logs a warning about a larger difference.
  static let clockDifference = 1.0
  /// The memory that etcd is expected to use at most: a fixed number of bytes, plus a multiple of its database size.
  static let baseMemory = 500e6
  static let memoryPerDatabaseByte = 4.0
  /// How many seconds of a member's log are read. A gRPC client may wait this long between attempts to connect.
  static let recentLog = 120.0

  // MARK: Traffic between members

  /// Missing traffic means something only if it was measured for more than this many seconds.
  static let trafficSecondsMin = 2.0
  /// More bytes than this during sampling show that a link carries Raft messages.
  static let activeLinkBytes = 500.0
  /// Below this rate, a link carries at most the heartbeats of its streams.
  static let idleLinkBytesPerSecond = 30.0
  /// A member is responding to a peer if the ratio of bytes received to bytes sent is below this.
  static let respondingPeerRatio = 3.0
  /// A follower is silent if the leader's ratio of bytes sent to bytes received is above this.
  static let silentPeerRatio = 20.0

  // MARK: Clients

  /// Fewer failures, slow requests or logins than this are too few to calculate a rate from.
  static let eventsMin = 10.0
  /// This many failures during one window are unlikely to be a coincidence.
  static let repeatedEvents = 3.0
  static let mostRequests = 0.5  // A fraction of the requests of one gRPC method.
  static let failedRequestShare = 0.05  // The fraction of one gRPC method's requests that may fail.
  static let failedProposalsPerSecond = 5.0
  static let pendingProposals = 200.0
  static let transactionConflictsPerSecond = 10.0
  static let slowRequestShare = 0.01
  /// Fractions of the limit on open files. etcd logs a warning at the first.
  static let openFilesWarning = 0.8
  static let openFilesCritical = 0.95
  /// The number of connections that suggests a leak, which may exhaust memory long before the limit on open files.
  static let connections = 2000.0
  /// A mass deletion removes at least this many keys, and this fraction of all keys.
  static let deletedKeys: Int64 = 100
  static let deletedKeyShare = 0.25
  static let readRate = 10e6  // The limit for the bytes per second that one member sends to its clients.
  static let readSize = 1e6  // The limit for the bytes in the average response.
  static let largeReadsMin = 3.0  // The number of responses that is needed to judge their size.
  /// The login rate that one member tolerates. Each login takes about 70 ms of CPU.
  static let loginsPerSecond = 5.0
  /// The fraction of recent changes that makes a key hot, and the number of changes needed to judge that.
  static let hotKeyShare = 0.5
  static let hotKeyChangesMin = 20
  static let leases = 1000
  /// The fraction of leases without keys that indicates a leak.
  static let unusedLeaseShare = 0.75
  /// The seconds that an expired lease may stay unrevoked. The leader looks for expired leases twice a second.
  static let leaseOverdue = 5.0
  /// The rate of watch requests that is attributed to Kubernetes's progress requests, and not counted as retries.
  static let progressRequestsPerSecond = 3.0
  static let slowWatchers = 100.0
  static let watchers = 5000.0
  static let newWatchersPerSecond = 10.0
  /// A member with this many times the watchers of any other member probably has a client that leaks them.
  static let watcherImbalance = 4.0

  // MARK: Certificates

  /// The days before expiry at which a warning starts. Automatic renewal commonly happens earlier, at 30 days.
  static let certificateDays = 21.0
  /// The remaining fraction of a short lifetime at which a warning starts. Renewal commonly happens at one third.
  static let certificateShare = 0.25
}
