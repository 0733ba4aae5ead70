import EtcdAPI
import Foundation
import TestSupport
import Testing

@testable import EtcdServer
@testable import ServerTestSupport

/// Damages one file of a data folder and opens it.
///
///     flip    ab c d ef        zero    ab 0 0 ef        cut   ab
///             ab C d ef        double  ab cd cd ef      move  ab ab ef
///
/// The node must start with all data, or refuse and name the file. Only if everything after a place is missing does this
/// look like an interrupted write, and the node starts with an earlier state.
@Suite(.timeLimit(.minutes(60))) struct FolderStorageDamageTests {
  private enum Damage: CaseIterable { case flip, zero, cut, double, move }

  private static let count = TestTier.count(everyday: 40, merge: 200)

  /// A folder, and the keys at each revision that it has had.
  private struct Original {
    var disk = SimulatedDisk()
    var states: [Int64: [String: String]] = [:]
    /// The size of the log's last segment before the last write, without the zeros that it is filled with.
    var sizeBefore = 0
  }

  /// - Parameter isClosed: whether the node was stopped. Otherwise, its log has entries that no checkpoint has.
  private func makeFolder(isClosed: Bool) async throws -> Original {
    var original = Original()
    let node = try FolderNode.boot(on: original.disk, runtime: SteppedRuntime())
    var keys: [String: String] = [:]
    for number in 0..<150 {
      let key = "k\(number % 40)"
      keys[key] = "\(number)" + String(repeating: "x", count: number * 37 % 900)
      if number == 149 {
        original.sizeBefore = try Self.writtenSize(of: Self.lastSegment(original.disk), original.disk)
      }
      try await FolderNode.put(key, keys[key]!, on: node)
      original.states[node.revision] = keys
      if number == 100 { _ = try await node.compact(.with { $0.revision = node.revision - 20 }) }
    }
    // Closing writes another checkpoint.
    let running = try Self.copy(original.disk)
    await node.close()
    if !isClosed { original.disk = running }
    return original
  }

  private static func copy(_ disk: SimulatedDisk) throws -> SimulatedDisk {
    let copy = SimulatedDisk()
    for path in disk.paths where !path.hasSuffix("lock") && !path.hasSuffix(".tmp") {
      try copy.createDirectory(SimulatedDisk.folder(of: path))
      try copy.replace(path, with: disk.read(path))
    }
    return copy
  }

  private static func lastSegment(_ disk: SimulatedDisk) -> String { disk.paths.last { $0.hasSuffix(".wal") }! }

  private static func writtenSize(of path: String, _ disk: SimulatedDisk) throws -> Int {
    try (disk.read(path).lastIndex { $0 != 0 } ?? -1) + 1
  }

  @Test(arguments: [true, false])
  func `A damaged folder is refused with its file, or has all its data`(isClosed: Bool) async throws {
    let original = try await makeFolder(isClosed: isClosed)
    let seed = TestSeed.make()
    var refused = 0
    for number in 0..<Self.count / 2 {
      var generator = SeededGenerator(seed: seed &+ UInt64(number))
      let disk = try Self.copy(original.disk)
      let path = disk.paths.randomElement(using: &generator)!
      let damage = Damage.allCases.randomElement(using: &generator)!
      let range = try self.damage(path, on: disk, by: damage, &generator)
      let what = "case \(seed &+ UInt64(number)): \(damage) \(path) \(range)"
      do {
        let node = try FolderNode.boot(on: disk, checkpointLogSize: .max)
        let found = try await FolderNode.all(on: node)
        #expect(found == original.states[node.revision], "\(what)")
        if node.revision < original.states.keys.max()! {
          let isLast = path == Self.lastSegment(original.disk)
          let mayLose = isLast && damage != .flip && (damage == .cut || range.upperBound >= original.sizeBefore)
          #expect(mayLose, "\(what) lost revisions after \(node.revision)")
        }
        await node.close()
      } catch let error as EtcdError {
        refused += 1
        #expect(error.code == .dataLoss || error.code == .failedPrecondition, "\(what): \(error)")
        #expect(error.description.contains("/data/member/"), "\(what): \(error)")
        #expect(error.remedy != nil, "\(what): \(error)")
      }
    }
    #expect(refused > 0)
  }

  /// - Returns: the bytes that changed.
  private func damage(
    _ path: String, on disk: SimulatedDisk, by damage: Damage, _ generator: inout SeededGenerator
  ) throws -> Range<Int> {
    var bytes = try disk.read(path)
    let written = try Self.writtenSize(of: path, disk)
    let start = Int.random(in: 0..<written, using: &generator)
    let size = [1, 8, 100, 512, 4096, 10_000].randomElement(using: &generator)!
    let range = start..<min(start + size, written)
    switch damage {
    case .flip:
      bytes[start] ^= 1 << UInt8.random(in: 0..<8, using: &generator)
      try disk.replace(path, with: bytes)
      return start..<start + 1
    case .zero: bytes.replaceSubrange(range, with: repeatElement(0, count: range.count))
    case .cut: bytes.removeSubrange(start...)
    case .double: bytes.insert(contentsOf: bytes[range], at: range.upperBound)
    case .move:
      let source = Int.random(in: 0...written - range.count, using: &generator)
      bytes.replaceSubrange(range, with: bytes[source..<source + range.count])
    }
    try disk.replace(path, with: bytes)
    return range
  }
}
