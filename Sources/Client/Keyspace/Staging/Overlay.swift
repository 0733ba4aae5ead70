import Essentials
import EtcdAPI
import Platform

/// Unsent writes, held in memory on top of one revision of a store. Each write is given the revision that it would get
/// if no other client wrote.
///
///     overlay                       put /a 2     del /b
///     store    … /a=1 /b=1 ----+--------+-----------+---->
///                            start   start+1     start+2
struct Overlay: Sendable {
  private struct Write {
    var revision: Int64
    /// The new pair; nil for a deletion. Its `createRevision` and `version` reflect only the overlay's writes.
    var kv: KeyValue?
    /// True if the key has been deleted since `start`, so that its stored `createRevision` and `version` don't apply.
    var wasDeleted: Bool
  }

  let base: any Etcd
  let start: Int64
  private(set) var header: ResponseHeader
  private var writes: KeyMap<[Write]> = [:]
  /// The keys that were written.
  private(set) var keys = SortedKeys()
  private var counts = KeyCounts()
  /// A cache of the store's keys at `start`. A nil value means that the key didn't exist.
  private var stored: KeyMap<KeyValue?> = [:]
  /// The ranges that were read, which must be unchanged when the writes are committed.
  private(set) var reads: [KeyRange] = []
  var leases = OverlayLeases()
  /// The size of all writes, as etcd estimates it for its quota.
  private(set) var writtenSize = 0
  /// An estimate of the memory for the writes, and for the keys that were read to be deleted or compared.
  private var memorySize = 0
  /// Measured when the writes first grow large, because a loop's list may have taken much of the memory.
  private var memoryLimit: SizeLimit?

  init(on base: any Etcd) async throws(EtcdError) {
    self.base = base
    start = try await base.currentRevision()
    header = .with { [start] in $0.revision = start }
  }

  // MARK: Reading

  mutating func recordRead(_ range: KeyRange) { if reads.last != range { reads.append(range) } }

  /// Fetches keys as they were at the start.
  mutating func load(_ wanted: some Sequence<Data>) async throws(EtcdError) {
    for batch in unloadedKeys(among: wanted).chunks(of: 1000) {
      let found = try await base.pairs(of: batch, at: start)
      for key in batch {
        stored[key] = .some(found[key])
        memorySize += Self.copiesOfValue * (found[key]?.value.count ?? 0)
      }
    }
  }

  /// Not inlined, because the async caller would keep a reference to `stored`, and then copy it for each load.
  @inline(never)
  private func unloadedKeys(among wanted: some Sequence<Data>) -> [Data] {
    KeySet(keys: wanted.filter { stored[$0] == nil }).sortedKeys
  }

  /// The state of a key with the overlay's writes up to `revision` applied. The key must have been loaded.
  private func pair(of key: Data, at revision: Int64 = .max) -> KeyValue? {
    guard let write = writes[key]?.last(where: { $0.revision <= revision }) else { return storedPair(of: key) }
    guard !write.wasDeleted, var kv = write.kv, let old = storedPair(of: key) else { return write.kv }
    kv.createRevision = old.createRevision
    kv.version = old.version + kv.version
    return kv
  }

  /// Returns the current pairs of a range in order, caches their stored state, and records the read.
  mutating func pairs(in range: KeyRange) async throws(EtcdError) -> [KeyValue] {
    var candidates = [range.key]
    if range.isSingleKey {
      if stored[range.key] == nil { try await load(candidates) }
    } else {
      let writtenKeys = keys[range]
      candidates = writtenKeys
      var found: KeyMap<KeyValue> = [:]
      var scan = KeyScan(range, on: base, at: start)
      while let page = try await scan.next() {
        for kv in page {
          memorySize += Self.memorySize(of: kv.key.count + kv.value.count)
          if writes[kv.key] == nil {
            candidates.append(kv.key)
            stored[kv.key] = kv
          } else {
            found[kv.key] = kv
          }
        }
        try checkMemory()
      }
      for key in writtenKeys { stored[key] = .some(found[key]) }
    }
    recordRead(range)
    return candidates.sorted { $0.lexicographicallyPrecedes($1) }.compactMap { pair(of: $0) }
  }

  /// Copies what a read needs from the overlay, so that the read can run without exclusive access to it.
  mutating func prepare(_ request: RangeRequest) async throws(EtcdError) -> OverlaidRead {
    if request.key.isEmpty { throw .emptyKey }
    if request.revision > header.revision { throw .futureRevision }
    let revision = request.revision > 0 ? request.revision : .max
    let shortList = revision == .max ? keysWithinLimit(of: request) : nil
    let written = shortList ?? (revision <= start ? [] : keys[request.range])
    // Count before loading, because the count loads all keys that were written since the last read together.
    let knownCountChange = shortList == nil ? nil : try await countChange(in: request.range)
    try await load(written)
    let own = written.compactMap { pair(of: $0, at: revision) }
    let hidden = KeySet(keys: written.filter { storedPair(of: $0) != nil })
    return OverlaidRead(
      request: request, base: base, baseRevision: min(revision, start), revision: header.revision, own: own,
      hidden: hidden, countChange: knownCountChange ?? own.count - hidden.count)
  }

  /// The written keys that can affect which keys a read of the newest revision returns. Nil if any in its range can.
  private func keysWithinLimit(of request: RangeRequest) -> [Data]? {
    if request.countOnly { return [] }
    let bounds = [request.minModRevision, request.maxModRevision, request.minCreateRevision, request.maxCreateRevision]
    guard request.limit > 0, request.sortTarget == .key, bounds.allSatisfy({ $0 == 0 }) else { return nil }
    func first(of keys: some Sequence<Data>) -> [Data] {
      var found: [Data] = []
      var existingCount = 0
      for key in keys {
        found.append(key)
        if writes[key]?.last?.kv != nil { existingCount += 1 }
        if existingCount > request.limit { break }  // The key beyond the limit shows that there are more.
      }
      return found
    }
    let slices = keys.slices(in: request.range)
    if request.sortOrder == .descend { return first(of: slices.reversed().lazy.flatMap { $0.reversed() }) }
    return first(of: slices.joined())
  }

  /// How many more keys the range has now than in the store.
  private mutating func countChange(in range: KeyRange) async throws(EtcdError) -> Int {
    let unclassified = counts.unclassifiedKeys(in: range)
    try await load(unclassified)
    for key in unclassified { counts.classify(key, isStored: storedPair(of: key) != nil, exists: pair(of: key) != nil) }
    return counts.change(in: range)
  }

  /// The last state of each key that was written, in order. The old side is known only for keys that were loaded.
  var changes: [KeyChange] { keys.all.map { KeyChange(key: $0, old: storedPair(of: $0), new: pair(of: $0)) } }

  /// A key at the start, if it has been loaded.
  func storedPair(of key: Data) -> KeyValue? { stored[key] ?? nil }

  // MARK: Writing

  /// Runs a transaction as etcd does: all comparisons first, then the checks, then the requests in order.
  mutating func run(_ request: TxnRequest) async throws(EtcdError) -> TxnResponse {
    try Self.validate(request.success)
    try Self.validate(request.failure)
    try await load(request.compare.filter(\.rangeEnd.isEmpty).map(\.key))
    var response = TxnResponse.with { $0.succeeded = true }
    for compare in request.compare {
      let found = try await pairs(in: compare.range)
      let holds = found.isEmpty ? compare.holds(for: nil) : found.allSatisfy(compare.holds)
      if !holds { response.succeeded = false }
    }
    let operations = response.succeeded ? request.success : request.failure
    let singleKeyDeletions = operations.map(\.requestDeleteRange).filter { !$0.key.isEmpty && $0.rangeEnd.isEmpty }
    try await load(singleKeyDeletions.map(\.key))  // Prefetch them together, to save round trips.
    try await leases.load(operations.map(\.requestPut.lease), on: base)
    var written: [Data] = []
    do throws(EtcdError) {
      for operation in operations { response.responses.append(try await run(operation, &written)) }
      try checkMemory()
    } catch {
      for key in written { undoLastWrite(key) }
      throw error
    }
    if !written.isEmpty { header.revision += 1 }
    response.header = header
    response.responses = response.flattenedResponses  // This gives each put and deletion its header.
    return response
  }

  private mutating func run(_ operation: RequestOp, _ written: inout [Data]) async throws(EtcdError) -> ResponseOp {
    var result = ResponseOp()
    switch operation.request {
    case .requestRange(let request):
      let read = try await prepare(request)
      result.responseRange = try await read.run()
      if read.baseRevision == start { recordRead(request.range) }  // A read of an older revision can't conflict.
    case .requestPut(let request):
      let needsOld = request.ignoreValue || request.ignoreLease
      let old = needsOld || request.prevKv ? try await pairs(in: KeyRange(key: request.key)).first : nil
      if needsOld, old == nil { throw .keyNotFound }
      if request.lease != 0, try await leases.ttl(of: request.lease, on: base) == nil { throw .leaseNotFound }
      let value = request.ignoreValue ? old?.value : request.value
      let lease = request.ignoreLease ? old?.lease : request.lease
      write(KeyValue(request.key, value ?? Data(), lease: lease ?? 0), to: request.key)
      written.append(request.key)
      result.responsePut = .with { if request.prevKv, let old { $0.prevKv = old } }
    case .requestDeleteRange(let request):
      let old = try await pairs(in: request.range)
      for kv in old { write(nil, to: kv.key) }
      written += old.map(\.key)
      result.responseDeleteRange = .with {
        $0.deleted = Int64(old.count)
        $0.prevKvs = request.prevKv ? old : []
      }
    case .requestTxn, nil:
      throw EtcdError(
        .unimplemented, "nested transactions are not supported in an atomic script or a dry run")
    }
    return result
  }

  private mutating func write(_ kv: KeyValue?, to key: Data) {
    let last = writes[key]?.last
    let revision = header.revision + 1
    if last == nil { keys.insert(key) }
    counts.didWrite(key)
    var write = Write(revision: revision, kv: kv, wasDeleted: kv == nil || last?.wasDeleted == true)
    write.kv?.createRevision = last?.kv?.createRevision ?? revision
    write.kv?.modRevision = revision
    write.kv?.version = (last?.kv?.version ?? 0) + 1
    writes[HashedKey(key), default: []].append(write)
    let size = key.count + (kv?.value.count ?? 0)
    writtenSize += size + 256  // etcd's `kvOverhead`
    memorySize += Self.memorySize(of: size)
  }

  /// Includes the copies made for the final diff or transaction.
  private static let copiesOfValue = 3

  /// Estimates the memory for one pair.
  private static func memorySize(of byteCount: Int) -> Int { copiesOfValue * byteCount + 1500 }

  private mutating func checkMemory() throws(EtcdError) {
    guard memorySize > SizeLimit.small.bytes else { return }
    let limit = memoryLimit ?? .remaining()
    memoryLimit = limit
    guard memorySize > limit.bytes else { return }
    throw EtcdError(
      .resourceExhausted, "the writes are too large to hold in memory",
      cause: "the limit is \(limit), based on the memory available to etch",
      remedy: "split the script or its input into smaller parts")
  }

  private mutating func undoLastWrite(_ key: Data) {
    counts.didWrite(key)
    writes[key]?.removeLast()
    guard writes[key]?.isEmpty == true else { return }
    writes[key] = nil
    keys.remove(key)
  }

  /// Applies the checks that etcd makes on both branches of a transaction.
  private static func validate(_ operations: [RequestOp]) throws(EtcdError) {
    var puts = KeySet()
    var deletions = [KeyRange]()
    for operation in operations {
      if operation.writtenRange?.key.isEmpty == true { throw .emptyKey }
      switch operation.request {
      case .requestPut(let put):
        if put.ignoreLease, put.lease != 0 { throw .leaseProvided }
        if !puts.insert(HashedKey(put.key)).inserted { throw .duplicateKey }
      // Skip open-ended deletions, because etcd's overlap check takes their end "\0" literally and finds no overlap.
      case .requestDeleteRange(let deletion) where deletion.rangeEnd != KeyRange.all.end:
        deletions.append(deletion.range)
      default: break
      }
    }
    for range in deletions {
      let overlapsPut = range.isSingleKey ? puts.contains(range.key) : puts.contains { range.contains($0.data) }
      if overlapsPut { throw .duplicateKey }
    }
  }

  // MARK: Leases

  /// The present keys of a lease.
  mutating func keys(of lease: Int64) async throws(EtcdError) -> [Data] {
    let attached = try await base.leaseTimeToLive(
      .with {
        $0.id = lease
        $0.keys = true
      }
    ).keys
    return attached.filter { writes[$0] == nil } + keys.all.filter { writes[$0]?.last?.kv?.lease == lease }
  }
}

extension RequestOp {
  var put: PutRequest? { if case .requestPut(let put) = request { put } else { nil } }

  /// The keys that a put or a deletion names; nil for other requests.
  var writtenRange: KeyRange? {
    switch request {
    case .requestPut(let put): KeyRange(key: put.key)
    case .requestDeleteRange(let deletion): deletion.range
    default: nil
    }
  }
}
