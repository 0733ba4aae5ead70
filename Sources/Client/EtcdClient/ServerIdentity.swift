import EtcdAPI
import GRPCWire
import NIOCore
import SwiftProtobuf

/// Asks a server who it is, without sending credentials.
///
/// No single request works everywhere:
///
///     member list   answered even while the database is locked, but not by a learner
///     status        answered by a learner too; recent releases require a login for the status and the member list
///     watch         refused without a login, but the refusal has a header; a learner doesn't accept the stream
///     metrics       the only source for a learner that requires a login; they show only the member ID
struct ServerIdentity {
  /// A server's position in its cluster's history.
  private struct Position {
    var header: ResponseHeader
    /// The Raft index; nil if the server shows it only after a login.
    var index: UInt64?

    func lies(between before: Position, and after: Position) -> Bool {
      if let index, let first = before.index, let last = after.index, index < first || index > last { return false }
      return header.raftTerm == after.header.raftTerm && before.header.revision <= header.revision
        && header.revision <= after.header.revision
    }
  }

  let endpoint: Endpoint
  let connection: GRPCConnection
  let dialer: Dialer
  /// The time limit for each request.
  var timeout = Duration.seconds(5)

  /// The number of attempts to match two positions. Several are needed, as a member may briefly lag behind another.
  private static let comparisonsMax = 4
  private static let comparisonPause = Duration.milliseconds(100)

  /// A header with the server's cluster ID and member ID; nil if the server refuses to tell.
  func header() async throws(ConnectionFailure) -> ResponseHeader? {
    // Ignore a header without IDs, which comes from etcd's gRPC proxy.
    if let header = try await response(to: RPCs.memberList)?.header, header.clusterID != 0 { return header }
    return try await position()?.header
  }

  /// The server's IDs, members and leader status; nil if the server refuses to identify itself.
  func summary() async -> ServerSummary? {
    var summary = ServerSummary(endpoint: endpoint.text)
    do throws(ConnectionFailure) {
      guard let position = try await position() else { return nil }
      summary.header = position.header
      summary.members = try await response(to: RPCs.memberList)?.members ?? []
    } catch {
      return summary
    }
    do throws(GRPCStatus) {
      _ = try await connection.unary(
        path: RPCs.status.path, metadata: RemoteEtcd.requireLeaderMetadata, message: ByteBuffer(), timeout: timeout)
      summary.hasLeader = true
    } catch {
      // Any other refusal implies a leader, because a member checks for one before it checks the user.
      summary.hasLeader = error.isResponse && error.message != EtcdError.noLeader.message
    }
    return summary
  }

  /// Returns the element of `members` whose ID appears in the server's metrics.
  func memberInMetrics(among members: [Member]) async -> Member? {
    guard !members.isEmpty, let process = await processIdentity() else { return nil }
    return members.first { $0.id == process.memberID }
  }

  /// Whether this server belongs to the same cluster as a trusted one, and not only to one with the same IDs: it must
  /// be at the same position at the same time.
  func isInSync(with trusted: ServerIdentity) async -> Bool {
    guard let before = try? await trusted.position() else { return false }
    var positions: [Position] = []
    for _ in 0..<Self.comparisonsMax {
      guard let own = try? await position(), own.header.clusterID == before.header.clusterID,
        let after = try? await trusted.position()
      else { return false }
      positions.append(own)
      // Check the earlier positions too, because the trusted server may only now have caught up with them.
      if positions.contains(where: { $0.lies(between: before, and: after) }) {
        // Servers that claim to be the same member must also be the same process, if their metrics tell.
        if own.header.memberID == after.header.memberID, let isSame = await isSameProcess(as: trusted) { return isSame }
        // At revision 1, which every empty cluster has, accept the match only if the Raft indexes were compared too.
        return own.header.revision > 1 || (own.index != nil && after.index != nil)
      }
      try? await Task.sleep(for: Self.comparisonPause)
    }
    return false
  }

  /// Whether both connections lead to one process, judging by its start time; nil if the metrics don't tell.
  private func isSameProcess(as other: ServerIdentity) async -> Bool? {
    let (own, theirs) = await withChildTasks { children in
      let theirs = children.start { await other.processIdentity() }
      return (await processIdentity(), await theirs.value())
    }
    // Compare the member IDs again, because a load balancer may have passed a request to another member.
    guard let own, let theirs, own.memberID == theirs.memberID, own.startTime != nil else { return nil }
    return own.startTime == theirs.startTime
  }

  private func processIdentity() async -> (memberID: UInt64, startTime: Substring?)? {
    let request = PageRequest(dialer: dialer, endpoint: endpoint, deadline: .now + timeout)
    guard let lines = try? await request.fetch().text.split(separator: "\n") else { return nil }
    func text(after prefix: String) -> Substring? { lines.first { $0.hasPrefix(prefix) }?.dropFirst(prefix.count) }
    guard let digits = text(after: #"etcd_server_id{server_id=""#)?.prefix(while: \.isHexDigit),
      let memberID = UInt64(digits, radix: 16)
    else { return nil }
    return (memberID, text(after: "process_start_time_seconds "))
  }

  private func position() async throws(ConnectionFailure) -> Position? {
    if let status = try await response(to: RPCs.status) {
      return Position(header: status.header, index: status.raftIndex)
    }
    let watch = WatchRequest.with { $0.createRequest.key = .init("health".utf8) }  // Only the header matters.
    let response: WatchResponse? = try await unlessRefused { () async throws(GRPCStatus) in
      let stream = try await connection.open(path: RPCs.watch.path, metadata: [])
      let timer = StreamTimer(stream, timeout, on: dialer.loop)
      defer {
        timer.stop()
        stream.cancel()
      }
      // Ignore a failed send, because the following read reports why the stream has ended.
      try? await stream.send(watch.encoded())
      return try await stream.next()
    }
    guard let header = response?.header else { return nil }
    dialer.identityWatches.record(at: header.memberID)  // Lets health checks discount this watch in the metrics.
    return Position(header: header)
  }

  /// Sends an empty request.
  private func response<Request: Message, Response: Message>(
    to rpc: RPC<Request, Response>
  ) async throws(ConnectionFailure) -> Response? {
    try await unlessRefused { () async throws(GRPCStatus) in
      try await connection.unary(path: rpc.path, metadata: [], message: ByteBuffer(), timeout: timeout)
    }
  }

  /// - Returns: nil if the server has refused the request, or its response isn't etcd's.
  /// - Throws: if the server has not responded.
  private func unlessRefused<Response: Message>(
    _ request: () async throws(GRPCStatus) -> ByteBuffer?
  ) async throws(ConnectionFailure) -> Response? {
    do throws(GRPCStatus) {
      return try await request().flatMap { try? Response.decoded(from: $0, of: endpoint) }
    } catch {
      if error.isResponse { return nil }
      throw .unresponsive
    }
  }
}
