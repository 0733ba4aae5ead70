import Essentials
import EtcdAPI

/// Reads and watches ranges with the requests that every release of kine understands: a single key, or a directory from
/// some key to its end. Up to 0.16.2, kine assumes that every range ends where a directory ends.
///
///     wanted            counted                           read, with that count as the limit
///     [/a/k, /a/p)      [/a/k, /a0) minus [/a/p, /a0)     [/a/k, /a0)
struct KineReader {
  /// Kubernetes and k3s store all their keys here.
  private static let root = KeyRange(prefix: Data([DirectoryPath.separator]))
  /// The ranges before and after `root`. Their bounds are valid UTF-8, which some of kine's databases require.
  private static let outsideRoot = [
    KeyRange(key: Data([1]), end: root.key), KeyRange(key: root.end, end: Data("\u{10FFFF}".utf8)),
  ]
  /// kine lists its own record of the last compaction, and the API server's, under this name.
  private static let internalKey = Data("compact_rev_key".utf8)

  let kine: any Etcd

  func read(_ wanted: RangeRequest) async throws(EtcdError) -> RangeResponse {
    var request = wanted
    // Send a plain request that every release of kine understands, and apply `countOnly` to the response instead.
    request.serializable = false
    request.countOnly = false
    if wanted.range.isSingleKey { request.limit = 0 }
    var response = try await wanted.range.isSingleKey ? send(request) : list(request, needsOnlyCount: wanted.countOnly)
    try Self.check(response, isWithin: wanted.range)
    if wanted.countOnly {
      response.kvs = []
      response.more = false
    }
    for index in response.kvs.indices {
      response.kvs[index].estimateVersion()
      if wanted.keysOnly { response.kvs[index].value = Data() }
    }
    return response
  }

  func watch(
    _ wanted: WatchCreateRequest, with open: KineAdapter.OpenWatch
  ) async throws(EtcdError) -> WatchStream {
    let revision = try await currentRevision()
    var request = wanted
    if !wanted.range.isSingleKey { request.range = try await directory(around: wanted.range) }
    // Start at revision 2 or later: from 0, kine replays its whole history, and from 1, it conceals a compaction.
    request.startRevision = wanted.startRevision == 0 ? revision + 1 : max(wanted.startRevision, 2)
    let stream = try await open(request)
    return stream.replacingResponses { () async throws(EtcdError) -> WatchResponse? in
      while var response = try await stream.responses.next() {
        if response.created { response.header.revision = revision }
        // Report the next revision, because kine can't watch from the compacted revision itself.
        if response.compactRevision > 0 { response.compactRevision += 1 }
        if response.events.isEmpty { return response }
        response.events = response.events.compactMap { Self.event($0, for: wanted) }
        if !response.events.isEmpty { return response }
      }
      return nil
    }
  }

  /// Converts an event to the form that etcd sends. Returns nil if its key is outside the watched range.
  private static func event(_ received: Event, for request: WatchCreateRequest) -> Event? {
    guard request.range.contains(received.kv.key) else { return nil }
    var event = received
    if event.type == .put { event.kv.estimateVersion() }
    if request.prevKv, event.hasPrevKv { event.prevKv.estimateVersion() } else { event.clearPrevKv() }
    return event
  }

  private func currentRevision() async throws(EtcdError) -> Int64 {
    try await kine.range(RangeRequest(KeyRange(key: Self.root.key))).header.revision
  }

  private func send(_ request: RangeRequest) async throws(EtcdError) -> RangeResponse {
    do throws(EtcdError) {
      return try await kine.range(request)
    } catch {
      // Retry with the values, because kine 0.13 doesn't implement `keysOnly`.
      guard request.keysOnly, error.code == .unimplemented else { throw error }
      var withValues = request
      withValues.keysOnly = false
      return try await kine.range(withValues)
    }
  }

  /// Throws if a key is outside `range`. kine matches with SQL's LIKE, which has wildcards and may ignore case.
  private static func check(_ response: RangeResponse, isWithin range: KeyRange) throws(EtcdError) {
    if response.kvs.allSatisfy({ range.contains($0.key) }) { return }
    throw Kine.refusal(
      "kine returned a key that was not requested", remedy: "check the upper and lower case of the key that you typed")
  }

  private func list(_ wanted: RangeRequest, needsOnlyCount: Bool) async throws(EtcdError) -> RangeResponse {
    let directory = try await self.directory(around: wanted.range)
    guard let range = wanted.range.parts(within: [directory]).first else {
      let revision = try await currentRevision()
      return .with { $0.header.revision = revision }
    }
    var request = wanted
    request.range = KeyRange(key: range.key, end: directory.end)
    // Read at an explicit revision, because kine's response can state a later one than it has read.
    let revision = try await wanted.revision > 0 ? wanted.revision : currentRevision()
    request.revision = revision
    var response = RangeResponse()
    if range.end == directory.end, !needsOnlyCount {
      response = try await readRest(of: directory, request)
    } else {
      var count = try await self.count(request, from: range.key, in: directory)
      if range.end != directory.end { count -= try await self.count(request, from: range.end, in: directory) }
      request.limit = wanted.limit > 0 ? min(wanted.limit, count) : count
      if count > 0, !needsOnlyCount { response = try await readRest(of: directory, request) }
      response.count = count
      response.more = request.limit < count
    }
    response.header.revision = revision
    return response
  }

  /// Counts the keys from `key` on. It avoids `countOnly`, with which kine 0.14 miscounts a range without keys.
  private func count(_ base: RangeRequest, from key: Data, in directory: KeyRange) async throws(EtcdError) -> Int64 {
    var request = base
    request.key = key
    request.limit = 1
    return try await readRest(of: directory, request).count
  }

  private func readRest(of directory: KeyRange, _ request: RangeRequest) async throws(EtcdError) -> RangeResponse {
    var response = try await send(request)
    try Self.check(response, isWithin: directory)
    // kine 0.13 omits the start key of a range, so that key is read separately.
    let mayStartAtStoredKey = request.key != directory.key && request.key.last != 0  // `KEY\0` means "after KEY".
    guard mayStartAtStoredKey, response.kvs.first?.key != request.key,
      let first = try await kine.range(RangeRequest(KeyRange(key: request.key), at: request.revision)).kvs.first,
      first.key == request.key
    else { return response }
    response.count += 1
    response.kvs = Array(([first] + response.kvs).prefix(request.limit > 0 ? Int(request.limit) : .max))
    response.more = response.kvs.count < response.count
    return response
  }

  /// The smallest directory that contains a range. Falls back to `root` if the range has no stored keys outside it.
  private func directory(around range: KeyRange) async throws(EtcdError) -> KeyRange {
    for slash in range.key.indices.reversed() where range.key[slash] == DirectoryPath.separator {
      let directory = KeyRange(prefix: Data(range.key[...slash]))
      if !directory.endsBefore(range) { return directory }
    }
    guard !range.parts(within: [Self.root]).isEmpty, try await !hasKeysOutsideRoot(in: range) else {
      throw Kine.refusal(
        "kine cannot list or watch keys outside a directory", remedy: "specify a directory, such as /registry/")
    }
    return Self.root
  }

  /// True if `range` has keys that don't begin with a slash. Only kine 0.16.3 and later list such keys.
  private func hasKeysOutsideRoot(in range: KeyRange) async throws(EtcdError) -> Bool {
    for part in range.parts(within: Self.outsideRoot) {
      let found = try await kine.range(RangeRequest(part) { $0.limit = 3 }).kvs  // Two may be internal keys.
      if found.contains(where: { part.contains($0.key) && $0.key != Self.internalKey }) { return true }
    }
    return false
  }
}

extension KeyValue {
  /// Sets version 1 for a new key and 2 for a modified one. kine leaves it at 0, which in etcd means "deleted".
  fileprivate mutating func estimateVersion() {
    if version == 0 { version = createRevision == modRevision ? 1 : 2 }
  }
}
