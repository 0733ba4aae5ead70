/// The flags of `etch serve`: all of etcd 3.4 to 3.7. To add a flag, add it here, and use its value in `ServerSettings`. The parser, the variables, the config
/// file, the help page and the manual page follow from this table.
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

  private static let member = [
    ServerFlag("name", .text, "default", "this member's name"),
    ServerFlag("data-dir", .text, "", "the data folder; NAME.etcd by default"),
    ServerFlag("wal-dir", .text, "", "a separate folder for the write-ahead log"),
    ServerFlag("snapshot-count", .unsigned, "100000", "committed entries after which a checkpoint is written"),
    ServerFlag("heartbeat-interval", .unsigned, "100", "milliseconds between a leader's heartbeats"),
    ServerFlag(
      "election-timeout", .unsigned, "1000", "milliseconds without a heartbeat after which an election begins"),
    ServerFlag("initial-election-tick-advance", .bool, "true", "start the first election earlier", fixed),
    ServerFlag("listen-peer-urls", .urls, "http://localhost:2380", "where to accept peers: URLs, separated by commas"),
    ServerFlag(
      "listen-client-urls", .urls, "http://localhost:2379", "where to accept clients: URLs, separated by commas"),
    ServerFlag(
      "max-snapshots", .unsigned, "5", "snapshot files to keep",
      .none(because: "the last checkpoint is the only one kept")),
    ServerFlag(
      "max-wals", .unsigned, "5", "log files to keep",
      .none(because: "a log file is deleted once a checkpoint contains its entries")),
    ServerFlag(
      "quota-backend-bytes", .integer, "0",
      "bytes of data after which writes are refused; 0 means 2 GiB, and a negative number no limit"),
    ServerFlag("backend-bbolt-freelist-type", .text, "map", "bbolt's free list", noBackend),
    ServerFlag("backend-batch-interval", .duration, "0s", "time between backend commits", noBackend),
    ServerFlag("backend-batch-limit", .integer, "0", "operations between backend commits", noBackend),
    ServerFlag("max-txn-ops", .unsigned, "128", "how many operations a transaction may have"),
    ServerFlag("max-request-bytes", .unsigned, "1572864", "how many bytes a request may have"),
    ServerFlag("max-concurrent-streams", .unsigned, "4294967295", "how many calls a connection may have open"),
    ServerFlag("grpc-keepalive-min-time", .duration, "5s", "the minimum time between a client's pings"),
    ServerFlag(
      "grpc-keepalive-interval", .duration, "2h0m0s", "the time after which a silent client is pinged; 0 for never"),
    ServerFlag(
      "grpc-keepalive-timeout", .duration, "20s", "the time that a client has to answer a ping; 0 for no limit"),
    ServerFlag(
      "socket-reuse-port", .bool, "false", "let other processes listen on the same ports (SO_REUSEPORT)"),
    ServerFlag(
      "socket-reuse-address", .bool, "false", "listen on ports whose old connections linger (SO_REUSEADDR)",
      .none(because: "it is always set")),
    ServerFlag("raft-read-timeout", .duration, "5s", "the read timeout of connections to peers; at least 5s"),
    ServerFlag("raft-write-timeout", .duration, "5s", "the write timeout of connections to peers; at least 5s"),
  ]

  private static let clustering = [
    ServerFlag(
      "initial-advertise-peer-urls", .urls, "http://localhost:2380",
      "the URLs at which peers reach this member; its ID derives from them"),
    ServerFlag(
      "initial-cluster", .list, "", "the first members as NAME=PEER-URL,NAME=PEER-URL, the same for each of them"),
    ServerFlag(
      "initial-cluster-state", .oneOf(["new", "existing"]), "new", "new to start a cluster, existing to join one"),
    ServerFlag(
      "initial-cluster-token", .text, "etcd-cluster", "distinguishes clusters whose members have the same peer URLs"),
    ServerFlag(
      "advertise-client-urls", .urls, "http://localhost:2379", "the URLs at which clients reach this member"),
    ServerFlag("discovery", .text, "", "a discovery service", noDiscovery),
    ServerFlag(
      "discovery-fallback", .oneOf(["proxy", "exit"]), "proxy", "what to do when discovery fails",
      unusedWithoutDiscovery),
    ServerFlag(
      "discovery-proxy", .text, "", "a proxy for the discovery service",
      unusedWithoutDiscovery),
    ServerFlag("discovery-srv", .text, "", "the domain whose SRV records name the members", noDiscovery),
    ServerFlag(
      "discovery-srv-name", .text, "", "a suffix of the SRV service's name", unusedWithoutDiscovery),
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
    ServerFlag("strict-reconfig-check", .bool, "true", "refuse member changes that would lose quorum"),
    ServerFlag("max-learners", .integer, "1", "the largest number of learners; must be the same for all members"),
    ServerFlag("pre-vote", .bool, "true", "start an election only if a majority would vote for this member"),
    ServerFlag(
      "auto-compaction-retention", .text, "0",
      "the history to keep: a time such as 30m, a number of hours, or a number of revisions; 0 for all"),
    ServerFlag(
      "auto-compaction-mode", .text, "periodic", "periodic to keep history for a time, revision to keep a number"),
    ServerFlag("enable-v2", .bool, "false", "serve the v2 API", noV2),
    ServerFlag(
      "v2-deprecation", .oneOf(["not-yet", "write-only", "write-only-drop-data", "write-only-skip-check", "gone"]),
      "not-yet",
      "write-only-drop-data and write-only-skip-check delete the keys of the v2 store; the others refuse them"),
  ]

  private static let security = [
    ServerFlag("cert-file", .text, "", "the server's certificate for clients (PEM)"),
    ServerFlag("key-file", .text, "", "the key of that certificate (PEM)"),
    ServerFlag(
      "client-cert-file", .text, "", "the certificate for etcd's calls to itself",
      .none(because: "the gateway calls the node directly")),
    ServerFlag(
      "client-key-file", .text, "", "the key of that certificate", .none(because: "the gateway calls the node directly")
    ),
    ServerFlag("client-cert-auth", .bool, "false", "require a certificate from clients"),
    ServerFlag("client-crl-file", .text, "", "a list of revoked client certificates"),
    ServerFlag(
      "client-cert-allowed-hostname", .names, "", "host names, of which a client's certificate must contain one"),
    ServerFlag(
      "client-cert-allowed-cn", .names, "",
      "common names, of which a client's certificate must have one; etcd has this only in its config file"),
    ServerFlag(
      "skip-client-san-verification", .bool, "false",
      "don't check that a certificate at a metrics port is valid for its address; etcd has this only in its config file"
    ),
    ServerFlag("trusted-ca-file", .text, "", "the authority that signs clients' certificates (PEM)"),
    ServerFlag("auto-tls", .bool, "false", "generate the certificate for clients if none is given"),
    ServerFlag("peer-cert-file", .text, "", "the certificate for connections with peers (PEM)"),
    ServerFlag("peer-key-file", .text, "", "the key of that certificate (PEM)"),
    ServerFlag("peer-client-cert-file", .text, "", "another certificate for connections that this member opens"),
    ServerFlag("peer-client-key-file", .text, "", "the key of that certificate"),
    ServerFlag("peer-client-cert-auth", .bool, "false", "require a certificate from peers"),
    ServerFlag("peer-trusted-ca-file", .text, "", "the authority that signs peers' certificates (PEM)"),
    ServerFlag("peer-cert-allowed-cn", .names, "", "common names, of which a peer's certificate must have one"),
    ServerFlag("peer-cert-allowed-hostname", .names, "", "host names, of which a peer's certificate must contain one"),
    ServerFlag("peer-auto-tls", .bool, "false", "generate the certificate for peers if none is given"),
    ServerFlag("peer-crl-file", .text, "", "a list of revoked peer certificates"),
    ServerFlag("self-signed-cert-validity", .unsigned, "1", "years that a generated certificate is valid"),
    ServerFlag("cipher-suites", .list, "", "the TLS cipher suites to accept"),
    ServerFlag("tls-min-version", .text, "TLS1.2", "the oldest TLS version to accept"),
    ServerFlag("tls-max-version", .text, "", "the newest TLS version to accept"),
    ServerFlag("cors", .origins, "*", "the origins of web pages that may use the gateway"),
    ServerFlag("host-whitelist", .list, "*", "the host names to accept in HTTP requests without TLS"),
  ]

  private static let users = [
    ServerFlag("auth-token", .text, "simple", "the kind of token: simple, or jwt with its options"),
    ServerFlag("bcrypt-cost", .unsigned, "10", "the cost of hashing a password, from 4 to 31"),
    ServerFlag("auth-token-ttl", .unsigned, "300", "seconds after which an unused simple token expires"),
  ]

  private static let monitoring = [
    ServerFlag("listen-metrics-urls", .urls, "", "additional URLs for /metrics and /health"),
    ServerFlag(
      "listen-client-http-urls", .urls, "", "additional URLs for the gateway, /metrics and /health"),
    ServerFlag("metrics", .text, "basic", "basic, or extensive for histograms of calls"),
    ServerFlag(
      "enable-pprof", .bool, "false", "serve Go profiles", .none(because: "there is no Go runtime to profile")),
    ServerFlag("enable-grpc-gateway", .bool, "true", "serve the JSON gateway"),
    ServerFlag("logger", .text, "zap", "only zap is supported"),
    ServerFlag("log-outputs", .list, "default", "stderr, stdout, or files, separated by commas; default is stderr"),
    ServerFlag("log-level", .text, "info", "debug, info, warn, error, panic or fatal"),
    ServerFlag("log-format", .oneOf(["json", "console"]), "json", "json, or console for readable lines"),
    ServerFlag("enable-log-rotation", .bool, "false", "rotate the files of --log-outputs"),
    ServerFlag(
      "log-rotation-config-json", .text,
      #"{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}"#,
      "the options of the rotation; compress has no effect"),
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
      "the number of requests in a million to trace",
      noTracing),
  ]

  private static let experimental = [
    ServerFlag(
      "feature-gates", .features, "",
      "features to enable or disable, such as InitialCorruptCheck=true,CompactHashCheck=true"),
    ServerFlag("experimental-initial-corrupt-check", .bool, "false", "compare the data with peers before serving"),
    ServerFlag(
      "experimental-corrupt-check-time", since36: "corrupt-check-time", .duration, "0s",
      "the time between comparisons of data with peers"),
    ServerFlag(
      "experimental-compact-hash-check-enabled", .bool, "false",
      "compare the hashes of compacted data with peers"),
    ServerFlag(
      "experimental-compact-hash-check-time", since36: "compact-hash-check-time", .duration, "1m0s",
      "the time between these comparisons"),
    ServerFlag("experimental-enable-v2v3", .text, "", "serve the v2 API over v3 data", noV2),
    ServerFlag(
      "experimental-enable-lease-checkpoint", .bool, "false",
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
      "experimental-peer-skip-client-san-verification", since36: "peer-skip-client-san-verification", .bool, "false",
      "accept peers whose certificate doesn't contain the address they connect from"),
    ServerFlag(
      "experimental-watch-progress-notify-interval", since36: "watch-progress-notify-interval", .duration, "10m0s",
      "the time between progress notifications on a watch without events"),
    ServerFlag(
      "experimental-downgrade-check-time", since36: "downgrade-check-time", .duration, "5s",
      "the time between checks for a downgrade", noDowngrade),
    ServerFlag(
      "experimental-warning-apply-duration", since36: "warning-apply-duration", .duration, "100ms",
      "the time after which a slow request is logged"),
    ServerFlag(
      "experimental-warning-unary-request-duration", since36: "warning-unary-request-duration", .duration, "300ms",
      "the time after which a slow call is logged"),
    ServerFlag(
      "experimental-memory-mlock", since36: "memory-mlock", .bool, "false", "keep bbolt's pages in memory",
      .none(because: "all data is in memory; turn swap off to keep it there")),
    ServerFlag("experimental-txn-mode-write-with-shared-buffer", .bool, "true", "share bbolt's buffer", noBackend),
    ServerFlag(
      "experimental-bootstrap-defrag-threshold-megabytes", since36: "bootstrap-defrag-threshold-megabytes", .unsigned,
      "0",
      "defragment at the start if that frees this many megabytes", noBackend),
    ServerFlag("experimental-backend-bbolt-freelist-type", .text, "array", "bbolt's free list, in etcd 3.4", noBackend),
    ServerFlag(
      "experimental-stop-grpc-service-on-defrag", .bool, "false", "refuse clients while defragmenting",
      .none(because: "there is nothing to defragment")),
    ServerFlag(
      "experimental-snapshot-catchup-entries", since36: "snapshot-catchup-entries", .unsigned, "5000",
      "entries to keep for slow peers", fixed),
  ]

  private static let unsafe = [
    ServerFlag("force-new-cluster", .bool, "false", "make this member the only one of its cluster"),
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
      ServerFlag("debug", .bool, "false", "etcd 3.4's name for --log-level debug"),
      ServerFlag("log-output", .list, "default", "etcd 3.4's name for --log-outputs"),
      ServerFlag(
        "log-package-levels", .text, "", "log levels for packages of etcd 3.4",
        .none(because: "etch has other packages")),
    ]
    + [
      "cluster-active-size", "cluster-remove-delay", "cluster-sync-interval", "config", "force", "max-result-buffer",
      "max-retry-attempts", "peer-heartbeat-interval", "peer-election-timeout", "retry-interval", "snapshot", "v", "vv",
    ].map { ServerFlag($0, .ignored, "", "a flag of etcd 0.4", etcdIgnores) }
}
