/// The flags of `etch serve`: all of etcd 3.4 to 3.7. A flag with an effect names its property of ``ServerSettings``, whose
/// initial value is the default. The parser, the variables, the config file, the help page and the manual page follow from this
/// table.
enum FlagTable {
  struct Section: Sendable {
    var title: String
    var flags: [ServerFlag]
  }

  static let sections = [
    Section(title: "Member", flags: member),
    Section(title: "Clustering", flags: clustering),
    Section(title: "Security", flags: security),
    Section(title: "Users", flags: users),
    Section(title: "Monitoring and logs", flags: monitoring),
    Section(title: "Experimental", flags: experimental),
    Section(title: "Unsafe", flags: unsafe),
    Section(title: "Deprecated", flags: deprecated),
  ]

  static let all = sections.flatMap(\.flags)

  private static let byName = Dictionary(
    uniqueKeysWithValues: all.flatMap { flag in flag.names.map { ($0, flag) } })
  private static let byVariable = Dictionary(
    uniqueKeysWithValues: byName.map { (ServerFlag.variable(of: $0.key), $0.value) })

  static func flag(_ name: String) -> ServerFlag? { byName[name] }
  static func flag(variable: String) -> ServerFlag? { byVariable[variable] }

  // These two are no settings of the server, so they aren't in a section.
  static let configFile = ServerFlag(
    "config-file", .text, "", "read all settings from this YAML file; other flags and variables are ignored")
  static let version = ServerFlag("version", .bool, "false", "print the version")

  // MARK: Why a flag has no effect

  private static let fixed = ServerFlag.Effect.none(because: "it always has etcd's default value")
  private static let noDowngrade = ServerFlag.Effect.none(because: "downgrades are not supported")
  private static let noBackend = ServerFlag.Effect.none(
    because: "the store is in memory; there is no bbolt backend to tune")
  private static let noDiscovery = ServerFlag.Effect.refused(
    because: "there is no discovery",
    remedy: "start each member with the same list of all members: --initial-cluster NAME=PEER-URL,NAME=PEER-URL")
  private static let unusedWithoutDiscovery = ServerFlag.Effect.none(because: "there is no discovery")
  private static let noTracing = ServerFlag.Effect.none(because: "no traces are exported")
  private static let noV2 = ServerFlag.Effect.none(because: "the v2 API is not served")
  private static let noProxy = ServerFlag.Effect.none(because: "there is no v2 proxy")
  private static let etcdIgnores = ServerFlag.Effect.none(because: "etcd ignores it too")

  // MARK: Sections

  static let listenClientURLs = ServerFlag(
    "listen-client-urls", \.listenClientURLs, .urls, "where to accept clients: URLs, separated by commas")
  static let advertiseClientURLs = ServerFlag(
    "advertise-client-urls", \.advertiseClientURLs, .urls, "the URLs at which clients reach this member")

  private static let member = [
    ServerFlag("name", \.node.name, .text(), "this member's name"),
    ServerFlag("data-dir", \.givenDataDirectory, .path, "the data folder; NAME.etcd by default"),
    ServerFlag("wal-dir", \.node.walFolder, .path, "a separate folder for the write-ahead log"),
    ServerFlag(
      "snapshot-count", \.node.snapshotCount, .count,
      "write a checkpoint after this many entries; with 0, only when the log has outgrown the last one"),
    ServerFlag(
      "heartbeat-interval", \.node.heartbeatInterval, .milliseconds, "milliseconds between a leader's heartbeats"),
    ServerFlag(
      "election-timeout", \.node.electionTimeout, .milliseconds,
      "milliseconds without a heartbeat after which an election begins"),
    ServerFlag("initial-election-tick-advance", .bool, "true", "start the first election earlier", fixed),
    ServerFlag("listen-peer-urls", \.listenPeerURLs, .urls, "where to accept peers: URLs, separated by commas"),
    listenClientURLs,
    ServerFlag(
      "max-snapshots", .unsigned, "5", "snapshot files to keep",
      .none(because: "the last checkpoint is the only one kept")),
    ServerFlag(
      "max-wals", .unsigned, "5", "log files to keep",
      .none(because: "a log file is deleted once a checkpoint contains its entries")),
    ServerFlag(
      "quota-backend-bytes", \.node.quotaBackendBytes, .integer(),
      "bytes of data after which writes are refused; 0 means 2 GiB, and a negative number no limit"),
    ServerFlag("backend-bbolt-freelist-type", .text, "map", "bbolt's free list", noBackend),
    ServerFlag("backend-batch-interval", .duration, "0s", "time between backend commits", noBackend),
    ServerFlag("backend-batch-limit", .integer, "0", "operations between backend commits", noBackend),
    ServerFlag("max-txn-ops", \.node.maxTxnOps, .unsigned(), "how many operations a transaction may have"),
    ServerFlag(
      "max-request-bytes", \.node.maxRequestBytes, .unsigned(upTo: .max / 4), "how many bytes a request may have"),
    ServerFlag(
      "max-concurrent-streams", \.limits.maxConcurrentStreams, .unsigned(upTo: Int(Int32.max)).positive,
      "how many calls a connection may have open"),
    ServerFlag(
      "grpc-keepalive-min-time", \.limits.minPingInterval, .duration.positive,
      "the minimum time between a client's pings"),
    ServerFlag(
      "grpc-keepalive-interval", \.limits.keepAliveInterval, .duration,
      "the time after which a silent client is pinged"),
    ServerFlag(
      "grpc-keepalive-timeout", \.limits.keepAliveTimeout, .duration,
      "the time that a client has to answer a ping"),
    ServerFlag(
      "socket-reuse-port", \.sharesPorts, .bool, "let other processes listen on the same ports (SO_REUSEPORT)"),
    ServerFlag(
      "socket-reuse-address", .bool, "false", "listen on ports whose old connections linger (SO_REUSEADDR)",
      .none(because: "it is always set")),
    ServerFlag(
      "raft-read-timeout", \.peerReadTimeout, .duration, "the read timeout of connections to peers; at least 5s"),
    ServerFlag(
      "raft-write-timeout", \.peerWriteTimeout, .duration, "the write timeout of connections to peers; at least 5s"),
  ]

  private static let clustering = [
    ServerFlag(
      "initial-advertise-peer-urls", \.advertisePeerURLs, .urls,
      "the URLs at which peers reach this member; its ID derives from them"),
    ServerFlag(
      "initial-cluster", \.initialCluster, .text(.list),
      "the first members as NAME=PEER-URL,NAME=PEER-URL, the same for each of them"),
    ServerFlag(
      "initial-cluster-state", \.initialClusterState, .text(.oneOf(["new", "existing"])),
      "new to start a cluster, existing to join one"),
    ServerFlag(
      "initial-cluster-token", \.node.clusterToken, .text(),
      "distinguishes clusters whose members have the same peer URLs"),
    advertiseClientURLs,
    ServerFlag("discovery", \.discovery, .text(), "a discovery service", noDiscovery),
    ServerFlag(
      "discovery-fallback", .oneOf(["proxy", "exit"]), "proxy", "what to do when discovery fails",
      unusedWithoutDiscovery),
    ServerFlag("discovery-proxy", .text, "", "a proxy for the discovery service", unusedWithoutDiscovery),
    ServerFlag(
      "discovery-srv", \.discoveryDomain, .text(), "the domain whose SRV records name the members", noDiscovery),
    ServerFlag("discovery-srv-name", .text, "", "a suffix of the SRV service's name", unusedWithoutDiscovery),
    ServerFlag("discovery-endpoints", .list, "", "the endpoints of a discovery service of etcd 3.6", noDiscovery),
    ServerFlag("discovery-token", .text, "", "the cluster's token at that service", unusedWithoutDiscovery),
    ServerFlag("discovery-user", .text, "", "the user name for that service", unusedWithoutDiscovery),
    ServerFlag("discovery-password", .text, "", "its password", unusedWithoutDiscovery),
    ServerFlag("discovery-cacert", .text, "", "the CA certificate of that service", unusedWithoutDiscovery),
    ServerFlag("discovery-cert", .text, "", "the client certificate for that service", unusedWithoutDiscovery),
    ServerFlag("discovery-key", .text, "", "its key", unusedWithoutDiscovery),
    ServerFlag("discovery-insecure-transport", .bool, "true", "connect without TLS", unusedWithoutDiscovery),
    ServerFlag(
      "discovery-insecure-skip-tls-verify", .bool, "false", "accept any certificate of that service",
      unusedWithoutDiscovery),
    ServerFlag("discovery-dial-timeout", .duration, "2s", "the timeout for connecting", unusedWithoutDiscovery),
    ServerFlag("discovery-request-timeout", .duration, "5s", "the timeout for a request", unusedWithoutDiscovery),
    ServerFlag("discovery-keepalive-time", .duration, "2s", "the time between pings", unusedWithoutDiscovery),
    ServerFlag("discovery-keepalive-timeout", .duration, "6s", "the timeout for a ping", unusedWithoutDiscovery),
    ServerFlag(
      "strict-reconfig-check", \.node.checksReconfiguration, .bool, "refuse member changes that would lose quorum"),
    ServerFlag(
      "max-learners", \.node.maxLearners, .integer(), "the largest number of learners; must be the same for all members"
    ),
    ServerFlag("pre-vote", \.node.hasPreVote, .bool, "start an election only if a majority would vote for this member"),
    ServerFlag(
      "auto-compaction-retention", \.compactionRetention, .text(),
      "the history to keep: a time such as 30m, a number of hours, or a number of revisions; 0 for all"),
    ServerFlag(
      "auto-compaction-mode", \.compactionMode, .text(),
      "periodic to keep history for a time, revision to keep a number"),
    ServerFlag("enable-v2", \.enablesV2, .bool, "serve the v2 API", noV2),
    ServerFlag(
      "v2-deprecation", \.v2Deprecation,
      .text(.oneOf(["not-yet", "write-only", "write-only-drop-data", "write-only-skip-check", "gone"])),
      "write-only-drop-data and write-only-skip-check delete the keys of the v2 store; the others refuse them"),
  ]

  private static let security = [
    ServerFlag("cert-file", \.clients.certificateFile, .path, "the server's certificate for clients (PEM)"),
    ServerFlag("key-file", \.clients.keyFile, .path, "the key of that certificate (PEM)"),
    ServerFlag(
      "client-cert-file", .text, "", "the certificate for etcd's calls to itself",
      .none(because: "the gateway calls the node directly")),
    ServerFlag(
      "client-key-file", .text, "", "the key of that certificate", .none(because: "the gateway calls the node directly")
    ),
    ServerFlag("client-cert-auth", \.clients.requiresCertificate, .bool, "require a certificate from clients"),
    ServerFlag("client-crl-file", \.clients.revocationFile, .path, "a list of revoked client certificates"),
    ServerFlag(
      "client-cert-allowed-hostname", \.clients.allowedHostnames, .names,
      "host names, of which a client's certificate must contain one"),
    ServerFlag(
      "client-cert-allowed-cn", \.clients.allowedCommonNames, .names,
      "common names, of which a client's certificate must have one; etcd has this only in its config file"),
    ServerFlag(
      "skip-client-san-verification", \.clients.skipsAddressCheck, .bool,
      "don't check that a certificate at a metrics port is valid for its address; etcd has this only in its config file"
    ),
    ServerFlag(
      "trusted-ca-file", \.clients.caFile, .path, "the authority that signs clients' certificates (PEM)"),
    ServerFlag("auto-tls", \.clients.isGenerated, .bool, "generate the certificate for clients if none is given"),
    ServerFlag("peer-cert-file", \.peers.certificateFile, .path, "the certificate for connections with peers (PEM)"),
    ServerFlag("peer-key-file", \.peers.keyFile, .path, "the key of that certificate (PEM)"),
    ServerFlag(
      "peer-client-cert-file", \.peers.clientCertificateFile, .path,
      "another certificate for connections that this member opens"),
    ServerFlag("peer-client-key-file", \.peers.clientKeyFile, .path, "the key of that certificate"),
    ServerFlag("peer-client-cert-auth", \.peers.requiresCertificate, .bool, "require a certificate from peers"),
    ServerFlag(
      "peer-trusted-ca-file", \.peers.caFile, .path, "the authority that signs peers' certificates (PEM)"),
    ServerFlag(
      "peer-cert-allowed-cn", \.peers.allowedCommonNames, .names,
      "common names, of which a peer's certificate must have one"),
    ServerFlag(
      "peer-cert-allowed-hostname", \.peers.allowedHostnames, .names,
      "host names, of which a peer's certificate must contain one"),
    ServerFlag("peer-auto-tls", \.peers.isGenerated, .bool, "generate the certificate for peers if none is given"),
    ServerFlag("peer-crl-file", \.peers.revocationFile, .path, "a list of revoked peer certificates"),
    ServerFlag(
      "self-signed-cert-validity", \.certificateYears, .unsigned(), "years that a generated certificate is valid"),
    ServerFlag("cipher-suites", \.cipherSuites, .list(), "the TLS cipher suites to accept"),
    ServerFlag("tls-min-version", \.oldestTLSVersion, .text(), "the oldest TLS version to accept"),
    ServerFlag("tls-max-version", \.newestTLSVersion, .text(), "the newest TLS version to accept"),
    ServerFlag("cors", \.http.corsOrigins, .set(.origins), "the origins of web pages that may use the gateway"),
    ServerFlag("host-whitelist", \.http.hostWhitelist, .set(), "the host names to accept in HTTP requests without TLS"),
  ]

  private static let users = [
    ServerFlag("auth-token", \.node.authToken, .text(), "the kind of token: simple, or jwt with its options"),
    ServerFlag("bcrypt-cost", \.node.bcryptCost, .unsigned(), "the cost of hashing a password, from 4 to 31"),
    ServerFlag(
      "auth-token-ttl", \.node.authTokenTimeToLive, .seconds.positive,
      "seconds after which an unused simple token expires"),
  ]

  private static let monitoring = [
    ServerFlag("listen-metrics-urls", \.listenMetricsURLs, .urls, "additional URLs for /metrics and /health"),
    ServerFlag(
      "listen-client-http-urls", \.listenClientHTTPURLs, .urls, "additional URLs for the gateway, /metrics and /health"),
    ServerFlag("metrics", \.metrics, .text(), "basic, or extensive for histograms of calls"),
    ServerFlag(
      "enable-pprof", .bool, "false", "serve Go profiles", .none(because: "there is no Go runtime to profile")),
    ServerFlag("enable-grpc-gateway", \.http.hasGateway, .bool, "serve the JSON gateway"),
    ServerFlag("logger", \.log.logger, .text(), "only zap is supported"),
    ServerFlag(
      "log-outputs", \.log.outputs, .list(), "stderr, stdout, or files, separated by commas; default is stderr"),
    ServerFlag("log-level", \.log.level, .text(), "debug, info, warn, error, panic or fatal"),
    ServerFlag("log-format", \.log.format, .text(.oneOf(["json", "console"])), "json, or console for readable lines"),
    ServerFlag("enable-log-rotation", \.log.rotates, .bool, "rotate the files of --log-outputs"),
    ServerFlag(
      "log-rotation-config-json", \.log.rotationJSON, .text(), "the options of the rotation; compress has no effect"),
    ServerFlag(
      "experimental-enable-distributed-tracing", since36: "enable-distributed-tracing", .bool, "false", "export traces",
      noTracing),
    ServerFlag(
      "experimental-distributed-tracing-address", since36: "distributed-tracing-address", .text, "localhost:4317",
      "the address of the collector", noTracing),
    ServerFlag(
      "experimental-distributed-tracing-service-name", since36: "distributed-tracing-service-name", .text, "etcd",
      "the service name in the traces", noTracing),
    ServerFlag(
      "experimental-distributed-tracing-instance-id", since36: "distributed-tracing-instance-id", .text, "",
      "the instance ID in the traces", noTracing),
    ServerFlag(
      "experimental-distributed-tracing-sampling-rate", since36: "distributed-tracing-sampling-rate", .integer, "0",
      "the number of requests in a million to trace", noTracing),
  ]

  private static let experimental = [
    ServerFlag(
      "feature-gates", \.featureGates, .text(.features),
      "features to enable or disable, such as InitialCorruptCheck=true,CompactHashCheck=true"),
    ServerFlag(
      "experimental-initial-corrupt-check", \.checksDataAtStart, .bool, "compare the data with peers before serving"),
    ServerFlag(
      "experimental-corrupt-check-time", since36: "corrupt-check-time", \.node.corruptCheckInterval, .interval,
      "the time between comparisons of data with peers"),
    ServerFlag(
      "experimental-compact-hash-check-enabled", \.checksCompactions, .bool,
      "compare the hashes of compacted data with peers"),
    ServerFlag(
      "experimental-compact-hash-check-time", since36: "compact-hash-check-time", \.compactionCheckInterval, .duration,
      "the time between these comparisons"),
    ServerFlag("experimental-enable-v2v3", .text, "", "serve the v2 API over v3 data", noV2),
    ServerFlag(
      "experimental-enable-lease-checkpoint", \.checkpointsLeases, .bool,
      "tell peers every 5 minutes how long leases have left, so that elections don't renew them"),
    ServerFlag(
      "experimental-enable-lease-checkpoint-persist", .bool, "false", "store the remaining time of leases",
      .none(because: "checkpoints of leases are always stored")),
    ServerFlag(
      "experimental-compaction-batch-limit", since36: "compaction-batch-limit", .integer, "1000",
      "revisions to delete in a batch", noBackend),
    ServerFlag(
      "experimental-compaction-sleep-interval", since36: "compaction-sleep-interval", .duration, "10ms",
      "the pause between these batches", noBackend),
    ServerFlag(
      "experimental-peer-skip-client-san-verification", since36: "peer-skip-client-san-verification",
      \.peers.skipsAddressCheck, .bool, "accept peers whose certificate doesn't contain the address they connect from"),
    ServerFlag(
      "experimental-watch-progress-notify-interval", since36: "watch-progress-notify-interval",
      \.node.progressNotifyInterval, .duration.positive,
      "the time between progress notifications on a watch without events"),
    ServerFlag(
      "experimental-downgrade-check-time", since36: "downgrade-check-time", .duration, "5s",
      "the time between checks for a downgrade", noDowngrade),
    ServerFlag(
      "experimental-warning-apply-duration", since36: "warning-apply-duration", \.node.warningApplyDuration,
      .duration.positive, "the time after which a slow request is logged"),
    ServerFlag(
      "experimental-warning-unary-request-duration", since36: "warning-unary-request-duration", \.slowCallDuration,
      .duration.positive, "the time after which a slow call is logged"),
    ServerFlag(
      "experimental-memory-mlock", since36: "memory-mlock", .bool, "false", "keep bbolt's pages in memory",
      .none(because: "all data is in memory; turn swap off to keep it there")),
    ServerFlag("experimental-txn-mode-write-with-shared-buffer", .bool, "true", "share bbolt's buffer", noBackend),
    ServerFlag(
      "experimental-bootstrap-defrag-threshold-megabytes", since36: "bootstrap-defrag-threshold-megabytes", .unsigned,
      "0", "defragment at the start if that frees this many megabytes", noBackend),
    ServerFlag("experimental-backend-bbolt-freelist-type", .text, "array", "bbolt's free list, in etcd 3.4", noBackend),
    ServerFlag(
      "experimental-stop-grpc-service-on-defrag", .bool, "false", "refuse clients while defragmenting",
      .none(because: "there is nothing to defragment")),
    ServerFlag(
      "experimental-snapshot-catchup-entries", since36: "snapshot-catchup-entries", .unsigned, "5000",
      "entries to keep for slow peers", fixed),
  ]

  private static let unsafe = [
    ServerFlag("force-new-cluster", \.node.forcesNewCluster, .bool, "make this member the only one of its cluster"),
    ServerFlag(
      "unsafe-no-fsync", .bool, "false", "acknowledge writes before they are synced to disk",
      .none(because: "every write is synced before it is acknowledged")),
  ]

  private static let deprecated =
    [
      ServerFlag(
        "proxy", .oneOf(["off", "readonly", "on"]), "off", "a v2 proxy instead of a member",
        .refused(because: "there is no v2 proxy", remedy: "start a member, or use etcd 3.5")),
      ServerFlag("proxy-failure-wait", .unsigned, "5000", "for the v2 proxy", noProxy),
      ServerFlag("proxy-refresh-interval", .unsigned, "30000", "for the v2 proxy", noProxy),
      ServerFlag("proxy-dial-timeout", .unsigned, "1000", "for the v2 proxy", noProxy),
      ServerFlag("proxy-write-timeout", .unsigned, "5000", "for the v2 proxy", noProxy),
      ServerFlag("proxy-read-timeout", .unsigned, "0", "for the v2 proxy", noProxy),
      ServerFlag("debug", \.log.isDebug, .bool, "etcd 3.4's name for --log-level debug"),
      ServerFlag("log-output", \.log.oldOutputs, .list(), "etcd 3.4's name for --log-outputs"),
      ServerFlag(
        "log-package-levels", .text, "", "log levels for packages of etcd 3.4",
        .none(because: "etch has other packages")),
    ]
    + [
      "cluster-active-size", "cluster-remove-delay", "cluster-sync-interval", "config", "force", "max-result-buffer",
      "max-retry-attempts", "peer-heartbeat-interval", "peer-election-timeout", "retry-interval", "snapshot", "v", "vv",
    ].map { ServerFlag($0, .ignored, "", "a flag of etcd 0.4", etcdIgnores) }
}
