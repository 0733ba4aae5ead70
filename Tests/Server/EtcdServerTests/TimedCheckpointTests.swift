import EtcdAPI
import TestSupport
import Testing

@testable import EtcdServer
@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(5))) struct TimedCheckpointTests {
  private let disk = SimulatedDisk()
  private let runtime = SteppedRuntime()

  private func boot() throws -> EtcdNode {
    try FolderNode.boot(on: disk, checkpointLogSize: .max, runtime: runtime)
  }

  private func pass(seconds: Int) {
    for _ in 0..<seconds {
      runtime.pass(.seconds(1))
      runtime.fireTimers()
    }
  }

  private func savedRevision() throws -> Int64 {
    try Checkpoint(disk.open("/data/member/snap/db", .read)).state.store.revision
  }

  private var segmentCount: Int { disk.paths.count { $0.hasSuffix(".wal") } }

  private func fillSegments(on node: EtcdNode) async throws {
    for _ in 0..<4 { _ = try await node.put(PutRequest("k", String(repeating: "x", count: 17_000))) }
  }

  @Test("A small store's file is at most 20 seconds behind", arguments: [false, true])
  func recentFile(isServer: Bool) async throws {
    var generator = SeededGenerator(seed: TestSeed.make())
    var environment = NodeEnvironment(runtime: runtime, disk: disk)
    if isServer { environment.connect = { _, _ in RecordingLinks() } }
    let node = try EtcdNode.boot(NodeConfiguration(.folder("/data")), in: environment)
    var revisions: [Int64] = []
    for secondsPerWrite in [1, 30, 3, 1000] {
      for _ in 0..<40 {
        if Int.random(in: 0..<secondsPerWrite, using: &generator) == 0 { _ = try await node.put(PutRequest("k", "v")) }
        revisions.append(node.revision)
        pass(seconds: 1)
        try #require(savedRevision() >= revisions.dropLast(19).last ?? 0)
      }
    }
  }

  @Test("An unchanged store writes no checkpoint, even if its health is checked")
  func unchanged() async throws {
    let node = try boot()
    _ = try await node.userAdd(.with { ($0.name, $0.password) = ("root", "secret") })
    _ = try await node.userGrantRole(.with { ($0.user, $0.role) = ("root", "root") })
    _ = try await node.authEnable(AuthEnableRequest())
    pass(seconds: 20)
    let count = try #require(node.replicator).lastCheckpoint.successCount
    _ = try await node.call(RPCs.authenticate, .with { ($0.name, $0.password) = ("root", "secret") }, at: nil)
    node.alarm(AlarmRequest(), by: .root) { _ in }
    pass(seconds: 100)
    #expect(node.replicator?.lastCheckpoint.successCount == count)
    node.alarm(.with { ($0.action, $0.alarm) = (.activate, .nospace) }, by: .root) { _ in }
    pass(seconds: 100)
    #expect(node.replicator?.lastCheckpoint.successCount == count + 1)
  }

  @Test("With a write each second, a day's checkpoints take less than 10 GB", arguments: [1 << 19, 1 << 25, 1 << 30])
  func dailyVolume(size: Int) {
    var timer = CheckpointTimer()
    var written = 0
    for second in 0..<86_400
    where timer.hasRunOut(hasChanges: true, after: LastCheckpoint(size: size), now: .seconds(second)) {
      timer.reset()
      written += size
    }
    #expect((size..<10_000_000_000).contains(written))
  }

  @Test("A failed checkpoint is retried without a write, and then no longer reported", arguments: [false, true])
  func retry(hasChanges: Bool) async throws {
    let node = try boot()
    func errors() async throws -> [String] { try await node.status(StatusRequest(), at: EtcdNode.endpoint).errors }
    if hasChanges { _ = try await node.put(PutRequest("k", "v")) }
    disk.capacity = disk.used
    _ = try? await node.defragment(DefragmentRequest(), at: EtcdNode.endpoint)
    pass(seconds: 60)
    #expect(try await errors().count == 1)
    #expect((2...13).contains(try #require(node.replicator).lastCheckpoint.failureCount))
    disk.capacity = .max
    pass(seconds: 20)
    #expect(try await errors().isEmpty)
    #expect(try savedRevision() == node.revision)
  }

  @Test("The WAL stays for point-in-time recovery, until a defragmentation frees its space")
  func keepsWAL() async throws {
    let node = try boot()
    try await fillSegments(on: node)
    pass(seconds: 20)
    #expect(try savedRevision() == node.revision)
    #expect(segmentCount == 5)
    _ = try await node.defragment(DefragmentRequest(), at: EtcdNode.endpoint)
    pass(seconds: 2)
    #expect(segmentCount == 2)
  }

  @Test("The WAL doesn't pile up on a node that often crashes")
  func crashes() async throws {
    for round in 0..<5 {
      let node = try boot()
      #expect(node.revision == Int64(1 + 4 * round))
      try await fillSegments(on: node)
      pass(seconds: 20)
      #expect(segmentCount <= 6)
      disk.crash()
      await node.close()
    }
  }
}
