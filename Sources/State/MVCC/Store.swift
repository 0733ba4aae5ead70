/// The revisions of all keys since the last compaction. A value type.
///
///     key \ revision   1     2     3     4     5     6
///     a                      put                     put      created 2, versions 1 and 2
///     b                            put   del   put            deleted and created again: create revisions 3 and 5
///
///     heads       a@6  b@5                     the newest record of each key (key@revision), for current reads
///     history     a@2  b@3  b@4†               older records and all tombstones (†), for past reads
///                                              and for compaction, which looks at nothing else
///     log         2 3 4† 5 6                   by revision, for watches, hashes and checkpoints
///     leased      (lease, key)                 the newest records of keys with a lease
///
/// The four trees refer to the same records. Copying the store takes constant time; a later write to either copy
/// duplicates a path of nodes.
///
/// Writes form a transaction that ends with ``commit()``. Until then, reads of this value see them at the next main
/// revision.
public struct Store: Sendable {
  var heads = RecordTree<ByKey>()
  var history = RecordTree<ByKeyThenRevision>()
  var log = RecordTree<ByRevision>()
  var leased = RecordTree<ByLeaseThenKey>()

  /// The revision of the last committed transaction. An empty store is at revision 1, as in etcd.
  public internal(set) var revision: Int64 = 1
  /// The revision of the last compaction; -1 before the first one, as in etcd.
  public internal(set) var compactedRevision: Int64 = -1
  /// The revision of the last compaction whose discarded records have all been freed. A "sweep" frees them gradually,
  /// and until it has finished, this is less than ``compactedRevision``.
  public internal(set) var sweptRevision: Int64 = -1
  var sweepPosition = SweepPosition()
  /// Writes of the open transaction.
  public internal(set) var changes: [Change] = []
  /// The approximate size of all records in a backend file; see ``Record/fileByteCount``.
  public internal(set) var byteCount = 0
  /// The approximate memory of all records; see ``Record/memoryByteCount``.
  public internal(set) var memoryByteCount = 0
  /// The part of ``memoryByteCount`` that no compaction frees: the existing keys with their current values.
  public internal(set) var currentMemoryByteCount = 0
  /// The bytes of the existing keys, without their values. Deleting the keys copies that many into tombstones.
  public internal(set) var keyByteCount = 0

  public init() {}

  /// The revision that reads see: the next one if the open transaction has writes.
  public var readRevision: Int64 { changes.isEmpty ? revision : revision + 1 }
  public var keyCount: Int { heads.liveCount }
}

/// A write, with the value that it replaced or deleted.
public struct Change: Sendable {
  public let record: Record
  /// The current record before this write; nil if the key didn't exist.
  public let previous: Record?
}

/// Why a revision can't be read.
public enum RevisionError: Error, Equatable, Sendable {
  /// The revision was compacted; `oldest` is the oldest one available.
  case compacted(oldest: Int64)
  /// The revision doesn't exist yet; `current` is the newest one.
  case future(current: Int64)
}
