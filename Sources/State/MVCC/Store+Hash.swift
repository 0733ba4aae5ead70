import Platform

extension Store {
  /// etcd's checksum of the history up to a revision. It is equal on all members, etch or etcd.
  ///
  /// It is a CRC-32C of the bucket's name and the pairs in the backend file. Records up to the compacted revision count
  /// only if they are still current at `revision` (server/mvcc/kvstore.go, `HashByRev`).
  ///
  /// - Parameter revision: 0 means the current one. A negative one precedes all history.
  public func hash(at revision: Int64 = 0) throws(RevisionError) -> UInt32 {
    if revision > 0 && revision < compactedRevision { throw .compacted(oldest: compactedRevision) }
    if revision > self.revision { throw .future(current: self.revision) }
    let revision = revision == 0 ? self.revision : revision

    var crc = CRC32C()
    crc.update("key".utf8)
    var skipped: Set<Revision> = []  // The records that a compaction would discard ("garbage").
    if hasKeys(at: revision) {
      skipped = Set(garbage(at: revision).map(\.revision))
    } else if needsSweep {
      // If no key exists at `revision`, etcd hashes every record that survived its last compaction. So skip only the
      // records that the last compaction discarded, but that are still in memory.
      skipped = Set(garbage(at: compactedRevision).map(\.revision))
    }
    var buffer: [UInt8] = []
    forEachRecord { record in
      if record.modRevision > revision { return false }
      // Skip a tombstone at the compacted revision, because only some etcd versions keep it.
      if record.isTombstone && record.modRevision == compactedRevision { return true }
      if record.modRevision <= compactedRevision && skipped.contains(record.revision) { return true }
      record.withEncodedRevision { crc.update($0) }
      let count = record.keyValueByteCount
      if buffer.count < count { buffer = [UInt8](repeating: 0, count: 2 * count) }
      buffer.withUnsafeMutableBytes { buffer in
        record.encodeKeyValue(into: buffer)
        crc.update(UnsafeRawBufferPointer(rebasing: buffer[..<count]))
      }
      return true
    }
    return crc.value
  }

  private func hasKeys(at revision: Int64) -> Bool {
    if revision == self.revision { return keyCount > 0 }
    let everything = KeyRange(start: [], end: .unbounded)
    var found = false
    visitHeads(in: everything, onlyLive: false) { head in
      found = head.withKey { record(of: $0, atResolved: revision) } != nil
      return !found
    }
    return found
  }
}
