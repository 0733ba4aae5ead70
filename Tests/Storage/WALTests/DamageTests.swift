import DiskIO
import TestSupport
import Testing

@testable import WAL

/// Crashes, torn tails and flipped bits.
@Suite struct DamageTests {
  static let segmentSize = 16 << 10

  /// Opens the log and returns it with the payloads of its entries.
  ///
  /// In etcd's format a record's checksum doesn't cover its kind, so a flipped bit can turn an entry into another kind
  /// of record. Only the log's owner can detect that. This counts all records that may have been entries.
  func payloads(_ disk: SimulatedDisk) throws -> (LogWriter, [[UInt8]]) {
    var entries: [[UInt8]] = []
    let log = try RecoveredLog.read("/d/wal", on: disk, from: 0, segmentSize: Self.segmentSize) { record in
      // A checksum record that has become another kind has no payload, unlike every entry.
      if let first = record.payload.first, first != Self.metadata[0] { entries.append(Array(record.payload)) }
    }
    return (try log.resume(), entries)
  }

  static let metadata: [UInt8] = [77]

  func random(_ generator: inout SeededGenerator, _ size: Int) -> [UInt8] {
    // Runs of zeros, which real values may have, make it hard to tell torn from damaged.
    let isSparse = Int.random(in: 0..<4, using: &generator) == 0
    return [1] + (1..<size).map { _ in isSparse ? 0 : UInt8.random(in: 1...255, using: &generator) }
  }

  @Test("After a crash, all acknowledged batches are there, and at most a prefix of the unfinished one")
  func crashes() throws {
    var generator = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<TestTier.count(everyday: 6, merge: 30) {
      let disk = SimulatedDisk(seed: generator.next())
      try disk.createDirectory("/d")
      var log = try LogWriter.create(
        "/d/wal", on: disk, [LogRecord(.metadata, Self.metadata)], segmentSize: Self.segmentSize)
      var acknowledged: [[UInt8]] = []
      for _ in 0..<4 {
        for _ in 0..<Int.random(in: 0..<20, using: &generator) {
          let batch = (0..<Int.random(in: 1...5, using: &generator)).map { _ in
            random(&generator, Int.random(in: 1..<2000, using: &generator))
          }
          try log.append(batch.map { LogRecord(.entry, $0) }, nextIndex: UInt64(acknowledged.count + 1))
          acknowledged += batch
        }
        let unfinished = (0..<Int.random(in: 1...5, using: &generator)).map { _ in
          random(&generator, Int.random(in: 1..<2000, using: &generator))
        }
        disk.fail(.sync)
        #expect(throws: LogError.self) {
          try log.append(unfinished.map { LogRecord(.entry, $0) }, nextIndex: UInt64(acknowledged.count + 1))
        }
        disk.crash()
        let (reopened, entries) = try payloads(disk)
        #expect(entries.starts(with: acknowledged))
        #expect((acknowledged + unfinished).starts(with: entries))
        acknowledged = entries
        log = reopened
      }
    }
  }

  @Test("A crash during creation leaves no log or a complete one")
  func crashAtCreation() throws {
    for seed in 0..<30 {
      for failure in [DiskError.Operation.write, .sync, .rename] {
        let disk = SimulatedDisk(seed: UInt64(seed))
        try disk.createDirectory("/d")
        disk.fail(failure)
        _ = try? LogWriter.create(
          "/d/wal", on: disk, [LogRecord(.metadata, Self.metadata)], segmentSize: Self.segmentSize)
        disk.crash()
        if try LogWriter.exists("/d/wal", on: disk) {
          #expect(try payloads(disk).1.isEmpty)
        } else {
          _ = try LogWriter.create(
            "/d/wal", on: disk, [LogRecord(.metadata, Self.metadata)], segmentSize: Self.segmentSize)
        }
      }
    }
  }

  @Test("A bit flipped before the last batch is reported with its file and offset, and the log stays unchanged")
  func flippedBits() throws {
    var generator = SeededGenerator(seed: TestSeed.make())
    let disk = SimulatedDisk()
    try disk.createDirectory("/d")
    let log = try LogWriter.create(
      "/d/wal", on: disk, [LogRecord(.metadata, Self.metadata)], segmentSize: Self.segmentSize)
    var index: UInt64 = 1
    while disk.paths.count < 3 {
      let size = Int.random(in: 1..<3000, using: &generator)
      try log.append([LogRecord(.entry, random(&generator, size))], nextIndex: index)
      index += 1
    }
    for _ in 0..<3 {
      try log.append([LogRecord(.entry, [9, 9])], nextIndex: index)
      index += 1
    }
    log.close()
    let paths = disk.paths
    let last = try disk.read(paths[2])
    let end = last.lastIndex { $0 != 0 }! - 100
    for _ in 0..<150 {
      let path = paths.randomElement(using: &generator)!
      let offset = Int.random(in: 0..<(path == paths[2] ? end : try disk.read(path).count), using: &generator)
      let bit = Int.random(in: 0..<8, using: &generator)
      let before = try disk.read(path)
      disk.flipBit(of: path, at: offset, bit: bit)
      let damaged = try disk.read(path)
      do {
        let (reopened, entries) = try payloads(disk)
        reopened.close()
        #expect(entries.count == Int(index) - 1, "\(path) \(offset) bit \(bit)")
        // Checksums don't cover padding and the kinds of records, which are between the tags 8 and 16.
        let isKind = offset > 0 && before[offset - 1] == 0x08 && before[offset + 1] == 0x10
        #expect(before[offset] == 0 || isKind, "\(path) \(offset) bit \(bit)")
      } catch let error as LogError {
        guard case .damaged(let where_, let at, _) = error else { throw error }
        #expect(paths.contains(where_))
        // Nothing precedes the log's first checksum, so only the record after it can contradict it.
        let secondRecord = 16
        #expect(where_ != path || at <= offset || path == paths[0] && at == secondRecord)
      }
      disk.killProcess()
      #expect(try disk.read(path) == damaged)
      disk.flipBit(of: path, at: offset, bit: bit)
    }
  }

  @Test("A long run of zeros before a later batch is damage, not the end of the log", arguments: [4100, 5000, 9000])
  func zeroedBatch(size: Int) throws {
    let disk = SimulatedDisk()
    try disk.createDirectory("/d")
    let log = try LogWriter.create(
      "/d/wal", on: disk, [LogRecord(.metadata, Self.metadata)], segmentSize: Self.segmentSize)
    func end() throws -> Int { (try disk.read(disk.paths[0]).lastIndex { $0 != 0 }! + 8) & ~7 }
    let start = try end()
    try log.append([LogRecord(.entry, [UInt8](repeating: 5, count: size))], nextIndex: 1)
    let zeros = [UInt8](repeating: 0, count: try end() - start)
    try log.append([LogRecord(.entry, [6])], nextIndex: 2)
    log.close()
    try zeros.withUnsafeBytes { try disk.open(disk.paths[0], .update).write($0, at: start) }
    let error = #expect(throws: LogError.self) { try payloads(disk) }
    #expect("\(String(describing: error))".contains("later writes follow it"))
  }

  @Test("A bit flipped in the last batch is reported, unless the batch has a missing sector")
  func flippedBitInLastBatch() throws {
    let disk = SimulatedDisk()
    try disk.createDirectory("/d")
    let log = try LogWriter.create(
      "/d/wal", on: disk, [LogRecord(.metadata, Self.metadata)], segmentSize: Self.segmentSize)
    let before = try disk.read(disk.paths[0]).lastIndex { $0 != 0 }!
    try log.append([LogRecord(.entry, [UInt8](repeating: 5, count: 1000))], nextIndex: 1)
    log.close()
    let path = disk.paths[0]
    let bytes = try disk.read(path)
    for offset in before + 8...bytes.lastIndex(where: { $0 != 0 })! {
      let bit = offset % 8
      disk.flipBit(of: path, at: offset, bit: bit)
      let outcome = Result { try payloads(disk) }
      disk.killProcess()
      if case .success((_, let entries)) = outcome {
        #expect(entries.count == 1, "offset \(offset) bit \(bit)")
      }
      disk.flipBit(of: path, at: offset, bit: bit)
    }
  }
}
