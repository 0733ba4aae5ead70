import EtcdAPI

/// A problem that a cluster has, or will soon have.
package struct Finding: Sendable, Equatable {
  /// Programs depend on these names. The order is that of a report: causes before their effects.
  package enum Code: String, Sendable, CaseIterable {
    case certificateExpired = "certificate-expired"
    case certificateUnfit = "certificate-unfit"
    case otherAuthority = "other-authority"
    case noAnswer = "no-answer"
    case notPermitted = "not-permitted"
    case onlyLearner = "only-learner"
    case behindProxy = "behind-proxy"
    case foreignCluster = "foreign-cluster"
    case twoLeaders = "two-leaders"
    case corruptAlarm = "corrupt-alarm"
    case dataDiffers = "data-differs"
    case storageFailed = "storage-failed"
    case dataDeleted = "data-deleted"
    case hungDisk = "hung-disk"
    case backupRunning = "backup-running"
    case defragmenting
    case noQuorum = "no-quorum"
    case noSpaceAlarm = "nospace-alarm"
    case slowDisk = "slow-disk"
    case memberPauses = "member-pauses"
    case descriptors
    case snapshotsFail = "snapshots-fail"
    case receivingSnapshot = "receiving-snapshot"
    case peerPortClosed = "peer-port-closed"
    case linkDown = "link-down"
    case oneWayLink = "one-way-link"
    case slowLink = "slow-link"
    case noLeader = "no-leader"
    case memberDown = "member-down"
    case memberRestarted = "member-restarted"
    case memberUnstarted = "member-unstarted"
    case memberCutOff = "member-cut-off"
    case memberStalled = "member-stalled"
    case memberError = "member-error"
    case memberBehind = "member-behind"
    case memberUnknown = "member-unknown"
    case stateDiffers = "state-differs"
    case advertisedURL = "advertised-url"
    case clocksDiffer = "clocks-differ"
    case disconnections
    case elections
    case slowAnswers = "slow-answers"
    case longWaits = "long-waits"
    case largeReads = "large-reads"
    case frequentLogins = "frequent-logins"
    case slowWatchers = "slow-watchers"
    case diskSpace = "disk-space"
    case uncompactedHistory = "uncompacted-history"
    case quota
    case quotasDiffer = "quotas-differ"
    case fragmentation
    case overdueLeases = "overdue-leases"
    case leaseLeak = "lease-leak"
    case watcherLeak = "watcher-leak"
    case rejectedConnections = "rejected-connections"
    case failingRequests = "failing-requests"
    case slowRequests = "slow-requests"
    case certificateEnding = "certificate-ending"
    case idleLearner = "idle-learner"
    case evenVoters = "even-voters"
    case faultyRelease = "faulty-release"
    case mixedVersions = "mixed-versions"
    case keysDeleted = "keys-deleted"
    case riskyFlag = "risky-flag"
    case flagsDiffer = "flags-differ"
    case streamLimit = "stream-limit"
    case lockWaiters = "lock-waiters"
    case failingTransactions = "failing-transactions"
    case restored
    case writeBacklog = "write-backlog"
    case heavyLoad = "heavy-load"
    case manyConnections = "many-connections"
    case highMemory = "high-memory"
    case loggedWarnings = "logged-warnings"
    case recentStart = "recent-start"
    case hotKey = "hot-key"
    case staleEndpoint = "stale-endpoint"
  }
  package enum Severity: String, Sendable, CaseIterable, Comparable {
    /// Worth knowing, but possibly intended.
    case note
    /// The cluster works, but needs attention.
    case warning
    /// The cluster's health could not be determined.
    case unknown
    case degraded
    /// Writes fail, or responses may be wrong.
    case unhealthy

    package static func < (lhs: Severity, rhs: Severity) -> Bool {
      allCases.firstIndex(of: lhs)! < allCases.firstIndex(of: rhs)!
    }
  }

  /// A measured value, and the threshold that it crossed.
  package struct Measure: Sendable, Equatable {
    package var figure: Double
    package var limit: Double
    package var unit: String

    init(_ figure: Double, limit: Double, _ unit: String) {
      self.figure = figure
      self.limit = limit
      self.unit = unit
    }

    static func milliseconds(fromSeconds seconds: Double, limit: Double) -> Measure {
      Measure(seconds * 1000, limit: limit * 1000, "ms")
    }

    static func percent(fromFraction fraction: Double, limit: Double) -> Measure {
      Measure(fraction * 100, limit: limit * 100, "percent")
    }
  }

  /// A sentence that reports the same finding for several members at once.
  struct GroupText: Equatable {
    var beforeNames: String
    var afterNames: String
  }

  package var code: Code
  package var severity: Severity
  /// Nil if the finding concerns the whole cluster.
  package var member: String?
  package let text: String
  /// The wording for an error. `cluster-health` fails with it if its lines about the members don't explain the verdict.
  /// Scripts may match that error, so a clearer ``text`` for such a finding is passed as `plainly`.
  package let message: String
  package var measure: Measure?
  package var remedy: String?
  /// The commands that carry out the remedy, in order. They are safe to run in the observed state.
  package var commands: [SuggestedCommand]
  var groupText: GroupText?

  init(
    _ code: Code, _ severity: Severity, of member: String? = nil, _ message: String, plainly text: String? = nil,
    _ measure: Measure? = nil, remedy: String? = nil, run commands: [SuggestedCommand] = []
  ) {
    self.code = code
    self.severity = severity
    self.member = member
    self.text = text ?? message
    self.message = message
    self.measure = measure
    self.remedy = remedy
    self.commands = commands
  }
}
