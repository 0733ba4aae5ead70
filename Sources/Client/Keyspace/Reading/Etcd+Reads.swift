import Essentials
import EtcdAPI

extension Etcd {
  /// Makes several reads concurrently. All requests for the newest revision are answered at the same revision.
  ///
  /// A transaction would take fewer calls, but etcd 3.5.0 to 3.5.4 crash if a client disconnects during a read-only
  /// transaction (etcd#14149), and releases up to 3.5.6 refuse such a transaction when the database is full.
  package func ranges(_ requests: [RangeRequest]) async throws(EtcdError) -> [RangeResponse] {
    let unpinnedIndices = requests.indices.filter { requests[$0].revision == 0 }
    guard unpinnedIndices.count > 1 else { return try await separateRanges(requests) }
    let first = try await range(requests[unpinnedIndices[0]])
    var rest = requests
    for index in unpinnedIndices { rest[index].revision = first.header.revision }
    rest.remove(at: unpinnedIndices[0])
    var responses = try await separateRanges(rest)
    responses.insert(first, at: unpinnedIndices[0])
    for index in unpinnedIndices { responses[index].header = first.header }
    return responses
  }

  private func separateRanges(_ requests: [RangeRequest]) async throws(EtcdError) -> [RangeResponse] {
    if requests.count == 1 { return [try await range(requests[0])] }
    var responses: [RangeResponse] = []
    // nginx allows 128 calls at once on a connection.
    for batch in requests.chunks(of: 128) {
      responses += try await askAll(orFail: batch) { request async throws(EtcdError) in try await range(request) }
    }
    return responses
  }

  /// Reads those of `keys` that exist. Keys that are adjacent in the store are read with one range request.
  ///
  /// - Parameters:
  ///   - revision: 0 for the newest, which may change between the calls.
  ///   - areScattered: true if the keys are known to be far apart, so that looking for adjacent ones is a waste.
  package func pairs(of keys: [Data], at revision: Int64 = 0, areScattered: Bool = false) async throws(EtcdError)
    -> KeyMap<KeyValue>
  {
    do throws(EtcdError) {
      var (ranges, mayHaveOthers) =
        areScattered ? (keys.map { KeyRange(key: $0) }, false) : try await coveringRanges(of: keys, at: revision)
      var lookup = KeyLookup(on: self, at: revision, keepsRevision: false)
      if mayHaveOthers, ranges.count > KeyLookup.unscannedGroupMax {
        // The wanted keys are interleaved with others. Scanning all may cost less than a request for each range.
        try await lookup.prefetch(keys)
        let firstUnreadKey = lookup.lastScannedKey + [0]  // Keep only the ranges that the scan hasn't covered.
        ranges.removeAll { $0.key.lexicographicallyPrecedes(firstUnreadKey) && !$0.contains(firstUnreadKey) }
      }
      let responses = try await separateRanges(ranges.map { RangeRequest($0, at: revision) })
      var found = lookup.found
      found.reserveCapacity(responses.reduce(found.count) { $0 + $1.kvs.count })
      var wanted = keys[...]
      for response in responses {
        for kv in response.kvs {
          if mayHaveOthers {  // Both lists are sorted in this case, so one pass filters out the unwanted keys.
            while let next = wanted.first, next.lexicographicallyPrecedes(kv.key) { wanted.removeFirst() }
            guard wanted.first == kv.key else { continue }
          }
          found[kv.key] = kv
        }
      }
      return found
    } catch {
      guard keys.count > 1, await suggestsSmallerRead(after: error) else { throw error }
    }
    // The read timed out, so retry it in smaller batches.
    var found: KeyMap<KeyValue> = [:]
    for batch in keys.chunks(of: max(1, keys.count / 16)) {
      found.merge(try await pairs(of: batch, at: revision, areScattered: areScattered)) { first, _ in first }
    }
    return found
  }

  /// Reads a key at a revision. Returns nil if the key is missing or the revision is compacted.
  package func readablePair(_ key: Data, at revision: Int64) async throws(EtcdError) -> KeyValue? {
    do throws(EtcdError) {
      return try await pairs(of: [key], at: revision)[key]
    } catch {
      guard error.is(.compacted) else { throw error }
      return nil
    }
  }

  /// Returns ranges that cover all existing `keys`, and whether they may also hold other keys (at most `keys.count`).
  ///
  /// - Parameter splitsLeft: how often the keys may still be divided to find ranges that the user may read. The limit
  ///   saves round trips for a user who was granted each key separately.
  private func coveringRanges(
    of keys: [Data], at revision: Int64, splitsLeft: Int = 4
  ) async throws(EtcdError) -> (ranges: [KeyRange], mayHaveOthers: Bool) {
    var singles: [KeyRange] { keys.map { KeyRange(key: $0) } }
    // Read few or unsorted keys singly. A range around unsorted keys would make etcd count most of the store each time.
    guard keys.count > 2, zip(keys, keys.dropFirst()).allSatisfy({ $0.lexicographicallyPrecedes($1) }) else {
      return (singles, false)
    }
    let whole = KeyRange(key: keys[0], end: keys[keys.count - 1] + [0])
    var request = RangeRequest(whole, at: revision)
    let span: RangeResponse
    do throws(EtcdError) {
      // Count first: a count comes from etcd's in-memory index, while before 3.7 a keys-only read goes to the disk.
      request.countOnly = true
      let count = try await range(request).count
      if count <= keys.count { return (count == 0 ? [] : [whole], true) }  // Few enough to read them all.
      request.countOnly = false
      request.keysOnly = true
      request.limit = Int64(2 * keys.count)
      span = try await range(request)
    } catch {
      // Split the keys and retry, because the user may be allowed to read them, but not the keys between them.
      guard error.code == .permissionDenied else { throw error }
      guard splitsLeft > 0, keys.count > 16 else { return (singles, false) }
      let boundary = Self.likelyPermissionBoundary(in: keys)
      let parts = [Array(keys[..<boundary]), Array(keys[boundary...])]
      let ranges = try await askAll(orFail: parts) { part async throws(EtcdError) in
        try await self.coveringRanges(of: part, at: revision, splitsLeft: splitsLeft - 1).ranges
      }
      return (Array(ranges.joined()), true)
    }
    // Make a range of each run of adjacent wanted keys. The keys beyond the end of the response are read singly.
    let wanted = KeySet(keys: keys)
    let found = span.kvs.map(\.key)
    let runs = found.split { !wanted.contains($0) }.map { KeyRange(key: $0.first!, end: $0.last! + [0]) }
    guard span.more, let last = found.last else { return (runs, true) }
    return (runs + keys.filter { last.lexicographicallyPrecedes($0) }.map { KeyRange(key: $0) }, true)
  }

  /// Guesses where the permissions change in sorted keys, given that they are usually granted on prefixes. Returns the
  /// index of the key that shares the shortest prefix with its predecessor, or the middle one of several such keys.
  private static func likelyPermissionBoundary(in keys: [Data]) -> Int {
    let commonLength = zip(keys[0], keys[keys.count - 1]).prefix { $0 == $1 }.count
    let boundaries = keys.indices.dropFirst().filter {
      keys[$0 - 1].prefix(commonLength + 1) != keys[$0].prefix(commonLength + 1)
    }
    return boundaries[boundaries.count / 2]
  }

  /// The newest revision of the store.
  package func currentRevision() async throws(EtcdError) -> Int64 {
    do throws(EtcdError) {
      return try await range(
        .with {
          $0.key = Data([0])
          $0.countOnly = true
        }
      ).header.revision
    } catch {
      guard error.code == .permissionDenied else { throw error }
      // Every user may send an empty transaction. It is only the fallback, because its revision may be stale.
      return try await txn(TxnRequest()).header.revision
    }
  }

  /// The oldest revision that can still be read; nil if the store was never compacted.
  ///
  /// etcd reports it only to a watch that asks for an older revision.
  ///
  /// - Parameter key: any key that the user may read.
  package func oldestRevision(watching key: Data = Data([0])) async -> Int64? {
    let request = WatchCreateRequest.with {
      $0.key = key
      $0.startRevision = 1
    }
    guard let stream = try? await watch(request) else { return nil }
    let timer = Task {
      try await Task.sleep(for: .seconds(2))
      stream.cancel()
    }
    defer {
      timer.cancel()
      stream.cancel()
    }
    while let response = (try? await stream.responses.next()) ?? nil {
      if response.canceled { return response.compactRevision == 0 ? nil : response.compactRevision }
    }
    return nil
  }
}
