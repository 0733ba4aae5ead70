import EtcdAPI
import GoText

/// The space that is left below a cluster's quota.
///
/// etcd estimates a transaction's size by its ``PutRequest/quotaCost``, which is many times what small keys take. If
/// the cost doesn't fit, etcd raises NOSPACE and refuses the puts of all clients. So large writes are checked first.
struct QuotaRoom: Sendable {
  /// Writes up to this cost are not checked: they exceed the quota only if the database is practically full anyway.
  private static let smallCost: Int64 = 64 << 10

  /// The cost that may be sent before the server is asked for its free space again; nil until the first query.
  private var allowance: Int64?
  private var quota: Int64?

  /// Throws if one transaction with these operations would raise the alarm, or be refused because of it.
  static func check(_ operations: [RequestOp], on etcd: any Etcd) async throws(EtcdError) {
    var room = QuotaRoom()
    let cost = operations.reduce(0) { $0 + $1.quotaCost }
    guard cost > smallCost, let left = await room.remainingBytes(on: etcd), cost >= left else { return }
    let cause =
      "etcd estimates that these writes need \(sizeText(cost)), but only \(sizeText(left)) of its quota is left"
    if left == 0 { throw .quotaExceeded(cause: cause) }
    throw .noSpace.explained(cause: cause, remedy: "write fewer keys at a time, or raise --quota-backend-bytes")
  }

  /// Returns how many of the first operations fit into the allowance, at least one, and deducts their cost.
  mutating func take(from operations: ArraySlice<RequestOp>, on etcd: any Etcd) async -> Int {
    let costs = operations.map(\.quotaCost)
    // Check even a small batch if it has deletions, because during NOSPACE they succeed only if sent without puts.
    let hasDeletions = costs.contains(0)  // Deletions cost nothing.
    let initialAllowance = hasDeletions ? 0 : Self.smallCost
    if costs.count > 1, costs.reduce(0, +) > (allowance ?? initialAllowance) {
      // Use only half of the space, because the size that etcd reports lags behind its writes.
      allowance = await remainingBytes(on: etcd).map { $0 / 2 } ?? .max
    }
    guard var left = allowance else { return costs.count }
    let fitting = costs.prefix { cost in
      left -= cost
      return left >= 0
    }
    allowance = max(left, 0)
    return max(fitting.count, 1)
  }

  /// The bytes that are left; 0 during the alarm. Nil if there is no quota, or the server doesn't tell.
  private mutating func remainingBytes(on etcd: any Etcd) async -> Int64? {
    let status = try? await etcd.call(RPCs.status, StatusRequest())
    if let status, status.errors.contains(where: { $0.contains("NOSPACE") }) { return 0 }
    if let status, status.dbSizeQuota != 0 { quota = status.dbSizeQuota }
    var size = status?.dbSize
    // Fall back to the metrics: the status has no quota before 3.6, and some releases show it only to root.
    if quota == nil || size == nil, let source = etcd.unwrapped as? any MetricsSource,
      let endpoint = etcd.endpoints.first, let page = try? await source.metrics(at: endpoint)
    {
      quota = quota ?? Self.number("etcd_server_quota_backend_bytes", in: page)
      size = size ?? Self.number("etcd_mvcc_db_total_size_in_bytes", in: page)
    }
    guard let quota, quota > 0, let size else { return nil }
    return max(quota - size, 0)
  }

  private static func number(_ metric: String, in page: String) -> Int64? {
    guard let found = page.utf8.firstRange(of: "\n\(metric) ".utf8) else { return nil }
    return Double(page[found.upperBound...].prefix { !$0.isNewline }).flatMap { Int64(exactly: $0) }
  }
}
