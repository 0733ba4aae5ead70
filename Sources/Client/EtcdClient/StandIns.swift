import EtcdAPI
import GRPCWire

/// The members that may take the place of a client's given endpoints, and the checks before one does.
struct StandIns: Sendable {
  let roster: MemberRoster
  let given: [Endpoint]
  let dialer: Dialer

  private static let answerTimeout = Duration.seconds(5)
  /// A member may be a moment behind another.
  private static let comparisonsMax = 4
  private static let comparisonPause = Duration.milliseconds(100)

  var endpoints: [Endpoint] {
    guard let cluster = roster.cluster else { return [] }
    return usable(cluster.candidates.filter(cluster.trusts))
  }

  /// A client that was given TLS never goes on without it.
  private func usable(_ urls: [String]) -> [Endpoint] {
    let needsTLS = given.contains(where: dialer.tls.isUsed(for:))
    return urls.compactMap { try? Endpoint($0) }.filter { endpoint in
      !given.contains { $0.address == endpoint.address } && (!needsTLS || dialer.tls.isUsed(for: endpoint))
    }
  }

  /// Takes the members from a response that lists them.
  func learn(from response: Any, at endpoint: Endpoint) {
    let list: (members: [Member], header: ResponseHeader)
    switch response {
    case let response as MemberListResponse: list = (response.members, response.header)
    case let response as MemberAddResponse: list = (response.members, response.header)
    case let response as MemberRemoveResponse: list = (response.members, response.header)
    default: return
    }
    roster.learn(list.members, from: list.header, at: given.contains(endpoint) ? endpoint : nil)
  }

  /// Connects to an endpoint. A stand-in has to show the IDs of a member first, before it gets a login or any call.
  func connect(
    to endpoint: Endpoint, whenDialled: @escaping @Sendable (ConnectionFailure) -> Void
  ) async throws(ConnectionFailure) -> GRPCConnection {
    if roster.strangers.contains(endpoint.text) { throw .otherCluster(at: endpoint) }
    if given.contains(endpoint) { return try await dialer.connect(to: endpoint, whenDialled: whenDialled) }
    guard endpoints.contains(endpoint) else { throw .silent }
    let connection = try await dialer.connect(to: endpoint, whenDialled: whenDialled)
    let header = await header(over: connection)
    if let header, roster.cluster?.isMember(header) == true { return connection }
    connection.close(graceful: false)
    throw header == nil ? .silent : .otherCluster(at: endpoint)
  }

  /// Compares the servers at the addresses that are not trusted yet with one that is.
  func prove(against trusted: GRPCConnection) async {
    await withDiscardingTaskGroup { group in
      for endpoint in usable(roster.takeUnproven()) {
        group.addTask {
          guard let connection = try? await dialer.connect(to: endpoint) else { return }
          if let id = await clusterID(of: connection, ifInStepWith: trusted) { roster.trust(endpoint.text, in: id) }
          connection.close(graceful: false)
        }
      }
    }
  }

  private func clusterID(of connection: GRPCConnection, ifInStepWith trusted: GRPCConnection) async -> UInt64? {
    guard let before = await header(over: trusted) else { return nil }
    var shown: [ResponseHeader] = []
    for _ in 0..<Self.comparisonsMax {
      guard let own = await header(over: connection), roster.cluster?.isMember(own) == true,
        let after = await header(over: trusted)
      else { return nil }
      shown.append(own)
      let isInStep = shown.contains {
        $0.raftTerm == after.raftTerm && before.revision <= $0.revision && $0.revision <= after.revision
      }
      if isInStep { return own.clusterID }
      try? await Task.sleep(for: Self.comparisonPause)
    }
    return nil
  }

  /// Asks a server who it is, without credentials. Recent releases tell their status and members only after a login, but
  /// even the refusal of a watch has a header.
  private func header(over connection: GRPCConnection) async -> ResponseHeader? {
    guard let stream = try? await connection.open(path: RPCs.watch.path, metadata: []) else { return nil }
    let timer = StreamTimer(stream, Self.answerTimeout, on: dialer.loop)
    defer {
      timer.stop()
      stream.cancel()
    }
    try? await stream.send(WatchRequest.with { $0.createRequest.key = .init("health".utf8) }.encoded())
    guard let answer = try? await stream.next() else { return nil }
    return try? WatchResponse.decoded(from: answer, of: given[0]).header
  }
}

extension ConnectionFailure {
  fileprivate static func otherCluster(at endpoint: Endpoint) -> ConnectionFailure {
    ConnectionFailure(
      cause: "another cluster answers there", remedy: "to use that cluster: connect \(endpoint.text)")
  }
}
