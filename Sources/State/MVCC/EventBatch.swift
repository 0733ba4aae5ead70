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
    // Ignore a record from the same revision, because `previous` must be the value from before the revision.
    if withPrevious, let replaced = change.previous, replaced.modRevision < revision {
      previous = replaced
    } else {
      previous = nil
    }
  }

  /// An upper estimate of the event's bytes in a message.
  public var approximateByteCount: Int {
    let overhead = 64
    let previousByteCount = previous.map { overhead + $0.keyCount + $0.valueCount } ?? 0
    return overhead + record.keyCount + record.valueCount + previousByteCount
  }
}

/// Events in revision order. Watches of the same key, which may number thousands, share a batch and its encoding.
public final class EventBatch: Sendable {
  public let events: [WatchEvent]
  public let byteCount: Int  // The approximate size of the events' records.
  /// The batches that were concatenated to make this one, if any.
  private let parts: [EventBatch]
  private let cache = Mutex<[UInt8]?>(nil)  // The result of `encoded(_:)`.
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

  /// Returns the encoded events, which are cached for the other watches.
  /// - Parameter encode: must produce bytes that can be concatenated, as a repeated protobuf field can.
  public func encoded(_ encode: ([WatchEvent]) throws -> [UInt8]) rethrows -> [UInt8] {
    guard parts.isEmpty else {
      var bytes: [UInt8] = []
      bytes.reserveCapacity(byteCount)
      for part in parts { bytes += try part.encoded(encode) }
      return bytes
    }
    return try cache.withLock { cache in
      if let cache { return cache }
      let bytes = try encode(events)
      cache = bytes
      return bytes
    }
  }

  /// Splits the events so that no fragment with several events is larger than `limit` bytes.
  /// - Parameter limit: must be the same in every call, because the first result is cached for the other watches.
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
