/// The figures from which something is a finding. The manual's page on incidents lists them.
package enum Limits {
  /// Entries. etcd refuses writes when it has this many to apply.
  static let lag: UInt64 = 5000
  /// Shares of the quota. etcd's own alert is at the second.
  package static let quotaWarning = 0.8
  package static let quotaFault = 0.95
  /// Seconds until the quota is reached, as in etcd's alert.
  static let timeToQuota = 4.0 * 3600
  /// From this size on, a file with more free than used space is worth defragmenting.
  static let sparseSize: Int64 = 100 << 20
  /// From this size on, history that is never compacted matters.
  static let historySize: Int64 = 64 << 20
  static let revisionsPerKey: Int64 = 10

  /// Seconds that the typical call may wait beyond what distance explains. etcd logs a request that takes this long.
  static let wait = 0.1
  /// Seconds. A quick look has only two calls to judge by.
  static let quickLookWait = 0.25

  /// Seconds. A leader's heartbeats, ten a second, wait for its fsyncs.
  static let fsync = 0.1
  /// The limit that etcd's FAQ sets for a disk.
  static let fsyncAdvised = 0.01
  /// These three are from etcd's alerts. The first is for the 99th percentile.
  static let fsyncTail = 0.5
  static let commit = 0.25
  static let roundTrip = 0.15

  /// In 15 minutes, as in etcd's alert.
  static let elections = 4.0
  static let failedRequestShare = 0.05
  static let failedProposalsPerSecond = 5.0
  static let slowRequestShare = 0.01

  /// Shares of the limit on open files. etcd logs the first.
  static let openFilesWarning = 0.8
  static let openFilesFault = 0.95
  /// Bytes a second to the clients of one member, and in the average read.
  static let readRate = 10e6
  static let readSize = 1e6
  /// At one member. Each takes about 70 ms of CPU.
  static let loginsPerSecond = 5.0
  static let slowWatchers = 100.0
  static let snapshotFailures = 3.0

  static let leases = 1000
  static let watchers = 5000.0
  /// Tools that renew certificates commonly do so 30 days before their end.
  static let certificateDays = 21.0
  /// Of its lifetime, for a certificate that is too short-lived for that. Those are renewed with a third left.
  static let certificateShare = 0.25
}
