extension Finding {
  /// The kind of a finding. Scripts depend on the raw values. Cases are in report order: causes before their effects.
  package enum Code: String, Sendable, CaseIterable {
    case certificateExpired = "certificate-expired"
    case certificateUnfit = "certificate-unfit"
    case otherAuthority = "other-authority"
    case noAnswer = "no-answer"
    case notPermitted = "not-permitted"
    case onlyLearner = "only-learner"
    case behindProxy = "behind-proxy"
    case foreignCluster = "foreign-cluster"
    case splitOff = "split-off"
    case noData = "no-data"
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
    case memoryFull = "memory-full"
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
    case configuration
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
}

extension Finding.Code {
  /// What a kind of finding means for other rules, for rolling operations and for the prompt's notices.
  enum Trait {
    /// The problem explains why requests to the member are slow.
    case explainsDelays
    /// The problem doesn't go away by itself, so a rolling restart stops if it is new. Slowness and reconnections don't
    /// have this trait, because they are normal just after a restart.
    case lasting
    /// The member might not rejoin after a restart.
    case preventsRejoining
    /// The member would lose its data if it stopped or reopened its database.
    case endangersData
    /// The member's data must not be relied on.
    case untrustedData
    /// The plan of a rolling operation already describes the problem, or the operation is meant to resolve it.
    case coveredByPlans
    /// A rolling operation warns of the problem, however mild it is.
    case alwaysWarns
    /// The problem concerns every member's database, whichever member the finding names.
    case clusterWide
    /// The evidence is how long etch's own requests took, which a full link distorts.
    case timedByClient
  }

  func has(_ trait: Trait) -> Bool { traits.contains(trait) }

  /// The switch has no default, so that a new code is never taken to be harmless by omission.
  private var traits: [Trait] {
    switch self {
    case .certificateExpired, .certificateUnfit, .peerPortClosed: [.lasting, .preventsRejoining]
    case .otherAuthority: [.preventsRejoining]
    case .foreignCluster: [.untrustedData]
    case .splitOff, .dataDiffers: [.lasting, .untrustedData]
    case .corruptAlarm: [.lasting, .clusterWide]
    case .noData, .storageFailed, .descriptors, .memberError: [.lasting]
    case .dataDeleted: [.endangersData]
    case .hungDisk, .slowDisk, .defragmenting, .memberRestarted, .receivingSnapshot, .oneWayLink: [.explainsDelays]
    case .memberPauses, .slowLink: [.explainsDelays, .timedByClient]
    case .memberStalled, .slowAnswers: [.timedByClient]
    case .memoryFull: [.lasting, .coveredByPlans, .clusterWide]
    case .noSpaceAlarm, .quota: [.coveredByPlans, .clusterWide]
    case .memberUnstarted, .staleEndpoint: [.coveredByPlans]
    case .backupRunning, .riskyFlag, .diskSpace, .writeBacklog: [.alwaysWarns]
    case .noAnswer, .notPermitted, .onlyLearner, .behindProxy, .twoLeaders, .noQuorum, .snapshotsFail, .linkDown,
      .noLeader, .memberDown, .memberCutOff, .memberBehind, .memberUnknown, .stateDiffers,
      .advertisedURL, .clocksDiffer, .disconnections, .elections, .longWaits, .largeReads,
      .frequentLogins, .slowWatchers, .uncompactedHistory, .quotasDiffer, .fragmentation, .overdueLeases, .leaseLeak,
      .watcherLeak, .rejectedConnections, .failingRequests, .slowRequests, .certificateEnding, .idleLearner,
      .evenVoters, .faultyRelease, .mixedVersions, .keysDeleted, .flagsDiffer, .streamLimit, .lockWaiters,
      .failingTransactions, .restored, .heavyLoad, .manyConnections, .highMemory, .loggedWarnings, .recentStart,
      .hotKey, .configuration:
      []
    }
  }
}
