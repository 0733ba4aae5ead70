import BoltFile
import EtcdAPI
import EtcdServer
import EtcdState
import MVCC
import Platform

/// Checksums of the records in a member's database, which a replay of that member's WAL must reproduce.
///
/// IDs can't show that a backup and a WAL belong together, because a restored cluster may have the IDs of the old one.
struct DatabaseFingerprint {
  /// The last entry that the database contains, and the revision that results from applying it.
  let index: UInt64
  let revision: Int64
  let membership: Membership
  private let sweptRevision: Int64  // The last compaction whose records the database has finished removing.
  /// The checksum of each put, ascending by revision. Tombstones are omitted, because releases keep different ones.
  private var puts: [(revision: Revision, checksum: UInt32)] = []

  init(_ checkpoint: Checkpoint) {
    index = checkpoint.position.index
    revision = checkpoint.state.store.revision
    membership = checkpoint.state.membership
    sweptRevision = checkpoint.state.store.sweptRevision
    checkpoint.state.store.forEachRecord { record in
      add(record)
      return true
    }
  }

  /// Reads the file in parts, each small enough to be read between two writes of a running etcd. Records never change,
  /// so the parts needn't be from the same moment. If a write moves their boundaries, skipped records go unchecked.
  init(_ file: BackendFile) throws(EtcdError) {
    var reader = PartReader(file: file)
    // Read the metadata together with the last part, which has the newest revision.
    let tail = try reader.read { bolt, parts in
      guard let lastPart = parts.last else { return try Checkpoint(bolt, records: []) }
      return try Checkpoint(bolt, records: try Checkpoint.records(in: lastPart, of: bolt))
    }
    self.init(tail)
    let tailPuts = exchange(&puts, with: [])  // Set aside, so that the earlier parts can go in front.
    // The loop adds only the records before the last part's first put or, if it has none, up to `revision`.
    let tailStart = tailPuts.first?.revision ?? Revision(main: revision, sub: .max)
    for partIndex in 0... {
      let records = try reader.read { bolt, parts in
        partIndex < parts.count ? try Checkpoint.records(in: parts[partIndex], of: bolt) : nil
      }
      guard let records else { break }
      for record in records where record.revision < tailStart { add(record) }
    }
    puts += tailPuts
  }

  /// Checks that a replayed store has each put of the database, up to the store's revision.
  ///
  /// - Parameter erasedRevision: the last compaction whose records the store may lack.
  /// - Returns: the newest revision that was compared; 0 if there is none.
  func compare(with store: Store, erasedRevision: Int64) throws(ReplayFailure) -> Int64 {
    var newest: Int64 = 0
    for put in puts where put.revision.main <= store.revision {
      var checksum: UInt32?
      store.forEachRecord(from: put.revision) { record in
        if record.revision == put.revision { checksum = Self.checksum(of: record) }
        return false  // Look at the first record only.
      }
      // Tolerate a missing record if the store has removed it in a compaction that the database hasn't finished yet.
      let mayAwaitRemoval = put.revision.main <= erasedRevision && sweptRevision < erasedRevision
      if checksum == nil, mayAwaitRemoval { continue }
      guard checksum == put.checksum else {
        throw .mismatch("revision \(put.revision.main) differs from the member's database")
      }
      newest = put.revision.main
    }
    return newest
  }

  private mutating func add(_ record: Record) {
    if record.isTombstone { return }
    if let last = puts.last, record.revision <= last.revision { return }  // Already read in an earlier part.
    puts.append((record.revision, Self.checksum(of: record)))
  }

  private static func checksum(of record: Record) -> UInt32 {
    var crc = CRC32C()
    withUnsafeBytes(of: (record.createRevision, record.version, record.lease)) { crc.update($0) }
    record.withKey { crc.update($0) }
    record.withValue { crc.update($0) }
    return crc.value
  }
}

/// Divides the bucket of keys into parts, and does so again whenever etcd has written to the file.
private struct PartReader {
  let file: BackendFile
  var opened: (transactions: [UInt64], bolt: BoltReader, parts: [BoltReader.Part])?

  private static let partSize = 2 << 20

  mutating func read<Value>(_ body: (BoltReader, [BoltReader.Part]) throws -> Value) throws(EtcdError) -> Value {
    try file.whileUnchanged(attempts: 50) { () throws(EtcdError) in
      do {
        let transactions = file.transactions
        if let opened, opened.transactions == transactions { return try body(opened.bolt, opened.parts) }
        let bolt = try BoltReader(file.file)
        let parts = try bolt.parts(of: Checkpoint.Bucket.key.rawValue, count: 1 + file.size / Self.partSize)
        opened = (transactions, bolt, parts)
        return try body(bolt, parts)
      } catch {
        throw damage("\(file.file.path) is damaged")
      }
    }
  }
}
