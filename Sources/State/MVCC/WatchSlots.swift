/// A map from watch IDs to values. It uses an array to avoid hashing, because each write looks up its watches often.
///
/// The low 32 bits of an ID are its slot in the array. The high bits count how often that slot has been reused.
public struct WatchSlots<Value: Sendable>: Sendable {
  @usableFromInline var ids: [WatchTable.ID] = []
  @usableFromInline var slots: [Value?] = []

  public init() {}

  /// The next ID that uses the slot of a closed watch.
  static func successor(of id: WatchTable.ID) -> WatchTable.ID { id + (1 << 32) }

  @inlinable
  public subscript(id: WatchTable.ID) -> Value? {
    // The accessors must be inlined, or each access allocates a coroutine frame.
    @inline(__always) _read {
      let slot = id & 0xffff_ffff
      if slot < ids.count, ids[slot] == id { yield slots[slot] } else { yield nil }
    }
    @inline(__always) _modify {
      let slot = id & 0xffff_ffff
      if slot < ids.count, ids[slot] == id {
        yield &slots[slot]
      } else {
        var new: Value?  // The ID has no entry. Create one only if the caller assigns a value.
        yield &new
        guard new != nil else { return }
        while ids.count <= slot {
          ids.append(-1)  // Marks an unused slot.
          slots.append(nil)
        }
        ids[slot] = id
        slots[slot] = new
      }
    }
  }

  @inlinable
  public var all: [(id: WatchTable.ID, value: Value)] {
    var all: [(id: WatchTable.ID, value: Value)] = []
    for index in ids.indices { if let value = slots[index] { all.append((ids[index], value)) } }
    return all
  }
}
