import EtcdAPI
import TestSupport
import Testing

@testable import EtcdServer
@testable import ServerTestSupport

/// A segment has 64 kB, and a checkpoint is due after 16 kB: a thousandth of the real sizes.
@Suite(.timeLimit(.minutes(5))) struct FileRetentionTests {
  private let disk = SimulatedDisk()
  private let runtime = SteppedRuntime()

  private var segments: [String] { disk.paths.filter { $0.hasSuffix(".wal") } }

  private func boot(maxWALs: Int? = nil, keepsEverything: Bool = false) throws -> EtcdNode {
    var retention = FileRetention()
    retention.walCount = maxWALs
    retention.keepsEverything = keepsEverything
    return try FolderNode.boot(
      on: disk, checkpointLogSize: 16 << 10, segmentSize: 64_000, runtime: runtime, retention: retention)
  }

  /// - Returns: the largest number of segments at any time.
  @discardableResult
  private func write(kilobytes: Int, to node: EtcdNode) async throws -> Int {
    var peak = 0
    for _ in 0..<kilobytes {
      _ = try await node.put(PutRequest("k", String(repeating: "x", count: 900)))
      _ = try await node.compact(.with { $0.revision = node.revision })
      peak = max(peak, segments.count)
    }
    return peak
  }

  @Test("Starting, a small write, a timed checkpoint and closing keep the history", arguments: [false, true])
  func history(crashes: Bool) async throws {
    var node = try boot(maxWALs: 0)
    while segments.count < 4 { try await write(kilobytes: 1, to: node) }
    try await write(kilobytes: 20, to: node)
    await node.close()
    let before = segments
    for _ in 0..<3 {
      node = try boot()
      try await write(kilobytes: 1, to: node)
      for _ in 0..<10 {
        runtime.pass(.seconds(1))
        runtime.fireTimers()
      }
      try await write(kilobytes: 1, to: node)
      if crashes { disk.crash() }
      await node.close()
      #expect(segments == before)
    }
  }

  @Test("Runs of any length need two segments, and lose nothing", arguments: [3, 15, 100])
  func space(longestRun: Int) async throws {
    var generator = SeededGenerator(seed: TestSeed.make())
    var written = 0
    while written < 300 {
      let node = try boot()
      try #require(node.revision == Int64(1 + written))
      let size = Int.random(in: 1...longestRun, using: &generator)
      try #require(await write(kilobytes: size, to: node) <= 2)
      written += size
      if Int.random(in: 0..<4, using: &generator) == 0 { disk.crash() }
      await node.close()
    }
  }

  @Test("--max-wals keeps that many files, even at a defragmentation", arguments: [1, 3])
  func maxWALs(count: Int) async throws {
    let node = try boot(maxWALs: count)
    #expect(try await write(kilobytes: 300, to: node) == count + 1)
    _ = try await node.defragment(DefragmentRequest(), at: EtcdNode.endpoint)
    await node.close()
    #expect(segments.count == count)
    #expect(try boot().revision == 301)
  }

  @Test("A read-only node deletes nothing, even if a checkpoint is due by size")
  func readOnly() async throws {
    try await write(
      kilobytes: 50, to: FolderNode.boot(on: disk, checkpointLogSize: .max, runtime: runtime))
    disk.killProcess()
    try disk.open("/data/member/snap/peer-1.tmp", .create).close()
    let before = Set(disk.paths)
    try await boot(keepsEverything: true).close()
    #expect(before.isSubset(of: disk.paths))
  }
}
