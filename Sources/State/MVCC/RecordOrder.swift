/// An order in which a ``RecordTree`` keeps its records, and the position type to search by.
protocol RecordOrder {
  associatedtype Position
  /// Returns a negative number, zero or a positive one if the record is before, at or after the position.
  static func compare(_ record: Record, _ position: Position) -> Int
}

/// Records in order of key, for a tree that holds only the newest record of each key.
enum ByKey: RecordOrder {
  @inline(__always)
  static func compare(_ record: Record, _ position: UnsafeRawBufferPointer) -> Int {
    record.withKey { compareBytes($0, position) }
  }
}

/// All revisions of a key together, oldest first.
enum ByKeyThenRevision: RecordOrder {
  @inline(__always)
  static func compare(_ record: Record, _ position: (key: UnsafeRawBufferPointer, revision: Revision)) -> Int {
    let order = record.withKey { compareBytes($0, position.key) }
    return order != 0 ? order : ByRevision.compare(record, position.revision)
  }
}

/// Records in order of revision, as in the backend file.
enum ByRevision: RecordOrder {
  @inline(__always)
  static func compare(_ record: Record, _ position: Revision) -> Int {
    let revision = record.revision
    if revision < position { return -1 }
    return revision == position ? 0 : 1
  }
}

/// The keys of a lease together, in the order in which revoking the lease deletes them.
enum ByLeaseThenKey: RecordOrder {
  @inline(__always)
  static func compare(_ record: Record, _ position: (lease: Int64, key: UnsafeRawBufferPointer)) -> Int {
    let lease = record.lease
    if lease != position.lease { return lease < position.lease ? -1 : 1 }
    return record.withKey { compareBytes($0, position.key) }
  }
}
