import DiskIO
import EtcdAPI
import TestSupport
import Testing

@testable import EtcdServer
@testable import ServerTestSupport

/// Simulates a node whose disk fills up, whose `db` is deleted, and which crashes, each between any two steps.
@Suite(.timeLimit(.minutes(5))) struct WALDeletionTests {
  private static let value = String(repeating: "x", count: 2100)

  @Test("A WAL file is deleted only while the database holds its entries, and a directory opens whole or not at all")
  func simulation() async throws {
    let firstSeed = TestSeed.make()
    var deletedCount = 0
    for trial in 0..<UInt64(TestTier.count(everyday: 40, merge: 200)) {
      deletedCount += try await runTrial(seed: firstSeed &+ trial)
    }
    #expect(deletedCount > 0)
  }

  /// - Returns: the number of deleted WAL files.
  private func runTrial(seed: UInt64) async throws -> Int {
    var random = SeededGenerator(seed: seed)
    let disk = SimulatedDisk(seed: seed)
    var retention = FileRetention()
    retention.walCount = [nil, 0, 3].randomElement(using: &random)!
    var acknowledged: Set<String> = []
    var deletedCount = 0
    for run in 0..<4 {
      let (view, runtime) = (ObservedDisk(disk), SteppedRuntime())
      disk.capacity = .max
      let hasWholeWAL = run == 0 || disk.paths.contains { $0.hasSuffix("0000000000000000-0000000000000000.wal") }
      guard hasWholeWAL || disk.paths.contains(ObservedDisk.database) else {
        #expect(throws: EtcdError.self, "seed \(seed)") { try FolderNode.boot(on: view, runtime: runtime) }
        break
      }
      let node = try FolderNode.boot(on: view, runtime: runtime, retention: retention)
      #expect(try await acknowledged.isSubset(of: FolderNode.all(on: node).keys), "seed \(seed)")
      for number in 0..<30 where !view.hasCrashed {
        let steps = Int.random(in: 1...16, using: &random)
        switch Int.random(in: 0..<30, using: &random) {
        case 0...1: disk.capacity = disk.used + .random(in: 0..<200_000, using: &random)
        case 2: view.deleteDatabase()
        case 3...5: view.after(steps: steps) { $0.deleteDatabase() }
        case 6: view.after(steps: steps) { $0.crash() }
        case 7...8: _ = try? await node.defragment(DefragmentRequest(), at: EtcdNode.endpoint)
        case 9...13:
          for _ in 0..<3 {
            runtime.pass(.seconds(2))
            runtime.fireTimers()
          }
        default: break
        }
        let key = "\(run)/\(number)"
        if (try? await FolderNode.put(key, Self.value, on: node)) != nil { acknowledged.insert(key) }
      }
      if !view.hasCrashed, Bool.random(using: &random) { view.crash() }
      await node.close()
      deletedCount += view.deletedSegmentCount
    }
    return deletedCount
  }

  @Test("A checkpoint that cannot fit fails without an attempt, unless the node stops")
  func skippedCheckpoint() async throws {
    let disk = SimulatedDisk()
    let view = ObservedDisk(disk)
    let node = try FolderNode.boot(on: view, checkpointLogSize: .max, runtime: SteppedRuntime())
    for number in 0..<50 { try await FolderNode.put("\(number)", Self.value, on: node) }
    func attemptCount() -> Int { view.createdPaths.count { $0.hasSuffix("db.tmp") } }
    func defragment() async throws { _ = try await node.defragment(DefragmentRequest(), at: EtcdNode.endpoint) }
    let earlierCount = attemptCount()

    // This is more than the estimate of the file's size.
    disk.capacity = disk.used + 160_000
    let error = await #expect(throws: EtcdError.self) { try await defragment() }
    #expect(error?.code == .resourceExhausted && error?.cause?.contains("No space left on device") == true)
    #expect(attemptCount() == earlierCount)

    disk.capacity = disk.used + 300_000
    try await defragment()
    #expect(attemptCount() == earlierCount + 1)

    try await FolderNode.put("last", "", on: node)
    disk.capacity = disk.used + 50_000
    await node.close()
    #expect(attemptCount() == earlierCount + 2)
  }
}
