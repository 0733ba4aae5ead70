import EtcdAPI
import EtcdServer
import EtcdServices
import GRPCWire
import Logging
import PeerTransport

extension ServerSettings {
  /// As in etcd, 0 leaves the default of most numbers and times.
  func nodeConfiguration(_ logger: Logger) -> NodeConfiguration {
    var configuration = NodeConfiguration(.folder(dataFolder))
    configuration.walFolder = walFolder
    configuration.publishesAttributes = true
    configuration.forcesNewCluster = values.bool("force-new-cluster")
    configuration.dropsV2Keys = ["write-only-drop-data", "write-only-skip-check"].contains(values["v2-deprecation"])
    configuration.name = name
    configuration.peerURLs = advertisePeerURLs.map(\.text)
    configuration.clientURLs = advertiseClientURLs.map(\.text)
    configuration.clusterToken = clusterToken
    configuration.maxLearners = Int(clamping: values.integer("max-learners"))
    configuration.checksReconfiguration = values.bool("strict-reconfig-check")
    configuration.heartbeatInterval = .milliseconds(Int64(values.unsigned("heartbeat-interval")))
    configuration.electionTimeout = .milliseconds(Int64(values.unsigned("election-timeout")))
    configuration.hasPreVote = values.bool("pre-vote")
    let checkTime = values.duration("experimental-corrupt-check-time")
    if checkTime > .zero { configuration.corruptCheckInterval = checkTime }
    if values.bool("experimental-compact-hash-check-enabled") {
      configuration.compactionHashInterval = values.duration("experimental-compact-hash-check-time")
    }
    let progressInterval = values.duration("experimental-watch-progress-notify-interval")
    // etcd's shortest interval.
    if progressInterval > .zero { configuration.progressNotifyInterval = max(progressInterval, .milliseconds(100)) }
    let slowApply = values.duration("experimental-warning-apply-duration")
    if slowApply > .zero { configuration.warningApplyDuration = slowApply }
    if values.bool("experimental-enable-lease-checkpoint") { configuration.leaseCheckpointInterval = .seconds(300) }
    configuration.quotaBackendBytes = values.integer("quota-backend-bytes")
    // Larger limits are derived from this one.
    configuration.maxRequestBytes = min(Int(clamping: values.unsigned("max-request-bytes")), Int.max / 4)
    configuration.maxTxnOps = Int(clamping: values.unsigned("max-txn-ops"))
    configuration.autoCompaction = autoCompaction
    let snapshotCount = Int(clamping: values.unsigned("snapshot-count"))
    if values.isSet("snapshot-count"), snapshotCount > 0 { configuration.snapshotCount = snapshotCount }
    configuration.authToken = values["auth-token"]
    let tokenTimeToLive = Int64(clamping: values.unsigned("auth-token-ttl"))
    if tokenTimeToLive > 0 { configuration.authTokenTimeToLive = .seconds(tokenTimeToLive) }
    configuration.bcryptCost = Int(clamping: values.unsigned("bcrypt-cost"))
    configuration.logger = logger
    return configuration
  }

  func peerConfiguration(_ logger: Logger) throws(EtcdError) -> PeerNetwork.Configuration {
    var configuration = PeerNetwork.Configuration(peerURLs: advertisePeerURLs.map(\.text))
    configuration.tls = try peerTLS(logger)
    configuration.logger = logger
    configuration.sharesPorts = values.bool("socket-reuse-port")
    configuration.timeouts = PeerTimeouts(
      read: values.duration("raft-read-timeout"), write: values.duration("raft-write-timeout"))
    configuration.snapshotFolder = FolderStorage.snapshotFolder(dataFolder)
    return configuration
  }

  /// As in etcd, 0 leaves the default. For the keep-alive interval or its timeout, it leaves both.
  var connectionLimits: ServerLimits {
    var limits = ServerLimits.etcd
    let streamCount = values.unsigned("max-concurrent-streams")
    if streamCount > 0 { limits.maxConcurrentStreams = Int(min(streamCount, UInt64(Int32.max))) }
    let shortestPause = values.duration("grpc-keepalive-min-time")
    if shortestPause > .zero { limits.minPingInterval = shortestPause }
    let interval = values.duration("grpc-keepalive-interval")
    let timeout = values.duration("grpc-keepalive-timeout")
    if interval > .zero, timeout > .zero {
      limits.keepAliveInterval = interval
      limits.keepAliveTimeout = timeout
    }
    return limits
  }

  var slowCallDuration: Duration {
    let given = values.duration("experimental-warning-unary-request-duration")
    return given > .zero ? given : .milliseconds(300)
  }

  var httpConfiguration: ClientHTTP.Configuration {
    var configuration = ClientHTTP.Configuration()
    configuration.corsOrigins = Set(values.list("cors"))
    configuration.hostWhitelist = Set(values.list("host-whitelist"))
    configuration.hasGateway = values.bool("enable-grpc-gateway")
    configuration.certificatesNameUsers = values.bool("client-cert-auth")
    return configuration
  }

  /// The settings that etcd logs at its start, as far as they exist here.
  func summary(isInitialized: Bool, version: String) -> Logger.Metadata {
    [
      "etcd-version": "\(EtcdRelease.version)", "etch-version": "\(version)",
      "go-os": "\(GoPlatform.system)", "go-arch": "\(GoPlatform.architecture)",
      "max-cpu-set": .stringConvertible(GoPlatform.processors),
      "max-cpu-available": .stringConvertible(GoPlatform.processors),
      "member-initialized": .stringConvertible(isInitialized), "name": "\(name)", "data-dir": "\(dataFolder)",
      "wal-dir": "\(walFolder ?? "")", "member-dir": "\(dataFolder)/member",
      "force-new-cluster": .stringConvertible(values.bool("force-new-cluster")),
      "heartbeat-interval": .stringConvertible(Duration.milliseconds(Int64(values.unsigned("heartbeat-interval")))),
      "election-timeout": .stringConvertible(Duration.milliseconds(Int64(values.unsigned("election-timeout")))),
      "snapshot-count": .stringConvertible(values.unsigned("snapshot-count")),
      "initial-advertise-peer-urls": advertisePeerURLs.metadata, "listen-peer-urls": listenPeerURLs.metadata,
      "advertise-client-urls": advertiseClientURLs.metadata, "listen-client-urls": listenClientURLs.metadata,
      "listen-metrics-urls": listenMetricsURLs.metadata,
      "cors": .array(values.list("cors").map { "\($0)" }),
      "host-whitelist": .array(values.list("host-whitelist").map { "\($0)" }),
      // As in etcd: an initialized member ignores this flag.
      "initial-cluster": isInitialized ? "" : "\(initialCluster)",
      "initial-cluster-state": "\(values["initial-cluster-state"])", "initial-cluster-token": "\(clusterToken)",
      "quota-size-bytes": .stringConvertible(quotaBytes),
      "auto-compaction-mode": "\(values["auto-compaction-mode"])",
      "auto-compaction-retention": "\(values["auto-compaction-retention"])",
    ]
  }

  private var quotaBytes: Int64 {
    let given = values.integer("quota-backend-bytes")
    return given == 0 ? NodeConfiguration.defaultQuotaBackendBytes : given
  }
}

extension [EtcdURL] {
  var metadata: Logger.MetadataValue { .array(map { "\($0.text)" }) }
}
