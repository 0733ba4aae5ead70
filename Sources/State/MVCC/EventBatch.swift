import Synchronization

/// A write as a watch reports it.
public struct WatchEvent: Sendable {
  public let record: Record
  /// The key before the event's revision; nil if it didn't exist, or if that record was compacted.
  public let previous: Record?
}

extension WatchEvent {
  init(_ change: Change, at revision: Int64, withPrevious: Bool) {
    record = change.record
    // A key may be written twice in one revision. The previous value is the one before the revision.
    previous = withPrevious ? change.previous.flatMap { $0.modRevision < revision ? $0 : nil } : nil
  }

  /// An upper estimate of the event's bytes in a message.
  fileprivate var approximateByteCount: Int {
    let bytesOfNumbers = 64
    let previousByteCount = previous.map { bytesOfNumbers + $0.keyCount + $0.valueCount } ?? 0
    return bytesOfNumbers + record.keyCount + record.valueCount + previousByteCount
  }
}

/// Events in the order of their revisions. Watches of the same key share them, since there may be thousands.
public final class EventBatch: Sendable {
  public let events: [WatchEvent]
  public let byteCount: Int
  /// The batches that this one joins.
  private let parts: [EventBatch]
  private let cache = Mutex<[UInt8]?>(nil)
  private let cachedFragments = Mutex<[EventBatch]?>(nil)

  init(_ events: [WatchEvent]) {
    self.events = events
    byteCount = events.reduce(0) { $0 + $1.record.fileByteCount + ($1.previous?.fileByteCount ?? 0) }
    parts = []
  }

  init(joining parts: [EventBatch]) {
    self.parts = parts
    var events: [WatchEvent] = []
    events.reserveCapacity(parts.count)
    for part in parts { events += part.events }
    self.events = events
    byteCount = parts.reduce(0) { $0 + $1.byteCount }
  }

  /// The events as a client gets them.
  /// - Parameter encode: called for the first watch only. Its results can be joined.
  public func encoded(_ encode: ([WatchEvent]) -> [UInt8]) -> [UInt8] {
    guard parts.isEmpty else {
      var bytes: [UInt8] = []
      bytes.reserveCapacity(byteCount)
      for part in parts { bytes += part.encoded(encode) }
      return bytes
    }
    return cache.withLock { cache in
      if let cache { return cache }
      let bytes = encode(events)
      cache = bytes
      return bytes
    }
  }

  /// Splits the events so that no fragment with several events is larger than `limit` bytes.
  /// - Parameter limit: the same in every call, because watches share the fragments.
  public func fragments(of limit: Int) -> [EventBatch] {
    cachedFragments.withLock { cache in
      if let cache { return cache }
      var groups: [[WatchEvent]] = [[]]
      var size = 0
      for event in events {
        if size > 0, size + event.approximateByteCount >= limit {
          groups.append([])
          size = 0
        }
        groups[groups.count - 1].append(event)
        size += event.approximateByteCount
      }
      let fragments = groups.map { EventBatch($0) }
      cache = fragments
      return fragments
    }
  }
}
