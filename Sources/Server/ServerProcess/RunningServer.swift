import DiskIO
import EmbeddedCluster
import EtcdAPI
import EtcdServer
import EtcdServices
import GRPCWire
import Logging
import PeerTransport
import Platform

/// A node with open client and peer ports.
struct RunningServer {
  let settings: ServerSettings
  let node: EtcdNode
  let logger: Logger
  /// Catches signals. It is created before clients are served, so a responding server always shuts down gracefully.
  let termination: Termination
  private let peers: PeerNetwork
  private let ports: ClientPorts

  /// How long a shutdown waits for running calls: etcd's request timeout.
  private static let shutdownTimeout = Duration.seconds(5)

  /// Recovers the data, opens the ports, and joins the cluster. Clients are served once the member has caught up.
  static func start(_ settings: ServerSettings, version: String, _ logger: Logger) async throws -> RunningServer {
    Heap.keepFreedBuffers()
    let folder = settings.dataDirectory
    checkPermissions(of: folder, logger)
    let isInitialized = try FolderStorage.isInitialized(folder, walFolder: settings.node.walFolder)
    if isInitialized {
      logger.info("server has been already initialized", metadata: ["data-dir": "\(folder)", "dir-type": "member"])
    } else if (try? EmbeddedCluster.isCluster(at: folder)) == true {
      // Refuse to create an empty member here, which would make the embedded cluster's keys seem lost.
      throw EtcdError.refusal(
        "\(folder) contains an embedded cluster, and is not the data directory of a member",
        remedy: "open the cluster with `etch --data-dir DIR`, or specify another --data-dir")
    }
    logger.info("starting an etcd server", metadata: settings.summary(isInitialized: isInitialized, version: version))
    checkIPv6(of: settings.advertisePeerURLs, servedAt: settings.listenPeerURLs, flag: "--listen-peer-urls", logger)
    checkIPv6(
      of: settings.advertiseClientURLs, servedAt: settings.listenClientURLs, flag: "--listen-client-urls", logger)
    try ClientPorts.startEventLoops()
    let peers = try PeerNetwork(settings.peerConfiguration(logger))
    let termination = Termination()
    let connections = OpenConnections()
    do {
      for url in settings.listenPeerURLs {
        _ = try await url.bind { try await peers.listen(at: $0, usesTLS: url.scheme.isTLS) }
      }
      var configuration = settings.nodeConfiguration(logger)
      if !isInitialized { configuration.bootstrap = try await bootstrap(settings, peers) }
      let node = try EtcdNode.recover(configuration, in: environment(folder, peers, connections, termination, logger))
      return try await serve(node, isNew: !isInitialized, settings, peers, connections, termination, logger)
    } catch {
      await peers.close()
      throw error
    }
  }

  /// Logs if the memory, which holds all data, ends before the quota does.
  private static func checkMemory(of node: EtcdNode, quota: Int64?, _ logger: Logger) {
    guard let quota else { return }
    if let limit = node.memoryLimit {
      guard limit < quota else { return }
      return logger.info(
        "the memory limits the data before the space quota does; writes beyond that limit will be refused",
        metadata: ["memory-limit-bytes": .stringConvertible(limit)])
    }
    let memory = SizeLimit.usableMemory
    guard quota > memory else { return }
    logger.warning(
      "the space quota exceeds the usable memory; the member can run out of memory before it reaches the quota",
      metadata: [
        "quota-size-bytes": .stringConvertible(quota), "usable-memory-bytes": .stringConvertible(memory),
        "remedy": "set --quota-backend-bytes to at most half of the memory, or give the member more memory",
      ])
  }

  /// Warns if an IPv6 address is advertised but not listened on. Unlike in etcd, `0.0.0.0` means only IPv4, to avoid
  /// exposing hosts whose firewall has no IPv6 rules.
  private static func checkIPv6(of advertised: [EtcdURL], servedAt listeners: [EtcdURL], flag: String, _ logger: Logger)
  {
    guard let url = advertised.first(where: \.isIPv6), !listeners.contains(where: \.isIPv6) else { return }
    logger.warning(
      "an IPv6 address is advertised, but the member does not listen on IPv6",
      metadata: ["advertised-url": "\(url.text)", "remedy": "use [::] in \(flag); 0.0.0.0 accepts only IPv4"])
  }

  private static func bootstrap(_ settings: ServerSettings, _ peers: PeerNetwork) async throws -> ClusterBootstrap {
    switch try settings.bootstrap() {
    case .new(let initialMembers):
      let others = initialMembers.filter { $0.name != settings.node.name }.flatMap(\.peerURLs)
      // Ask the others whether this member has run before. Ignore a failure, since they may not have started yet.
      if !others.isEmpty, let running = try? await peers.fetchCluster(from: others, timeout: .seconds(1)) {
        // Match by ID instead of by URL, because another token makes a different cluster at the same addresses.
        let id = MemberIdentity.memberID(
          peerURLs: settings.advertisePeerURLs.map(\.text), clusterToken: settings.node.clusterToken)
        try refuseIfStartedBefore(running.members.first { $0.id == id })
      }
      return .together(initialMembers)
    case .existing(let others):
      let ownURLs = settings.advertisePeerURLs.map(\.text)
      let cluster = try await peers.fetchCluster(from: others.flatMap(\.peerURLs), expecting: ownURLs)
      try InitialClusterCheck(listed: others.map(\.peerURLs) + [ownURLs], members: cluster.members).run()
      try refuseIfStartedBefore(cluster.members.first { Set($0.peerUrls) == Set(ownURLs) })
      return .joining(clusterID: cluster.clusterID, members: cluster.members)
    }
  }

  /// Refuses to start a known member with an empty directory: it would have forgotten its votes, and could vote twice
  /// in a term.
  private static func refuseIfStartedBefore(_ member: Member?) throws(EtcdError) {
    guard let member, !member.clientUrls.isEmpty else { return }  // Client URLs are published at the first start.
    throw EtcdError.refusal(
      "member \(String(member.id, radix: 16)) has already been bootstrapped",
      remedy: """
        check --data-dir, and that its disk is mounted. If the data is lost and the other members have a quorum, remove \
        the member, add it again, and start it with the flags that `member add` prints
        """
    )
  }

  private static func environment(
    _ folder: String, _ peers: PeerNetwork, _ connections: OpenConnections, _ termination: Termination, _ logger: Logger
  ) -> NodeEnvironment {
    var environment = NodeEnvironment(
      runtime: ServerRuntime(connections), disk: PosixDisk(keepingOwnerOf: folder), connect: peers.connect)
    environment.ended = { error in
      // Like etcd, shut down gracefully when the member was removed from the cluster.
      if error.is(.memberRemoved) { return termination.memberWasRemoved() }
      // Exit at once, without answering: clients see their connections break, and switch to another member.
      Termination.end(
        with: ServeCommand.report(error, "the member stopped because of a fatal error", logger, level: .critical))
    }
    return environment
  }

  private static func serve(
    _ node: EtcdNode, isNew: Bool, _ settings: ServerSettings, _ peers: PeerNetwork, _ connections: OpenConnections,
    _ termination: Termination, _ logger: Logger
  ) async throws -> RunningServer {
    logger.info(
      "starting local member",
      metadata: [
        "local-member-id": "\(String(node.memberID, radix: 16))", "cluster-id": "\(String(node.clusterID, radix: 16))",
      ])
    logger.info("kvstore restored", metadata: ["current-rev": .stringConvertible(node.revision)])
    node.metrics.registry.include(peers.metrics)
    do {
      let ports = try await ClientPorts.open(
        settings, for: node, connections: connections, monitor: .debugLog(logger), logger)
      do {
        // Compare the data with that of the peers, unless the member is new and has no data yet.
        if !isNew, settings.checksDataAtStart { try await node.checkAgainstPeers() }
        try node.start()
        checkMemory(of: node, quota: settings.node.quotaLimit, logger)
      } catch {
        await ports.close(within: .zero)
        throw error
      }
      return RunningServer(
        settings: settings, node: node, logger: logger, termination: termination, peers: peers, ports: ports)
    } catch {
      await node.close()
      throw error
    }
  }

  /// Calls `then` once the member has caught up with a working cluster, after logging that.
  func whenReady(_ then: @escaping @Sendable () -> Void) {
    node.whenReady { [settings, ports, logger] in
      Self.logReadiness(settings, ports, logger)
      then()
    }
  }

  private static func logReadiness(_ settings: ServerSettings, _ ports: ClientPorts, _ logger: Logger) {
    logger.info("ready to serve client requests")
    // Unlike the settings, `ports.urls` has the ports that the system chose. The URLs for metrics come last.
    let urls = ports.urls.compactMap { try? EtcdURL($0) }
    let metricsCount = settings.listenMetricsURLs.count
    for url in urls.dropLast(metricsCount) {
      let message: Logger.Message =
        url.scheme.isTLS
        ? "serving client traffic securely" : "serving client traffic insecurely; this is strongly discouraged!"
      logger.info(message, metadata: ["address": "\(url.address)"])
    }
    for url in urls.suffix(metricsCount) { logger.info("serving metrics", metadata: ["address": "\(url.address)"]) }
  }

  /// Accepts no more clients, waits for running calls to end, and syncs the data.
  /// - Parameter isRemoved: whether the cluster has removed this member. If so, running calls fail at once.
  func close(isRemoved: Bool) async {
    let metadata: Logger.Metadata = [
      "name": "\(settings.node.name)", "data-dir": "\(settings.dataDirectory)",
      "advertise-peer-urls": settings.advertisePeerURLs.metadata,
      "advertise-client-urls": settings.advertiseClientURLs.metadata,
    ]
    logger.info("closing etcd server", metadata: metadata)
    if isRemoved { await node.close() }
    await ports.close(within: Self.shutdownTimeout)
    if !isRemoved { await node.close() }
    await peers.close()
    logger.info("closed etcd server", metadata: metadata)
  }
}
