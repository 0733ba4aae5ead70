import EtcdAPI
import Keyspace
import ShellCore

/// Sends the request of a `get` outside a transaction.
struct RangeReader {
  let invocation: Invocation
  /// True with `--stream`. It has no effect on a paged read, which decides by itself whether to stream.
  let isStreamed: Bool

  /// - Parameter receive: called with each page if the range is read in pages. The response then contains no keys.
  func read(_ request: RangeRequest, passingPagesTo receive: (RangeResponse) async throws -> Void) async throws
    -> RangeResponse
  {
    try await invocation.checkExclusions(in: request.range, at: request.revision)
    if canReadInPages(request) { return try await readPages(of: request, receive) }
    if !invocation.filter.isEmpty { return try await readFiltered(request) }
    if isStreamed { return try await invocation.etcd.rangeInParts(request) }
    return try await invocation.etcd.range(request)
  }

  /// True for a range that has no order, limit or other setting for the range as a whole, unless imitating etcdctl.
  private func canReadInPages(_ request: RangeRequest) -> Bool {
    guard !request.rangeEnd.isEmpty, invocation.conventions.readsInPages else { return false }
    let plainRequest = RangeRequest(request.range, at: request.revision) { $0.keysOnly = request.keysOnly }
    return request == plainRequest
  }

  /// Passes each page to `receive`. Each page has its own time limit, so a range of any size can be read.
  private func readPages(of request: RangeRequest, _ receive: (RangeResponse) async throws -> Void) async throws
    -> RangeResponse
  {
    var scan = FilteredScan(
      request.range, invocation.filter, on: invocation.etcd, at: request.revision, keysOnly: request.keysOnly,
      firstLimit: 500)
    while let kvs = try await scan.next(valueBytes: KeyScan.printedBytes) {
      var page = RangeResponse()
      page.header = scan.header ?? ResponseHeader()
      page.kvs = kvs
      try await receive(page)
    }
    var response = RangeResponse()
    response.header = scan.header ?? ResponseHeader()
    response.count = Int64(scan.count)
    return response
  }

  /// Applies a pattern or `--exclude` on the client: reads all names first, and then only the selected values.
  private func readFiltered(_ request: RangeRequest) async throws -> RangeResponse {
    var names = request
    names.limit = 0
    names.countOnly = false
    names.keysOnly = true
    var response = try await invocation.etcd.range(names)
    let selected = invocation.filter.keys(in: response.kvs)
    response.count = Int64(selected.count)
    let limit = request.limit > 0 ? Int(request.limit) : selected.count
    response.kvs = request.countOnly ? [] : Array(selected.prefix(limit))
    response.more = !request.countOnly && response.kvs.count < selected.count
    if request.keysOnly { return response }
    let revision = request.revision > 0 ? request.revision : response.header.revision
    let found = try await invocation.etcd.pairs(of: response.kvs.map(\.key), at: revision)
    response.kvs = response.kvs.compactMap { found[$0.key] }
    return response
  }
}
