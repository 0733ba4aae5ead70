import Essentials
import EtcdAPI
import SwiftProtobuf
import Synchronization

/// Narrows a range read that etcd denies to the parts that the user may read. Supports only reads in key order.
package final class PermittedEtcd: EtcdWrapper {
  package let base: any Etcd
  private let user: String
  private let didNarrow: @Sendable ([KeyRange]) -> Void
  /// The ranges that the user may read; nil until a read has been denied.
  private let readable = Mutex<[KeyRange]?>(nil)

  /// - Parameter didNarrow: called with the readable ranges the first time that a read is narrowed.
  package init(_ base: any Etcd, user: String, didNarrow: @escaping @Sendable ([KeyRange]) -> Void) {
    self.base = base
    self.user = user
    self.didNarrow = didNarrow
  }

  /// True once a read has shown only a part of what was asked for.
  package var hasNarrowed: Bool { readable.withLock { $0 != nil } }

  package func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    guard let read = request as? RangeRequest, !read.rangeEnd.isEmpty else {
      return try await base.call(rpc, request, at: endpoint)
    }
    let requested = read.range
    if let known = readable.withLock({ $0 }) {
      return try await self.read(requested.parts(within: known), as: read) as! Response
    }
    do throws(EtcdError) {
      return try await base.call(rpc, request, at: endpoint)
    } catch {
      guard error.code == .permissionDenied, let granted = try? await base.readableRanges(of: user),
        !requested.parts(within: granted).isEmpty
      else { throw error }
      let isFirst = readable.withLock { exchange(&$0, with: granted) == nil }
      if isFirst { didNarrow(granted) }
      return try await self.read(requested.parts(within: granted), as: read) as! Response
    }
  }

  private func read(_ parts: [KeyRange], as request: RangeRequest) async throws(EtcdError) -> RangeResponse {
    let responses = try await base.ranges(
      parts.map { part in
        var request = request
        request.range = part
        return request
      })
    var whole = RangeResponse()
    if let first = responses.first {
      whole.header = first.header
    } else {
      whole.header.revision = request.revision == 0 ? try await base.currentRevision() : request.revision
    }
    whole.count = responses.reduce(0) { $0 + $1.count }
    whole.kvs = Array(responses.flatMap(\.kvs).prefix(request.limit == 0 ? .max : Int(request.limit)))
    whole.more = !request.countOnly && whole.count > whole.kvs.count
    return whole
  }
}

extension Etcd {
  /// The keys that a user may read, in order and without overlaps. Any user may ask this about themselves.
  package func readableRanges(of user: String) async throws(EtcdError) -> [KeyRange] {
    try await permissions(of: user).readableRanges
  }

  /// The keys that a user may write, in order and without overlaps.
  package func writableRanges(of user: String) async throws(EtcdError) -> [KeyRange] {
    try await permissions(of: user).writableRanges
  }

  func permissions(of user: String) async throws(EtcdError) -> [AuthPermission] {
    let names = try await userGet(.with { $0.name = user }).roles
    if names.contains("root") { return [AuthPermission(.all) { $0.permType = .readwrite }] }
    let roles = try await askAll(orFail: names) { name async throws(EtcdError) in
      try await roleGet(.with { $0.role = name })
    }
    return roles.flatMap(\.perm)
  }
}

extension [AuthPermission] {
  var readableRanges: [KeyRange] { filter { $0.permType != .write }.mergedRanges }  // `.write` means write-only.
  var writableRanges: [KeyRange] { filter { $0.permType != .read }.mergedRanges }

  private var mergedRanges: [KeyRange] {
    let granted = map { permission in
      KeyRange(key: permission.key.isEmpty ? KeyRange.all.key : permission.key, end: permission.rangeEnd)
    }
    var ranges: [KeyRange] = []
    for range in granted.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
      guard let last = ranges.last, last.contains(range.key) else {
        ranges.append(range)
        continue
      }
      if last.isSingleKey || last.endsBefore(range) { ranges[ranges.count - 1].end = range.end }
    }
    return ranges
  }
}
