/// The flags of `etch serve`, which are all flags of etcd 3.4 to 3.7. Each flag that has an effect points to a property
/// of ``ServerSettings``, whose initial value is the flag's default. Parsing, environment variables, the config file,
/// the help and the manual page are all driven by this table.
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

  private static let byName = Dictionary(uniqueKeysWithValues: all.flatMap { flag in flag.names.map { ($0, flag) } })
  private static let byVariable = Dictionary(
    uniqueKeysWithValues: byName.map { (ServerFlag.variable(of: $0.key), $0.value) })

  static func flag(_ name: String) -> ServerFlag? { byName[name] }
  static func flag(variable: String) -> ServerFlag? { byVariable[variable] }

  // These two flags aren't server settings, so they aren't in a section.
  static let configFile = ServerFlag(
    "config-file", .text, "", "read all settings from this YAML file; other flags and environment variables are ignored"
  )
  static let version = ServerFlag("version", .bool, "false", "print the version")

  // MARK: Why a flag has no effect

  private static let alwaysDefault = ServerFlag.Effect.ignored(because: "etch always uses etcd's default value")
  private static let noDowngrade = ServerFlag.Effect.ignored(because: "downgrades are not supported")
  private static let noBackend = ServerFlag.Effect.ignored(
    because: "the store is in memory; there is no bbolt backend to tune")
  private static let noDiscovery = ServerFlag.Effect.refused(
    because: "etch has no cluster discovery",
    remedy: "start each member with the same list of all members: --initial-cluster NAME=PEER-URL,NAME=PEER-URL")
  private static let unusedWithoutDiscovery = ServerFlag.Effect.ignored(because: "etch has no cluster discovery")
  private static let noTracing = ServerFlag.Effect.ignored(because: "etch doesn't export traces")
  private static let noV2 = ServerFlag.Effect.ignored(because: "the v2 API is not served")
  private static let noProxy = ServerFlag.Effect.ignored(because: "etch has no v2 proxy")
  private static let etcdIgnores = ServerFlag.Effect.ignored(because: "etcd ignores it too")

  // MARK: Sections

  // These two flags have names of their own, because other code refers to them.
  static let listenClientURLs = ServerFlag(
    "listen-client-urls", \.listenClientURLs, .urls, "comma-separated URLs to listen on for client traffic")
  static let advertiseClientURLs = ServerFlag(
    "advertise-client-urls", \.advertiseClientURLs, .urls, "the URLs at which clients reach this member")

  private static let member = [
    ServerFlag("name", \.node.name, .text(), "this member's name"),
    ServerFlag("data-dir", \.givenDataDirectory, .path, "the path of the data directory; NAME.etcd by default"),
    ServerFlag("wal-dir", \.node.walFolder, .path, "a separate directory for the write-ahead log (WAL)"),
    ServerFlag(
      "snapshot-count", \.node.snapshotCount, .count,
      """
      write the database to disk after at most this many Raft entries; 0 sets no limit. The database is also written \
      some time after each change, and when the WAL has grown large
      """
    ),
    ServerFlag(
      "heartbeat-interval", \.node.heartbeatInterval, .milliseconds, "milliseconds between a leader's heartbeats"),
    ServerFlag(
      "election-timeout", \.node.electionTimeout, .milliseconds,
      "how long to wait for a heartbeat before starting an election, in milliseconds"),
    ServerFlag("initial-election-tick-advance", .bool, "true", "start the first election earlier", alwaysDefault),
    ServerFlag("listen-peer-urls", \.listenPeerURLs, .urls, "comma-separated URLs to listen on for peer traffic"),
    listenClientURLs,
    ServerFlag(
      "max-snapshots", .unsigned, "5", "the maximum number of snapshot files to keep",
      .ignored(because: "etch keeps only the latest snapshot")),
    ServerFlag(
      "max-wals", \.node.retention.walCount, .countIfGiven,
      "the number of WAL files to keep if the disk has room, or 0 for all; by default, only those that recovery needs"),
    ServerFlag(
      "quota-backend-bytes", \.node.quotaBackendBytes, .integer(),
      "the database size in bytes at which writes are rejected; 0 means 2 GiB, and a negative number means no limit"),
    ServerFlag("backend-bbolt-freelist-type", .text, "map", "the type of bbolt's freelist", noBackend),
    ServerFlag("backend-batch-interval", .duration, "0s", "the maximum time between backend commits", noBackend),
    ServerFlag(
      "backend-batch-limit", .integer, "0", "the maximum number of operations between backend commits", noBackend),
    ServerFlag("max-txn-ops", \.node.maxTxnOps, .unsigned(), "the maximum number of operations in a transaction"),
    ServerFlag(
      "max-request-bytes", \.node.maxRequestBytes, .unsigned(upTo: .max / 4), "the maximum request size in bytes"),
    ServerFlag(
      "max-concurrent-streams", \.limits.maxConcurrentStreams, .unsigned(upTo: Int(Int32.max)).positive,
      "the maximum number of concurrent streams on each client connection"),
    ServerFlag(
      "grpc-keepalive-min-time", \.limits.minPingInterval, .duration.positive,
      "the minimum time that a client must wait between keepalive pings"),
    ServerFlag(
      "grpc-keepalive-interval", \.limits.keepAliveInterval, .duration,
      "how long a client connection can be idle before the server pings it"),
    ServerFlag(
      "grpc-keepalive-timeout", \.limits.keepAliveTimeout, .duration,
      "how long to wait for a client to respond to a keepalive ping"),
    ServerFlag(
      "socket-reuse-port", \.sharesPorts, .bool, "let other processes listen on the same ports (SO_REUSEPORT)"),
    ServerFlag(
      "socket-reuse-address", .bool, "false",
      "allow listening on a port that still has connections in TIME_WAIT (SO_REUSEADDR)",
      .ignored(because: "etch always sets this option")),
    ServerFlag(
      "raft-read-timeout", \.peerReadTimeout, .duration, "the read timeout of connections to peers; at least 5s"),
    ServerFlag(
      "raft-write-timeout", \.peerWriteTimeout, .duration, "the write timeout of connections to peers; at least 5s"),
  ]

  private static let clustering = [
    ServerFlag(
      "initial-advertise-peer-urls", \.advertisePeerURLs, .urls,
      "the URLs at which peers reach this member; the member ID is derived from them"),
    ServerFlag(
      "initial-cluster", \.initialCluster, .text(.list),
      "the initial members, as NAME=PEER-URL,NAME=PEER-URL; use the same list on every member"),
    ServerFlag(
      "initial-cluster-state", \.initialClusterState, .text(.oneOf(["new", "existing"])),
      "'new' to start a new cluster, or 'existing' to join a running cluster"),
    ServerFlag(
      "initial-cluster-token", \.node.clusterToken, .text(),
      "a token that distinguishes this cluster from others with the same peer URLs"),
    advertiseClientURLs,
    ServerFlag(
      "discovery", \.discovery, .text(), "the URL of a discovery service for bootstrapping the cluster", noDiscovery),
    ServerFlag(
      "discovery-fallback", .oneOf(["proxy", "exit"]), "proxy", "what to do when discovery fails",
      unusedWithoutDiscovery),
    ServerFlag("discovery-proxy", .text, "", "a proxy for the discovery service", unusedWithoutDiscovery),
    ServerFlag(
      "discovery-srv", \.discoveryDomain, .text(), "the DNS domain whose SRV records list the members", noDiscovery),
    ServerFlag(
      "discovery-srv-name", .text, "", "a suffix for the SRV service name used in DNS discovery", unusedWithoutDiscovery
    ),
    ServerFlag("discovery-endpoints", .list, "", "the endpoints of an etcd 3.6 discovery service", noDiscovery),
    ServerFlag("discovery-token", .text, "", "the cluster's token in the discovery service", unusedWithoutDiscovery),
    ServerFlag("discovery-user", .text, "", "the user name for the discovery service", unusedWithoutDiscovery),
    ServerFlag("discovery-password", .text, "", "the password for the discovery service", unusedWithoutDiscovery),
    ServerFlag(
      "discovery-cacert", .text, "", "the CA bundle for verifying the discovery service", unusedWithoutDiscovery),
    ServerFlag("discovery-cert", .text, "", "the client certificate for the discovery service", unusedWithoutDiscovery),
    ServerFlag("discovery-key", .text, "", "the private key for --discovery-cert", unusedWithoutDiscovery),
    ServerFlag(
      "discovery-insecure-transport", .bool, "true", "connect to the discovery service without TLS",
      unusedWithoutDiscovery),
    ServerFlag(
      "discovery-insecure-skip-tls-verify", .bool, "false", "don't verify the discovery service's certificate",
      unusedWithoutDiscovery),
    ServerFlag(
      "discovery-dial-timeout", .duration, "2s", "the timeout for connecting to the discovery service",
      unusedWithoutDiscovery),
    ServerFlag(
      "discovery-request-timeout", .duration, "5s", "the timeout for requests to the discovery service",
      unusedWithoutDiscovery),
    ServerFlag(
      "discovery-keepalive-time", .duration, "2s", "the time between keepalive pings to the discovery service",
      unusedWithoutDiscovery),
    ServerFlag(
      "discovery-keepalive-timeout", .duration, "6s", "the timeout for keepalive pings to the discovery service",
      unusedWithoutDiscovery),
    ServerFlag(
      "strict-reconfig-check", \.node.checksReconfiguration, .bool,
      "reject membership changes that would cause a loss of quorum"),
    ServerFlag(
      "max-learners", \.node.maxLearners, .integer(), "the maximum number of learners; must be the same on all members"
    ),
    ServerFlag("pre-vote", \.node.hasPreVote, .bool, "start an election only if a majority would vote for this member"),
    ServerFlag(
      "auto-compaction-retention", \.compactionRetention, .text(),
      """
      how much history to keep: a duration such as 30m, a number of hours, or a number of revisions; 0 disables \
      automatic compaction
      """
    ),
    ServerFlag(
      "auto-compaction-mode", \.compactionMode, .text(),
      "how to interpret --auto-compaction-retention: periodic (as a duration) or revision (as a number of revisions)"),
    ServerFlag("enable-v2", \.enablesV2, .bool, "serve the v2 API", noV2),
    ServerFlag(
      "v2-deprecation", \.v2Deprecation,
      .text(.oneOf(["not-yet", "write-only", "write-only-drop-data", "write-only-skip-check", "gone"])),
      """
      what to do with keys in the v2 store: write-only-drop-data and write-only-skip-check delete them; with any \
      other value, the server refuses to run if it finds v2 keys
      """
    ),
  ]

  private static let security = [
    ServerFlag(
      "cert-file", \.clients.certificateFile, .path, "the TLS certificate that the server presents to clients (PEM)"),
    ServerFlag("key-file", \.clients.keyFile, .path, "the private key for --cert-file (PEM)"),
    ServerFlag(
      "client-cert-file", .text, "", "the client certificate that etcd uses to connect to itself",
      .ignored(because: "etch's JSON gateway needs no connection to the server")),
    ServerFlag(
      "client-key-file", .text, "", "the private key for --client-cert-file",
      .ignored(because: "etch's JSON gateway needs no connection to the server")
    ),
    ServerFlag("client-cert-auth", \.clients.requiresCertificate, .bool, "require a certificate from clients"),
    ServerFlag(
      "client-crl-file", \.clients.revocationFile, .path,
      "the certificate revocation list (CRL) for client certificates"),
    ServerFlag(
      "client-cert-allowed-hostname", \.clients.allowedHostnames, .names,
      "accept only client certificates that contain one of these host names"),
    ServerFlag(
      "client-cert-allowed-cn", \.clients.allowedCommonNames, .names,
      """
      accept only client certificates with one of these common names (CN); etcd has this setting only in its \
      configuration file
      """
    ),
    ServerFlag(
      "skip-client-san-verification", \.clients.skipsAddressCheck, .bool,
      """
      on metrics ports, don't check the client's address against its certificate's SANs; etcd has this setting \
      only in its configuration file
      """
    ),
    ServerFlag("trusted-ca-file", \.clients.caFile, .path, "the CA bundle for verifying client certificates (PEM)"),
    ServerFlag(
      "auto-tls", \.clients.isGenerated, .bool,
      "generate a self-signed certificate for client connections if --cert-file is not set"),
    ServerFlag("peer-cert-file", \.peers.certificateFile, .path, "the certificate for connections with peers (PEM)"),
    ServerFlag("peer-key-file", \.peers.keyFile, .path, "the private key for --peer-cert-file (PEM)"),
    ServerFlag(
      "peer-client-cert-file", \.peers.clientCertificateFile, .path,
      "a separate certificate for outgoing connections to peers"),
    ServerFlag("peer-client-key-file", \.peers.clientKeyFile, .path, "the private key for --peer-client-cert-file"),
    ServerFlag("peer-client-cert-auth", \.peers.requiresCertificate, .bool, "require a certificate from peers"),
    ServerFlag("peer-trusted-ca-file", \.peers.caFile, .path, "the CA bundle for verifying peer certificates (PEM)"),
    ServerFlag(
      "peer-cert-allowed-cn", \.peers.allowedCommonNames, .names,
      "accept only peer certificates with one of these common names (CN)"),
    ServerFlag(
      "peer-cert-allowed-hostname", \.peers.allowedHostnames, .names,
      "accept only peer certificates that contain one of these host names"),
    ServerFlag(
      "peer-auto-tls", \.peers.isGenerated, .bool,
      "generate a self-signed certificate for peer connections if --peer-cert-file is not set"),
    ServerFlag(
      "peer-crl-file", \.peers.revocationFile, .path, "the certificate revocation list (CRL) for peer certificates"),
    ServerFlag(
      "self-signed-cert-validity", \.certificateYears, .unsigned(),
      "how many years a generated self-signed certificate is valid"),
    ServerFlag("cipher-suites", \.cipherSuites, .list(), "the TLS cipher suites to accept"),
    ServerFlag("tls-min-version", \.oldestTLSVersion, .text(), "the oldest TLS version to accept"),
    ServerFlag("tls-max-version", \.newestTLSVersion, .text(), "the newest TLS version to accept"),
    ServerFlag(
      "cors", \.http.corsOrigins, .set(.origins),
      "the origins that may send cross-origin (CORS) requests to the JSON gateway"),
    ServerFlag("host-whitelist", \.http.hostWhitelist, .set(), "the host names to accept in HTTP requests without TLS"),
  ]

  private static let users = [
    ServerFlag(
      "auth-token", \.node.authToken, .text(),
      "the type of authentication token: simple, or jwt followed by its options"),
    ServerFlag("bcrypt-cost", \.node.bcryptCost, .unsigned(), "the bcrypt cost for hashing passwords, from 4 to 31"),
    ServerFlag(
      "auth-token-ttl", \.node.authTokenTimeToLive, .seconds.positive,
      "how long an unused simple token stays valid, in seconds"),
  ]

  private static let monitoring = [
    ServerFlag("listen-metrics-urls", \.listenMetricsURLs, .urls, "additional URLs for /metrics and /health"),
    ServerFlag(
      "listen-client-http-urls", \.listenClientHTTPURLs, .urls, "additional URLs for the gateway, /metrics and /health"),
    ServerFlag(
      "metrics", \.metrics, .text(),
      "the level of detail of the metrics: basic, or extensive to add gRPC latency histograms"),
    ServerFlag(
      "enable-pprof", .bool, "false", "serve Go profiles", .ignored(because: "there is no Go runtime to profile")),
    ServerFlag("enable-grpc-gateway", \.http.hasGateway, .bool, "serve the JSON gateway"),
    ServerFlag("logger", \.log.logger, .text(), "the logger to use; only zap is supported"),
    ServerFlag(
      "log-outputs", \.log.outputs, .list(),
      "where to write logs: stderr, stdout or file paths, separated by commas; 'default' means stderr"),
    ServerFlag("log-level", \.log.level, .text(), "the log level: debug, info, warn, error, panic or fatal"),
    ServerFlag(
      "log-format", \.log.format, .text(.oneOf(["json", "console"])),
      "the log format: json, or console for human-readable lines"),
    ServerFlag("enable-log-rotation", \.log.rotates, .bool, "rotate the log files listed in --log-outputs"),
    ServerFlag(
      "log-rotation-config-json", \.log.rotationJSON, .text(),
      "the log rotation options, as JSON; the compress option has no effect"),
    ServerFlag(
      "experimental-enable-distributed-tracing", since36: "enable-distributed-tracing", .bool, "false",
      "enable distributed tracing", noTracing),
    ServerFlag(
      "experimental-distributed-tracing-address", since36: "distributed-tracing-address", .text, "localhost:4317",
      "the address of the trace collector", noTracing),
    ServerFlag(
      "experimental-distributed-tracing-service-name", since36: "distributed-tracing-service-name", .text, "etcd",
      "the service name in the traces", noTracing),
    ServerFlag(
      "experimental-distributed-tracing-instance-id", since36: "distributed-tracing-instance-id", .text, "",
      "the instance ID in the traces", noTracing),
    ServerFlag(
      "experimental-distributed-tracing-sampling-rate", since36: "distributed-tracing-sampling-rate", .integer, "0",
      "how many out of every million requests to trace", noTracing),
  ]

  private static let experimental = [
    ServerFlag(
      "feature-gates", \.featureGates, .text(.features),
      "features to enable or disable, such as InitialCorruptCheck=true,CompactHashCheck=true"),
    ServerFlag(
      "experimental-initial-corrupt-check", \.checksDataAtStart, .bool,
      "check for corruption by comparing data with peers before serving clients"),
    ServerFlag(
      "experimental-corrupt-check-time", since36: "corrupt-check-time", \.node.corruptCheckInterval, .interval,
      "the time between corruption checks, which compare data with peers"),
    ServerFlag(
      "experimental-compact-hash-check-enabled", \.checksCompactions, .bool,
      "periodically check for corruption by comparing compaction hashes with peers"),
    ServerFlag(
      "experimental-compact-hash-check-time", since36: "compact-hash-check-time", \.compactionCheckInterval, .duration,
      "the time between compaction hash checks"),
    ServerFlag("experimental-enable-v2v3", .text, "", "serve the v2 API over v3 data", noV2),
    ServerFlag(
      "experimental-enable-lease-checkpoint", \.checkpointsLeases, .bool,
      "replicate the remaining TTL of leases every 5 minutes, so that a leader election doesn't reset it"),
    ServerFlag(
      "experimental-enable-lease-checkpoint-persist", .bool, "false", "persist the remaining TTL of leases",
      .ignored(because: "etch always persists lease checkpoints")),
    ServerFlag(
      "experimental-compaction-batch-limit", since36: "compaction-batch-limit", .integer, "1000",
      "the maximum number of revisions to delete in each compaction batch", noBackend),
    ServerFlag(
      "experimental-compaction-sleep-interval", since36: "compaction-sleep-interval", .duration, "10ms",
      "the pause between compaction batches", noBackend),
    ServerFlag(
      "experimental-peer-skip-client-san-verification", since36: "peer-skip-client-san-verification",
      \.peers.skipsAddressCheck, .bool, "accept peers whose certificate doesn't contain the address they connect from"),
    ServerFlag(
      "experimental-watch-progress-notify-interval", since36: "watch-progress-notify-interval",
      \.node.progressNotifyInterval, .duration.positive,
      "the time between progress notifications on an idle watch"),
    ServerFlag(
      "experimental-downgrade-check-time", since36: "downgrade-check-time", .duration, "5s",
      "the time between checks for a downgrade", noDowngrade),
    ServerFlag(
      "experimental-warning-apply-duration", since36: "warning-apply-duration", \.node.warningApplyDuration,
      .duration.positive, "log a warning if applying a request takes longer than this"),
    ServerFlag(
      "experimental-warning-unary-request-duration", since36: "warning-unary-request-duration", \.slowCallDuration,
      .duration.positive, "log a warning if a unary gRPC request takes longer than this"),
    ServerFlag(
      "experimental-memory-mlock", since36: "memory-mlock", .bool, "false", "keep bbolt's pages in memory",
      .ignored(because: "all data is in memory; turn swap off to keep it there")),
    ServerFlag(
      "experimental-txn-mode-write-with-shared-buffer", .bool, "true", "use a shared read buffer in write transactions",
      noBackend),
    ServerFlag(
      "experimental-bootstrap-defrag-threshold-megabytes", since36: "bootstrap-defrag-threshold-megabytes", .unsigned,
      "0", "defragment at startup if that would free at least this many megabytes", noBackend),
    ServerFlag(
      "experimental-backend-bbolt-freelist-type", .text, "array", "etcd 3.4's name for --backend-bbolt-freelist-type",
      noBackend),
    ServerFlag(
      "experimental-stop-grpc-service-on-defrag", .bool, "false", "stop serving clients during defragmentation",
      .ignored(because: "defragmentation doesn't block requests in etch")),
    ServerFlag(
      "experimental-snapshot-catchup-entries", since36: "snapshot-catchup-entries", .unsigned, "5000",
      "the number of Raft entries to keep so that slow followers can catch up", alwaysDefault),
  ]

  private static let unsafe = [
    ServerFlag(
      "force-new-cluster", \.node.forcesNewCluster, .bool,
      "force a new single-member cluster from this member's data, removing all other members"),
    ServerFlag(
      "unsafe-no-fsync", .bool, "false", "acknowledge writes before they are synced to disk",
      .ignored(because: "every write is synced before it is acknowledged")),
  ]

  private static let deprecated =
    [
      ServerFlag(
        "proxy", .oneOf(["off", "readonly", "on"]), "off", "run as a v2 proxy instead of a member",
        .refused(because: "etch has no v2 proxy", remedy: "omit --proxy to start a member, or use etcd 3.5")),
      ServerFlag("proxy-failure-wait", .unsigned, "5000", "a timing setting of the v2 proxy, in milliseconds", noProxy),
      ServerFlag(
        "proxy-refresh-interval", .unsigned, "30000", "a timing setting of the v2 proxy, in milliseconds", noProxy),
      ServerFlag("proxy-dial-timeout", .unsigned, "1000", "a timing setting of the v2 proxy, in milliseconds", noProxy),
      ServerFlag(
        "proxy-write-timeout", .unsigned, "5000", "a timing setting of the v2 proxy, in milliseconds", noProxy),
      ServerFlag("proxy-read-timeout", .unsigned, "0", "a timing setting of the v2 proxy, in milliseconds", noProxy),
      ServerFlag("debug", \.log.isDebug, .bool, "etcd 3.4's name for --log-level debug"),
      ServerFlag("log-output", \.log.legacyOutputs, .list(), "etcd 3.4's name for --log-outputs"),
      ServerFlag(
        "log-package-levels", .text, "", "per-package log levels in etcd 3.4",
        .ignored(because: "etch has no per-package log levels")),
    ]
    + [
      "cluster-active-size", "cluster-remove-delay", "cluster-sync-interval", "config", "force", "max-result-buffer",
      "max-retry-attempts", "peer-heartbeat-interval", "peer-election-timeout", "retry-interval", "snapshot", "v", "vv",
    ].map { ServerFlag($0, .obsolete, "", "a flag of etcd 0.4", etcdIgnores) }
}
