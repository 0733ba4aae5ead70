import Platform

/// The next message for a watch.
public enum WatchDelivery: Sendable {
  /// Events of complete revisions. With them, the watch is up to date as of `revision`.
  case events(EventBatch, revision: Int64)
  /// Everything up to `revision` has been delivered.
  case progress(revision: Int64)
  /// The next events of the watch were compacted. The watch is closed.
  case compacted(revision: Int64)
}

/// All open watches, and how far each has been served.
///
///     synced      up to date: events are queued as they are committed
///     unsynced    behind: events are read from the store in batches, on demand
///
///     open(start in the past) -> unsynced --replay caught up--> synced
///                                    ^                              |
///                                    +------ queue is full ---------+
///
/// If a client stops reading, its watch's queue fills up to a limit, and further events stay in the store. This type
/// never waits or sends: ``publish(_:at:)`` returns the watches that have a message to send.
public struct WatchTable: Sendable {
  public typealias ID = Int

  /// The events that a watch requests.
  public struct Interest: Sendable {
    public var range: KeyRange
    /// The first revision to report; 0 means the next one.
    public var startRevision: Int64
    public var wantsPuts: Bool
    public var wantsDeletes: Bool
    public var wantsPrevious: Bool
    /// Whether several queued revisions may be delivered in one message when the client falls behind.
    public var batchesRevisions = false

    public init(
      range: KeyRange, startRevision: Int64 = 0, wantsPuts: Bool = true, wantsDeletes: Bool = true,
      wantsPrevious: Bool = false
    ) {
      self.range = range
      self.startRevision = startRevision
      self.wantsPuts = wantsPuts
      self.wantsDeletes = wantsDeletes
      self.wantsPrevious = wantsPrevious
    }

    func wantsKind(of record: Record) -> Bool { record.isTombstone ? wantsDeletes : wantsPuts }

    func matches(_ record: Record) -> Bool { wantsKind(of: record) && record.withKey { range.contains($0) } }

    /// - Parameter changes: the revision's writes within `range`.
    func batch(of changes: [Change], at revision: Int64) -> EventBatch {
      let wanted = changes.lazy.filter { wantsKind(of: $0.record) }
      return EventBatch(wanted.map { WatchEvent($0, at: revision, withPrevious: wantsPrevious) })
    }
  }

  private struct Watcher: Sendable {
    var interest: Interest
    /// The first revision not yet delivered.
    var nextRevision: Int64
    var isSynced: Bool
    /// The table's `syncGeneration` when the watcher last became synced.
    var syncedAtGeneration = 0
    /// Undelivered batches of a synced watcher, oldest first.
    private(set) var queue: [(batch: EventBatch, revision: Int64)] = []
    private var queuedBytes = 0
    var isProgressWanted = false

    init(_ interest: Interest, from nextRevision: Int64) {
      self.interest = interest
      self.nextRevision = nextRevision
      isSynced = false
    }

    /// - Parameter record: a record in the watch's range.
    func wants(_ record: Record, at revision: Int64) -> Bool {
      revision >= nextRevision && interest.wantsKind(of: record)
    }

    /// Queues a revision's events. If the queue is full, drops it and returns false; the watch must become unsynced.
    mutating func enqueue(_ batch: EventBatch, at revision: Int64) -> Bool {
      // Exempt the oldest batch from the byte limit. Otherwise any write after a large one would make every watch
      // unsynced, and each would read its own copy of the large batch.
      let waitingBytes = queuedBytes - (queue.first?.batch.byteCount ?? 0)
      let isWithinLimits = queue.count < WatchTable.queueLimit && waitingBytes < WatchTable.queueByteLimit
      if isWithinLimits {
        queue.append((batch, revision))
        queuedBytes += batch.byteCount
      } else {
        dropQueue()
      }
      return isWithinLimits
    }

    /// Discards the undelivered batches, and sets `nextRevision` so that their events are read from the store instead.
    mutating func dropQueue() {
      if let first = queue.first { nextRevision = first.revision }
      (queue, queuedBytes) = ([], 0)
    }

    /// Removes the oldest undelivered batch, or several of them as one.
    mutating func takeBatch() -> (batch: EventBatch, revision: Int64)? {
      guard var taken = queue.first else { return nil }
      var count = 1
      if interest.batchesRevisions, queue.count >= WatchTable.joinThreshold {
        var size = taken.batch.byteCount
        while count < queue.count, size + queue[count].batch.byteCount <= WatchTable.joinedByteLimit {
          size += queue[count].batch.byteCount
          count += 1
        }
      }
      if count > 1 { taken = (EventBatch(joining: queue[..<count].map { $0.batch }), queue[count - 1].revision) }
      queue.removeFirst(count)
      queuedBytes -= taken.batch.byteCount
      nextRevision = taken.revision + 1
      return taken
    }

    /// Whether the store has reached the watch's start revision. A client may have got that revision from a member that
    /// is further ahead, and reporting progress before then would move the client back in time.
    func hasBegun(at revision: Int64) -> Bool { nextRevision <= revision + 1 }

    func isReady(at revision: Int64) -> Bool {
      !isSynced || !queue.isEmpty || (isProgressWanted && hasBegun(at: revision))
    }
  }

  /// The maximum number of undelivered batches of a synced watch, as in etcd. With more, the watch becomes unsynced.
  static let queueLimit = 128
  /// The maximum bytes of undelivered batches of a synced watch. Batches cache their encoding, so clients that don't
  /// read would otherwise fill the memory with copies.
  static let queueByteLimit = 4 << 20
  /// The queue length at which batches are joined. Below it, a watch gets one message per revision, as in etcd.
  static let joinThreshold = 4
  /// The maximum size of a joined batch, far below any client's message size limit.
  static let joinedByteLimit = 32 << 10
  /// The maximum number of revisions in a replayed batch, as in etcd.
  static let replayLimit = 1000
  /// Bytes of keys and values after which a replayed batch ends. Without this limit, many watches reading large old
  /// values could exhaust the memory.
  static let replayByteLimit = 1 << 20

  private var watchers = WatchSlots<Watcher>()
  private var nextID: ID = 0
  /// IDs for the slots of closed watches.
  private var freeIDs: [ID] = []
  /// The synced watchers.
  private var synced = WatchIndex()
  /// Incremented whenever a watcher becomes synced, to detect watchers synced after a ``Matches`` was built.
  private var syncGeneration = 0

  public init() {}

  public var count: Int { nextID - freeIDs.count }
  /// The number of unsynced watches. Like `queuedEventCount`, this visits every watch.
  public var unsyncedCount: Int { watchers.all.count { !$0.value.isSynced } }
  public var queuedEventCount: Int {
    watchers.all.reduce(0) { total, watcher in watcher.value.queue.reduce(total) { $0 + $1.batch.events.count } }
  }

  /// Opens a watch on a store at `revision`.
  public mutating func open(_ interest: Interest, at revision: Int64) -> ID {
    let id = freeIDs.popLast() ?? nextID
    if id == nextID { nextID += 1 }
    let next = interest.startRevision <= 0 ? revision + 1 : interest.startRevision
    watchers[id] = Watcher(interest, from: next)
    if next > revision { markSynced(id) }
    return id
  }

  public mutating func close(_ id: ID) {
    markUnsynced(id)
    if watchers[id].take() != nil { freeIDs.append(WatchSlots<Watcher>.successor(of: id)) }
  }

  /// Requests a progress message, sent once all earlier events are delivered.
  public mutating func requestProgress(_ id: ID) { watchers[id]?.isProgressWanted = true }

  /// Whether `take` may return a message for the watch when the store is at `revision`. Also true for a closed watch.
  public func isReady(_ id: ID, at revision: Int64) -> Bool {
    watchers[id]?.isReady(at: revision) ?? true
  }

  /// Whether the watch has delivered everything up to `revision`, the store's current one.
  public func isCurrent(_ id: ID, at revision: Int64) -> Bool {
    guard let watcher = watchers[id] else { return false }
    return watcher.isSynced && watcher.queue.isEmpty && watcher.hasBegun(at: revision)
  }

  /// Queues the writes of a revision for the synced watches.
  ///
  /// - Parameter prepared: the result of ``matches(of:at:)``, if it was computed in advance on a copy of the table.
  /// - Returns: the watches that have a message now, ascending.
  public mutating func publish(_ changes: [Change], at revision: Int64, prepared: Matches? = nil) -> [ID] {
    if synced.isEmpty { return [] }
    if changes.count == 1 { return publish(changes[0], at: revision) }
    let matches = prepared ?? matches(of: changes, at: revision)
    let batches = matches.batches.filter { watchers[$0.key]?.isSynced == true }
    for (id, batch) in batches {
      let isQueued = watchers[id]!.enqueue(batch, at: revision)
      if !isQueued { markUnsynced(id) }
    }
    var ready = Array(batches.keys)
    if matches.syncGeneration != syncGeneration || !matches.postponed.isEmpty {
      // The watches that became synced after `matches` was computed read this revision from the store too, because
      // matching a large write again would block other requests.
      for (id, watcher) in watchers.all where watcher.isSynced {
        guard watcher.syncedAtGeneration > matches.syncGeneration || matches.postponed.contains(id) else { continue }
        watchers[id]!.nextRevision = max(watcher.nextRevision, revision)
        markUnsynced(id)
        ready.append(id)
      }
    }
    return ready.sorted()
  }

  /// The events of a revision for each synced watch. Watches that become synced later are not included.
  public struct Matches: Sendable {
    fileprivate let batches: [ID: EventBatch]
    /// The watches that read the revision from the store, each in its turn, because their events don't fit together.
    fileprivate var postponed: Set<ID> = []
    fileprivate let syncGeneration: Int
  }

  /// Builds a revision's events for each synced watch. Watches with the same range and options share a batch.
  ///
  /// - Parameter repeatLimit: the most events to build a second time, for watches of overlapping ranges.
  public func matches(
    of changes: [Change], at revision: Int64, repeatLimit: () -> Int = { SizeLimit.heap.bytes / 1024 }
  ) -> Matches {
    var groupsByFirstID: [ID: (ids: [ID], changes: [Change])] = [:]  // One per range, keyed by its first watch.
    var repeatCount = -changes.count
    var isTooMany = false
    for change in changes where !synced.isEmpty {
      for ids in synced.groups(matching: change.record) {
        if isTooMany {
          groupsByFirstID[ids[0]] = (ids, [])
        } else {
          groupsByFirstID[ids[0], default: (ids, [])].changes.append(change)
          repeatCount += 1
        }
      }
      if repeatCount > 0, repeatCount > repeatLimit() { isTooMany = true }
    }
    if isTooMany {
      return Matches(
        batches: [:], postponed: Set(groupsByFirstID.values.flatMap(\.ids)), syncGeneration: syncGeneration)
    }
    var batches: [ID: EventBatch] = [:]
    for group in groupsByFirstID.values {
      var batchesByOptions: [[Bool]: EventBatch] = [:]
      for id in group.ids where revision >= watchers[id]!.nextRevision {
        let interest = watchers[id]!.interest
        let options = [interest.wantsPuts, interest.wantsDeletes, interest.wantsPrevious]
        let batch = batchesByOptions[options] ?? interest.batch(of: group.changes, at: revision)
        batchesByOptions[options] = batch
        if !batch.events.isEmpty { batches[id] = batch }
      }
    }
    return Matches(batches: batches, syncGeneration: syncGeneration)
  }

  /// Queues the only write of a revision.
  private mutating func publish(_ change: Change, at revision: Int64) -> [ID] {
    let matching = synced.groups(matching: change.record)
    if matching.isEmpty { return [] }
    let batch = EventBatch([WatchEvent(change, at: revision, withPrevious: false)])
    let batchWithPrevious = EventBatch([WatchEvent(change, at: revision, withPrevious: true)])
    var ready: [ID] = []
    /// Queues the event if the watcher wants it. Returns false only if the watcher's queue is full.
    func offer(to watcher: inout Watcher, _ id: ID) -> Bool {
      guard watcher.wants(change.record, at: revision) else { return true }
      ready.append(id)
      return watcher.enqueue(watcher.interest.wantsPrevious ? batchWithPrevious : batch, at: revision)
    }
    for id in matching.joined() {
      let hasRoom = offer(to: &watchers[id]!, id)
      if !hasRoom { markUnsynced(id) }
    }
    return ready.sorted()
  }

  /// The next events of a watch that is up to date; nil if there are none.
  public mutating func takeQueued(_ id: ID) -> WatchDelivery? {
    guard let (batch, revision) = watchers[id]?.takeBatch() else { return nil }
    return .events(batch, revision: revision)
  }

  /// The next message for the watch; nil if there is none yet.
  ///
  /// For an unsynced watch this reads from the store. To read a long history without blocking others, use a copy of the
  /// store and ``replay(_:from:)``.
  public mutating func take(_ id: ID, from store: Store) -> WatchDelivery? {
    if let delivery = takeQueued(id) { return delivery }
    guard var watcher = watchers[id] else { return nil }
    if !watcher.isSynced {
      let replay = Self.replay(watcher.interest, from: watcher.nextRevision, in: store)
      if let delivery = finishReplay(id, replay, at: store.revision) { return delivery }
      watcher = watchers[id]!
    }
    guard watcher.isSynced, watcher.isProgressWanted, watcher.hasBegun(at: store.revision) else { return nil }
    watchers[id]!.isProgressWanted = false
    return .progress(revision: store.revision)
  }

  /// Makes all watches unsynced, so that they continue from the store. Call it before the store is replaced by a later
  /// state of the same history.
  /// - Parameter revision: the revision of the store that is being replaced.
  public mutating func markAllUnsynced(at revision: Int64) {
    for (id, watcher) in watchers.all where watcher.isSynced {
      if watcher.queue.isEmpty { watchers[id]!.nextRevision = max(watcher.nextRevision, revision + 1) }
      watchers[id]!.dropQueue()
      markUnsynced(id)
    }
  }

  // MARK: Replay

  /// A batch of events read from the store's history.
  public struct Replay: Sendable {
    var events: [WatchEvent]
    /// The first revision after the batch.
    var nextRevision: Int64
    /// The revision of the store that was read.
    var revision: Int64
    /// Set if the requested events were compacted.
    var compactedRevision: Int64?
  }

  /// The request of an unsynced watch and the first revision to read for it; nil for a synced one.
  public func backlog(_ id: ID) -> (interest: Interest, from: Int64)? {
    guard let watcher = watchers[id], !watcher.isSynced else { return nil }
    return (watcher.interest, watcher.nextRevision)
  }

  /// Reads a batch of a watch's events from history: only complete revisions, stopping after ``replayLimit`` of them or
  /// once the batch exceeds ``replayByteLimit``.
  public static func replay(_ interest: Interest, from start: Int64, in store: Store) -> Replay {
    if start < store.compactedRevision {
      return Replay(
        events: [], nextRevision: start, revision: store.revision, compactedRevision: store.compactedRevision)
    }
    // Unless a limit ends the batch early, continue after the store's revision, or at `start` if that is later.
    var replay = Replay(events: [], nextRevision: max(start, store.revision + 1), revision: store.revision)
    var revisionCount = 0
    var byteCount = 0
    var lastRevision: Int64 = 0
    store.forEachRecord(of: interest.range, since: start) { record in
      guard interest.matches(record) else { return true }
      if record.modRevision != lastRevision {
        if revisionCount == replayLimit || byteCount > replayByteLimit {
          replay.nextRevision = record.modRevision
          return false
        }
        revisionCount += 1
        lastRevision = record.modRevision
      }
      var previous: Record?
      if interest.wantsPrevious && record.version != 1 {  // Version 1 created the key.
        previous = record.withKey { try? store.record(of: $0, at: record.modRevision - 1) }
      }
      byteCount += record.keyCount + record.valueCount + (previous?.valueCount ?? 0)
      replay.events.append(WatchEvent(record: record, previous: previous))
      return true
    }
    return replay
  }

  /// Advances a watch past a replayed batch, and makes it synced if it has caught up with `revision`, the store's
  /// current revision. Closes the watch if its events were compacted.
  /// - Returns: the message to send; nil if the batch is empty, or the watch has since advanced or been closed.
  public mutating func finishReplay(_ id: ID, _ replay: Replay, at revision: Int64) -> WatchDelivery? {
    guard let watcher = watchers[id], !watcher.isSynced, watcher.nextRevision <= replay.nextRevision else { return nil }
    if let compacted = replay.compactedRevision {
      close(id)
      return .compacted(revision: compacted)
    }
    watchers[id]!.nextRevision = replay.nextRevision
    if replay.nextRevision > revision { markSynced(id) }
    return replay.events.isEmpty ? nil : .events(EventBatch(replay.events), revision: replay.revision)
  }

  // MARK: Synced watches

  private mutating func markSynced(_ id: ID) {
    watchers[id]!.isSynced = true
    syncGeneration += 1
    watchers[id]!.syncedAtGeneration = syncGeneration
    synced.insert(id, watchers[id]!.interest.range)
  }

  private mutating func markUnsynced(_ id: ID) {
    guard let watcher = watchers[id], watcher.isSynced else { return }
    watchers[id]!.isSynced = false
    synced.remove(id, watcher.interest.range)
  }
}
