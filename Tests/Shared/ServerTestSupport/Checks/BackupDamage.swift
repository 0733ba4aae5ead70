import DiskIO
import EtcdAPI
import EtcdClient
import Foundation
import TestSupport
import Testing

@testable import EtcdServer
@testable import Recovery

/// Damages one file of a backup, and reads it with and without salvaging.
enum BackupDamage {
  private static let count = TestTier.count(everyday: 20, merge: 60)

  private enum Damage: CaseIterable { case flip, zero, noise, move, zeroPage, cut }

  struct Source {
    var name: String
    var path: String
    var files: [String: [UInt8]]
    /// The keys at the end, and every pair that was ever stored.
    var keys: [Data: Data]
    var written: Set<[Data]>
    var isEtcds: Bool
  }

  /// Puts, deletions, transactions that succeed and fail, values larger than a page, and a compaction.
  struct Writer {
    var keys: [Data: Data] = [:]
    var written: Set<[Data]> = []
    var generator = SeededGenerator(seed: 26)
    var number = 0

    mutating func write(_ count: Int, to etcd: any Etcd) async throws {
      for _ in 0..<count {
        number += 1
        let key = "/key/\(Int.random(in: 0..<200, using: &generator))".data
        let size = number % 50 == 0 ? 9000 : Int.random(in: 0..<500, using: &generator)
        let value = ("<value \(number)>" + String(repeating: "x", count: size)).data
        let put = PutRequest.with { ($0.key, $0.value) = (key, value) }
        switch number % 10 {
        case 3:
          _ = try await etcd.deleteRange(.with { $0.key = key })
          keys[key] = nil
          continue
        case 5, 8:
          let created = try await etcd.txn(
            .with {
              $0.compare = [.with { ($0.key, $0.target, $0.createRevision) = (key, .create, 0) }]
              $0.success = [.with { $0.requestPut = put }]
            })
          if !created.succeeded { continue }
        default:
          let revision = try await etcd.put(put).header.revision
          if number == 200 { _ = try await etcd.compact(.with { ($0.revision, $0.physical) = (revision, true) }) }
        }
        keys[key] = value
        written.insert([key, value])
      }
    }

    func source(_ name: String, _ path: String, _ files: [String: [UInt8]]) -> Source {
      Source(name: name, path: path, files: files, keys: keys, written: written, isEtcds: name.hasPrefix("etcd"))
    }
  }

  static func snapshot(of etcd: any Etcd) async throws -> [UInt8] {
    let parts = try await etcd.snapshot(SnapshotRequest(), at: etcd.endpoints[0])
    var bytes: [UInt8] = []
    while let part = try await parts.next() { bytes += part.blob }
    return bytes
  }

  /// The log is shortened to what was written, and some zeros.
  static func files(of folder: String, on disk: any Disk) throws -> [String: [UInt8]] {
    var files = ["/d/member/snap/db": try disk.read("\(folder)/member/snap/db")]
    for name in try disk.list("\(folder)/member/wal") where name.hasSuffix(".wal") {
      let bytes = try disk.open("\(folder)/member/wal/\(name)", .read).read(300_000, at: 0)
      files["/d/member/wal/\(name)"] = Array(bytes.prefix(((bytes.lastIndex { $0 != 0 } ?? 0) + 4096) & ~7))
    }
    return files
  }

  static func judge(_ source: Source) async throws {
    #expect(try read(source, source.files, salvages: false).keys == source.keys, "\(source.name)")
    let places = source.path == "/s" ? Self.places(of: source.keys, in: source.files["/s"]!) : [:]
    let seed = Self.count > 60 ? TestSeed.make() : 26
    let cases = Self.count / 5
    var (refused, recovered, altered, sound, soundRecovered) = (0, 0, 0, 0, 0)
    for number in 0..<cases {
      var generator = SeededGenerator(seed: seed &+ UInt64(number))
      var files = source.files
      let path = files.keys.sorted().randomElement(using: &generator)!
      let damage = Damage.allCases.randomElement(using: &generator)!
      let range = Self.damage(&files[path]!, by: damage, &generator)
      let what = "\(source.name), seed \(seed), case \(number): \(damage) \(path) \(range)"
      let isLog = path.hasSuffix(".wal")
      // Nothing shows a change within a value of etcd's database.
      let mayAlter = source.isEtcds && !isLog && damage != .cut

      do {
        let found = try read(source, files, salvages: false).keys
        // A log that ends early looks like one that was never longer.
        let isVerified = source.name.hasSuffix("snapshot") && damage != .cut || !source.isEtcds && !isLog
        if isVerified { #expect(found == source.keys, "\(what)") }
        if !mayAlter { #expect(found.allSatisfy { source.written.contains([$0, $1]) }, "\(what)") }
      } catch let error as EtcdError {
        refused += 1
        #expect(error.code == .dataLoss && error.cause != nil, "\(what): \(error)")
      }

      var (found, notes): ([Data: Data], [String]) = ([:], [])
      do {
        (found, notes) = try read(source, files, salvages: true)
      } catch let error as EtcdError {
        #expect(error.message.hasPrefix("no key can be salvaged"), "\(what): \(error)")
      }
      if !found.allSatisfy({ source.written.contains([$0, $1]) }) {
        altered += 1
        #expect(mayAlter || notes.contains { $0.contains("no checksums") }, "\(what)")
      }
      recovered += source.keys.count { found[$0] == $1 }
      let untouched = places.filter { !$1.contains { $0.overlaps(range) } }.keys
      let kept = untouched.count { found[$0] == source.keys[$0] }
      // A changed name can hide a sound key.
      if !mayAlter || damage == .zeroPage { #expect(kept == untouched.count, "\(what): \(notes)") }
      (sound, soundRecovered) = (sound + untouched.count, soundRecovered + kept)
    }
    #expect(refused > 0 && soundRecovered >= sound * 9 / 10)
    print(
      "\(source.name): \(cases) cases, \(refused) refused, \(altered) with an altered pair;",
      "\(recovered) of \(cases * source.keys.count) keys recovered, \(soundRecovered) of \(sound) on sound pages")
  }

  /// Also checks that the files stay as they are.
  private static func read(
    _ source: Source, _ files: [String: [UInt8]], salvages: Bool
  ) throws -> (keys: [Data: Data], notes: [String]) {
    let disk = MemoryDisk()
    for (path, bytes) in files {
      try disk.createDirectory(MemoryDisk.folder(of: path))
      try disk.open(path, .create).write(bytes, at: 0)
    }
    let backup = try Backup(source.path, on: ReadOnlyDisk(base: disk), salvages: salvages)
    let pairs = try backup.state.range(RangeRequest("\0", "\0")).kvs
    return (Dictionary(uniqueKeysWithValues: pairs.map { ($0.key, $0.value) }), backup.notes)
  }

  /// The bytes of each leaf that has a key's last value.
  private static func places(of keys: [Data: Data], in file: [UInt8]) -> [Data: [Range<Int>]] {
    let names = Dictionary(uniqueKeysWithValues: keys.map { ($1.prefix { $0 != UInt8(ascii: ">") }, $0) })
    var places: [Data: [Range<Int>]] = [:]
    file.withUnsafeBytes { bytes in
      for start in stride(from: 8192, to: bytes.count - 4095, by: 4096)
      where bytes.loadUnaligned(fromByteOffset: start, as: Int.self) == start / 4096 && bytes[start + 8] == 2 {
        let leaf = start..<min(bytes.count, start + 4096 * (1 + Int(bytes[start + 12])))
        for at in leaf where bytes[at] == UInt8(ascii: "<") {
          let name = Data(bytes[at...].prefix(12).prefix { $0 != UInt8(ascii: ">") })
          if let key = names[name] { places[key, default: []].append(leaf) }
        }
      }
    }
    return places
  }

  /// - Returns: the bytes that changed.
  private static func damage(_ bytes: inout [UInt8], by damage: Damage, _ generator: inout SeededGenerator) -> Range<
    Int
  > {
    let written = (bytes.lastIndex { $0 != 0 } ?? 0) + 1
    let start = Int.random(in: 1..<written, using: &generator)
    var range = start..<min(start + [8, 100, 512, 4096, 10_000].randomElement(using: &generator)!, written)
    switch damage {
    case .flip:
      range = start..<start + 1
      bytes[start] ^= 1 << UInt8.random(in: 0..<8, using: &generator)
    case .zero, .zeroPage:
      if damage == .zeroPage { range = start & ~4095..<min(bytes.count, start & ~4095 + 4096) }
      bytes.replaceSubrange(range, with: repeatElement(0, count: range.count))
    case .noise: for index in range { bytes[index] = .random(in: 0...255, using: &generator) }
    case .move:
      let from = Int.random(in: 0...written - range.count, using: &generator)
      bytes.replaceSubrange(range, with: Array(bytes[from..<from + range.count]))
    case .cut:
      range = start..<bytes.count
      bytes.removeSubrange(range)
    }
    return range
  }
}

/// Fails the test at any attempt to change something.
private struct ReadOnlyDisk: Disk {
  let base: any Disk

  func open(_ path: String, _ access: FileAccess) throws(DiskError) -> any DiskFile {
    #expect(access == .read)
    return try base.open(path, .read)
  }

  func list(_ path: String) throws(DiskError) -> [String] { try base.list(path) }
  func exists(_ path: String) throws(DiskError) -> Bool { try base.exists(path) }
  func createDirectory(_ path: String) { Issue.record("created \(path)") }
  func rename(_ path: String, to newPath: String) { Issue.record("renamed \(path)") }
  func remove(_ path: String) { Issue.record("removed \(path)") }
  func syncDirectory(_ path: String) { Issue.record("synced \(path)") }
}
