/// A value for each of some watches, found without hashing: a write to a key looks up each of its watches several times.
///
///     ID   | how often the slot was used before | slot, 32 bits |
public struct WatchSlots<Value: Sendable>: Sendable {
  @usableFromInline var ids: [WatchTable.ID] = []
  @usableFromInline var slots: [Value?] = []

  public init() {}

  /// The next ID that uses the slot of a closed watch.
  static func successor(of id: WatchTable.ID) -> WatchTable.ID { id + 1 << 32 }

  @inlinable
  public subscript(id: WatchTable.ID) -> Value? {
    // Otherwise each access allocates a frame.
    @inline(__always) _read {
      let slot = id & 0xffff_ffff
      if slot < ids.count, ids[slot] == id { yield slots[slot] } else { yield nil }
    }
    @inline(__always) _modify {
      let slot = id & 0xffff_ffff
      if slot < ids.count, ids[slot] == id {
        yield &slots[slot]
      } else {
        var new: Value?
        yield &new
        guard new != nil else { return }
        while ids.count <= slot {
          ids.append(-1)
          slots.append(nil)
        }
        (ids[slot], slots[slot]) = (id, new)
      }
    }
  }

  public var all: [(id: WatchTable.ID, value: Value)] {
    zip(ids, slots).compactMap { id, value in value.map { (id, $0) } }
  }
}
