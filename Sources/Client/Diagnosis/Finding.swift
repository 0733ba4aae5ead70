/// One thing that is wrong with a cluster, or soon will be.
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
    case hungDisk = "hung-disk"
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
    case elections
    case slowAnswers = "slow-answers"
    case largeReads = "large-reads"
    case frequentLogins = "frequent-logins"
    case slowWatchers = "slow-watchers"
    case uncompactedHistory = "uncompacted-history"
    case quota
    case quotasDiffer = "quotas-differ"
    case fragmentation
    case leaseLeak = "lease-leak"
    case watcherLeak = "watcher-leak"
    case failingRequests = "failing-requests"
    case slowRequests = "slow-requests"
    case certificateEnding = "certificate-ending"
    case idleLearner = "idle-learner"
    case evenVoters = "even-voters"
    case faultyRelease = "faulty-release"
    case mixedVersions = "mixed-versions"
    case hotKey = "hot-key"
    case staleEndpoint = "stale-endpoint"
  }

  package enum Severity: String, Sendable, CaseIterable, Comparable {
    /// Worth knowing, and may be as intended.
    case note
    /// The cluster works, but needs attention.
    case warning
    /// Something keeps the diagnosis from knowing.
    case unknown
    case degraded
    /// Writes fail, or answers may be wrong.
    case unhealthy

    package static func < (one: Severity, other: Severity) -> Bool {
      allCases.firstIndex(of: one)! < allCases.firstIndex(of: other)!
    }
  }

  /// A figure, and the limit that it has crossed.
  package struct Measure: Sendable, Equatable {
    package var figure: Double
    package var limit: Double
    package var unit: String

    init(_ figure: Double, limit: Double, _ unit: String) {
      (self.figure, self.limit, self.unit) = (figure, limit, unit)
    }
  }

  package var code: Code
  package var severity: Severity
  /// Nil if it concerns the whole cluster.
  package var member: String?
  package var text: String
  package var measure: Measure?
  package var remedy: String?
  /// Lines for the shell that carry out the remedy, as far as any can. They are safe in the state that was seen.
  package var commands: [String]
  /// The words around the members' names, for findings that a report may join in one sentence.
  var joint: [String]?

  init(
    _ code: Code, _ severity: Severity, of member: String? = nil, _ text: String, _ measure: Measure? = nil,
    remedy: String? = nil, run commands: [String] = []
  ) {
    (self.code, self.severity, self.member, self.text) = (code, severity, member, text)
    (self.measure, self.remedy, self.commands) = (measure, remedy, commands)
  }

  /// The lines below the text.
  package var advice: [String] {
    (remedy.map { ["remedy: \($0)"] } ?? []) + commands.map { "run: \($0)" }
  }
}

/// A check that could not be made.
package struct Omission: Sendable, Equatable {
  /// Programs depend on these names.
  package enum Check: String, Sendable {
    case member, status, alarms, quota, metrics, certificates, hashes, leases, contents, churn
  }

  package var check: Check
  package var member: String?
  package var reason: String

  init(_ check: Check, of member: String? = nil, _ reason: String) {
    (self.check, self.member, self.reason) = (check, member, reason)
  }
}
