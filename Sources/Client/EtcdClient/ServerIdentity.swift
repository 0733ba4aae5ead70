import EtcdAPI
import GRPCWire
import NIOCore
import SwiftProtobuf

/// Asks a server who it is, without sending credentials.
///
/// No single request works everywhere:
///
///     member list   answered even while the database is locked, but not by a learner
///     status        answered by a learner too; recent releases require a login for both
///     watch         refused without a login, but the refusal has a header; a learner doesn't accept the stream
///     metrics       the only source for a learner that requires a login, and they have only the member ID
struct ServerIdentity {
  let endpoint: Endpoint
  let connection: GRPCConnection
  let dialer: Dialer
  /// For each request.
  var timeout = Duration.seconds(5)

  /// A member may be a moment behind another.
  private static let comparisonsMax = 4
  private static let comparisonPause = Duration.milliseconds(100)

  /// A header with the server's cluster ID and member ID; nil if the server refuses to tell.
  func header() async throws(ConnectionFailure) -> ResponseHeader? {
    // etcd's gRPC proxy answers this request itself, without IDs.
    if let header = try await response(to: RPCs.memberList)?.header, header.clusterID != 0 { return header }
    return try await headerWithRevision()
  }

  /// The one of these members whose ID is in the server's metrics.
  func memberInMetrics(among members: [Member]) async -> Member? {
    if members.isEmpty { return nil }
    let request = MetricsRequest(dialer: dialer, endpoint: endpoint, deadline: .now + timeout)
    guard let page = try? await request.answer() else { return nil }
    let line = page.split(separator: "\n").first { $0.hasPrefix("etcd_server_id{") }
    return members.first { line?.contains("\"\(String($0.id, radix: 16))\"") == true }
  }

  /// Whether this server has the cluster ID, term and revision that a trusted one has at the same time.
  func isInStep(with trusted: ServerIdentity) async -> Bool {
    guard let before = try? await trusted.headerWithRevision() else { return false }
    var headers: [ResponseHeader] = []
    for _ in 0..<Self.comparisonsMax {
      guard let own = try? await headerWithRevision(), own.clusterID == before.clusterID,
        let after = try? await trusted.headerWithRevision()
      else { return false }
      headers.append(own)
      let isInStep = headers.contains {
        $0.raftTerm == after.raftTerm && before.revision <= $0.revision && $0.revision <= after.revision
      }
      if isInStep { return true }
      try? await Task.sleep(for: Self.comparisonPause)
    }
    return false
  }

  private func headerWithRevision() async throws(ConnectionFailure) -> ResponseHeader? {
    if let status = try await response(to: RPCs.status) { return status.header }
    let watch = WatchRequest.with { $0.createRequest.key = .init("health".utf8) }
    let response: WatchResponse? = try await unlessRefused { () async throws(GRPCStatus) in
      let stream = try await connection.open(path: RPCs.watch.path, metadata: [])
      let timer = StreamTimer(stream, timeout, on: dialer.loop)
      defer {
        timer.stop()
        stream.cancel()
      }
      // If the server has ended the stream, reading tells why.
      try? await stream.send(watch.encoded())
      return try await stream.next()
    }
    return response?.header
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
