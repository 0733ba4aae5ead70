import EtcdAPI
import EtcdServer
import Logging
import PeerTransport

extension ServerSettings {
  func nodeConfiguration(_ logger: Logger) -> NodeConfiguration {
    var configuration = sharedNodeConfiguration(logger)
    configuration.durability = .folder(dataDirectory)
    configuration.publishesAttributes = true
    configuration.peerURLs = advertisePeerURLs.map(\.text)
    configuration.clientURLs = advertiseClientURLs.map(\.text)
    return configuration
  }

  /// Everything but the directory and the addresses, which an embedded node gets from the shell.
  func sharedNodeConfiguration(_ logger: Logger) -> NodeConfiguration {
    var configuration = node
    configuration.dropsV2Keys = ["write-only-drop-data", "write-only-skip-check"].contains(v2Deprecation)
    if checksCompactions { configuration.compactionHashInterval = compactionCheckInterval }
    if checkpointsLeases { configuration.leaseCheckpointInterval = .seconds(300) }
    // As in etcd, the interval is at least 100 ms.
    configuration.progressNotifyInterval = max(node.progressNotifyInterval, .milliseconds(100))
    configuration.logger = logger
    return configuration
  }

  func peerConfiguration(_ logger: Logger) throws(EtcdError) -> PeerNetwork.Configuration {
    var configuration = PeerNetwork.Configuration(peerURLs: advertisePeerURLs.map(\.text))
    configuration.tls = try peerTLS(logger)
    configuration.logger = logger
    configuration.sharesPorts = sharesPorts
    configuration.timeouts = PeerTimeouts(read: peerReadTimeout, write: peerWriteTimeout)
    configuration.snapshotDirectory = FolderStorage.snapshotDirectory(dataDirectory)
    return configuration
  }

  /// The settings that etcd logs at its start, as far as they exist here.
  func summary(isInitialized: Bool, version: String) -> Logger.Metadata {
    [
      "etcd-version": "\(EtcdRelease.version)", "etch-version": "\(version)",
      "go-os": "\(GoPlatform.system)", "go-arch": "\(GoPlatform.architecture)",
      "max-cpu-set": .stringConvertible(GoPlatform.processors),
      "max-cpu-available": .stringConvertible(GoPlatform.processors),
      "member-initialized": .stringConvertible(isInitialized), "name": "\(node.name)", "data-dir": "\(dataDirectory)",
      "wal-dir": "\(node.walFolder ?? "")", "member-dir": "\(dataDirectory)/member",
      "force-new-cluster": .stringConvertible(node.forcesNewCluster),
      "heartbeat-interval": .stringConvertible(node.heartbeatInterval),
      "election-timeout": .stringConvertible(node.electionTimeout),
      "snapshot-count": .stringConvertible(node.snapshotCount ?? 0),
      "initial-advertise-peer-urls": advertisePeerURLs.metadata, "listen-peer-urls": listenPeerURLs.metadata,
      "advertise-client-urls": advertiseClientURLs.metadata, "listen-client-urls": listenClientURLs.metadata,
      "listen-metrics-urls": listenMetricsURLs.metadata,
      "cors": .array(http.corsOrigins.sorted().map { "\($0)" }),
      "host-whitelist": .array(http.hostWhitelist.sorted().map { "\($0)" }),
      // Like etcd, log an empty value for an initialized member, which ignores this flag.
      "initial-cluster": isInitialized ? "" : "\(initialCluster)",
      "initial-cluster-state": "\(initialClusterState)", "initial-cluster-token": "\(node.clusterToken)",
      "quota-size-bytes": .stringConvertible(quotaBytes),
      "auto-compaction-mode": "\(compactionMode)",
      "auto-compaction-retention": "\(compactionRetention)",
    ]
  }

  private var quotaBytes: Int64 {
    node.quotaBackendBytes == 0 ? NodeConfiguration.defaultQuotaBackendBytes : node.quotaBackendBytes
  }
}

extension [EtcdURL] {
  var metadata: Logger.MetadataValue { .array(map { "\($0.text)" }) }
}
