import EtcdAPI
import GRPCWire
import NIOCore
import Synchronization

/// Opens every connection that carries calls, and verifies the server at each address that the user didn't give.
///
/// An address that a member advertises may lead anywhere from here, as `localhost` does. So before a new connection to
/// it is used:
///
/// - Its server must show the IDs of the cluster and of one of its members.
/// - If the client has a password or token, the address must be trusted (see ``KnownCluster``), and must use TLS if a
///   given endpoint does.
final class MemberDialer: Sendable {
  /// A cluster as one trusted server has listed it.
  private struct Listing {
    var cluster: KnownCluster
    /// The server that returned the list; nil if the list comes from the ``MemberRoster``, which clients share.
    var source: ServerIdentity?
  }

  typealias Progress = @Sendable (ConnectionFailure) -> Void

  private let dialer: Dialer
  private let given: [Endpoint]
  private let hasCredentials: Bool
  private let roster: MemberRoster?
  /// The listing from each endpoint. The endpoints may disagree about the members, or belong to different clusters.
  private let listings = Mutex<[Endpoint: Listing]>([:])

  init(_ dialer: Dialer, given: [Endpoint], hasCredentials: Bool, roster: MemberRoster?) {
    self.dialer = dialer
    self.given = given
    self.hasCredentials = hasCredentials
    self.roster = roster
  }

  var loop: any EventLoop { dialer.loop }
  var executor: EventLoopTaskExecutor { dialer.executor }

  /// Records the members that a trusted server has listed.
  func learn(_ list: MemberList, over live: Connector.Live) {
    listings.withLock { listings in
      var cluster = KnownCluster(id: list.header.clusterID, continuing: listings[live.endpoint]?.cluster)
      cluster.learn(list.members, from: list.header.memberID, at: live.endpoint)
      let source = ServerIdentity(endpoint: live.endpoint, connection: live.connection, dialer: dialer)
      listings[live.endpoint] = Listing(cluster: cluster, source: source)
    }
  }

  /// True if this endpoint can't be verified until a trusted server has listed the members.
  func needsMemberList(for endpoint: Endpoint) -> Bool { !isGiven(endpoint) && allListings.isEmpty }

  /// True if the user has given an endpoint with TLS, and this one has none.
  func isDowngrade(_ endpoint: Endpoint) -> Bool {
    given.contains(where: dialer.tls.isUsed(for:)) && !dialer.tls.isUsed(for: endpoint)
  }

  /// - Parameters:
  ///   - cluster: the cluster that the server must belong to; nil to accept the cluster of any given endpoint.
  ///   - progress: called before each wait, with the failure to report if the wait doesn't end.
  func connect(
    to endpoint: Endpoint, in cluster: KnownCluster? = nil, progress: @escaping Progress
  ) async throws(ConnectionFailure) -> GRPCConnection {
    let connection = try await dialer.connect(to: endpoint, whenDialled: progress)
    if isGiven(endpoint) { return connection }
    progress(.unresponsive)
    // Allow a busy member plenty of time, since the calls that wait for this connection have their own deadlines.
    let server = ServerIdentity(endpoint: endpoint, connection: connection, dialer: dialer, timeout: .seconds(600))
    do throws(ConnectionFailure) {
      let candidates = if let cluster { [Listing(cluster: cluster)] } else { allListings }
      try await verify(server, among: candidates, needsTrust: hasCredentials, progress: progress)
      return connection
    } catch {
      connection.close(graceful: false)
      throw error
    }
  }

  /// Whether an address may receive credentials, and take the place of the given endpoints.
  func trusts(_ endpoint: Endpoint) async -> Bool {
    await withTemporaryConnection(to: endpoint) { server in
      (try? await verify(server, among: allListings, needsTrust: true) { _ in }) != nil
    }
  }

  /// Returns the result of `check`, or false if the connection fails.
  private func withTemporaryConnection(to endpoint: Endpoint, _ check: (ServerIdentity) async -> Bool) async -> Bool {
    guard let connection = try? await dialer.connect(to: endpoint) else { return false }
    defer { connection.close(graceful: false) }
    return await check(ServerIdentity(endpoint: endpoint, connection: connection, dialer: dialer))
  }

  /// `127.0.0.1:2379` and `http://127.0.0.1:2379` are the same endpoint, unless only the first uses TLS.
  private func isGiven(_ endpoint: Endpoint) -> Bool {
    given.contains { $0.address == endpoint.address && dialer.tls.isUsed(for: $0) == dialer.tls.isUsed(for: endpoint) }
  }

  private var allListings: [Listing] {
    var all = listings.withLock { listings in listings.sorted { $0.key.text < $1.key.text }.map(\.value) }
    if let cluster = roster?.cluster { all.append(Listing(cluster: cluster)) }
    return all
  }

  /// Throws unless the server has a member's IDs. With `needsTrust`, its address must also be trusted or become so.
  private func verify(
    _ server: ServerIdentity, among candidates: [Listing], needsTrust: Bool, progress: Progress
  ) async throws(ConnectionFailure) {
    let (memberID, matches) = try await findMember(server, among: candidates)
    // Even without credentials, verify a server that claims to be the member that returned the list: all single members
    // with default flags share their IDs and advertise localhost. The real member always passes this check.
    let claimsToBeSource = matches.contains { $0.source != nil && $0.cluster.reportingMember?.id == memberID }
    guard needsTrust || claimsToBeSource else { return }
    let endpoint = server.endpoint
    if needsTrust, isDowngrade(endpoint) { throw .plaintext(at: endpoint) }
    if matches.contains(where: { $0.cluster.trusts(endpoint.text) || $0.cluster.hasUniqueID(memberID) }) { return }
    progress(.unproven(at: endpoint))
    for listing in matches where await establishTrust(server, against: listing) { return }
    throw .unproven(at: endpoint)
  }

  /// - Returns: the server's member ID, and the listings that have this member; at least one.
  private func findMember(
    _ server: ServerIdentity, among candidates: [Listing]
  ) async throws(ConnectionFailure) -> (memberID: UInt64, matches: [Listing]) {
    guard let header = try await server.header() else {
      // A learner may return no header, so look for a learner's ID in the server's metrics.
      let learners = candidates.flatMap(\.cluster.members).filter(\.isLearner)
      guard let learner = await server.memberInMetrics(among: learners) else {
        throw .unidentified(at: server.endpoint)
      }
      return (learner.id, candidates.filter { $0.cluster.members.contains(learner) })
    }
    let matches = candidates.filter { $0.cluster.isMember(header) }
    if !matches.isEmpty { return (header.memberID, matches) }
    // etcd's gRPC proxy lists no real members. So compare with the cluster ID in the proxy's other responses.
    for listing in candidates where listing.cluster.members.isEmpty {
      if try await listing.source?.header()?.clusterID == header.clusterID { return (header.memberID, [listing]) }
    }
    if candidates.contains(where: { $0.cluster.id == header.clusterID }) { throw .notAMember(at: server.endpoint) }
    throw .otherCluster(id: header.clusterID)
  }

  /// Marks the server's address as trusted, and returns true, if the server is in sync with the listing's source. A
  /// server of another cluster with the same IDs would not be in sync.
  private func establishTrust(_ server: ServerIdentity, against listing: Listing) async -> Bool {
    guard let source = listing.source else { return false }
    var isProven = await server.isInSync(with: source)
    // A member that is behind or cut off is never in sync. In that case, check that the source responds at its own
    // advertised address, which shows that the advertised addresses lead to the right servers from this machine.
    for url in listing.cluster.reportingMember?.clientUrls ?? [] where !isProven && url != server.endpoint.text {
      guard let advertised = try? Endpoint(url) else { continue }
      isProven = await withTemporaryConnection(to: advertised) { await $0.isInSync(with: source) }
    }
    guard isProven else { return false }
    listings.withLock { listings in
      guard listings[source.endpoint]?.cluster.id == listing.cluster.id else { return }
      listings[source.endpoint]?.cluster.trust(server.endpoint.text)
    }
    return true
  }
}
