import DiskIO
import EtcdAPI
import EtcdState
import Synchronization
import TestSupport
import Testing

@testable import EtcdServer
@testable import ServerTestSupport

/// Tests the backend file of a data folder, which backups copy.
@Suite(.timeLimit(.minutes(2))) struct CheckpointTests {
  private static let path = "/data/member/snap/db"

  /// Reads a copy of the backend file.
  private func copy(on disk: any Disk) throws -> Checkpoint { try Checkpoint(disk.open(Self.path, .read)) }

  private func keys(in checkpoint: Checkpoint) throws -> [String] {
    try checkpoint.state.range(RangeRequest("\0", "\0")).kvs.map { String(decoding: $0.key, as: UTF8.self) }
  }

  @Test("The backend file exists from the first start, and is complete after a shutdown")
  func wholeAfterStop() async throws {
    let disk = SimulatedDisk()
    var node = try FolderNode.boot(on: disk, checkpointLogSize: .max)
    try await eventually { disk.paths.contains(Self.path) }
    try await FolderNode.put("a", "1", on: node)
    #expect(try keys(in: copy(on: disk)) == [])
    await node.close()
    let first = try copy(on: disk)
    #expect(try keys(in: first) == ["a"])

    // Without a change, the file isn't written again.
    node = try FolderNode.boot(on: disk)
    await node.close()
    #expect(try copy(on: disk).position == first.position)
    #expect(try await FolderNode.all(on: FolderNode.boot(on: disk)) == ["a": "1"])
  }

  @Test("A checkpoint that is sent as it is made has the bytes of its file", arguments: [0, 3, 900])
  func streamed(keyCount: Int) throws {
    var random = SeededGenerator(seed: TestSeed.make())
    var state = ClusterState()
    for number in 0..<keyCount {
      let size = [0, 10, 100, 4000, 9000].randomElement(using: &random)!
      _ = state.apply(.put(PutRequest("k\(number)", String(repeating: "v", count: size))), by: .root)
      _ = state.apply(.leaseGrant(.with { ($0.id, $0.ttl) = (Int64(number + 1), 60) }), by: .root)
    }
    // One revision with more records than a portion has.
    _ = state.apply(
      .txn(.with { $0.success = (0..<keyCount).map { .put("t\($0)", String(repeating: "v", count: 99)) } }), by: .root)
    let checkpoint = Checkpoint(state: state, position: LogPosition(index: 7, term: 2))
    let file = MemoryFile("a checkpoint")
    let written = try file.read(try checkpoint.write(to: file), at: 0)

    let stream = StreamedCheckpoint(checkpoint)
    var sent: [UInt8] = []
    while case let part = stream.read(.random(in: 1...100_000, using: &random), { Array($0) }), !part.isEmpty {
      sent += part
    }
    #expect(stream.size == written.count)
    #expect(sent.elementsEqual(written))
    #expect(try keys(in: Checkpoint(file)).count == 2 * keyCount)
  }

  @Test("A file that is large enough for several threads gives the same store")
  func large() throws {
    var state = ClusterState()
    for number in 0..<400 {
      _ = state.apply(
        .put(PutRequest("k\(number % 70)", String(repeating: "\(number % 10)", count: 30_000))), by: .root)
    }
    let file = MemoryFile("a checkpoint")
    #expect(try Checkpoint(state: state, position: LogPosition(index: 7, term: 2)).write(to: file) > 12 << 20)
    let restored = try Checkpoint(file).state
    for revision in stride(from: Int64(2), through: 401, by: 57) {
      var request = RangeRequest("\0", "\0")
      request.revision = revision
      let isSame = try restored.range(request) == state.range(request)
      #expect(isSame, "revision \(revision)")
    }
  }

  @Test("A shutdown on a full disk loses no acknowledged write")
  func fullAtStop() async throws {
    let disk = SimulatedDisk()
    let node = try FolderNode.boot(on: disk, checkpointLogSize: .max, segmentSize: 1 << 20)
    try await eventually { node.replicator?.lastCheckpoint.successCount == 1 }
    try await FolderNode.put("a", "1", on: node)
    disk.capacity = 0
    await node.close()
    disk.capacity = .max
    #expect(try keys(in: copy(on: disk)) == [])
    #expect(try await FolderNode.all(on: FolderNode.boot(on: disk)) == ["a": "1"])
  }

  @Test("Defragmentation shrinks the file before it is answered")
  func defragmentation() async throws {
    let disk = SimulatedDisk()
    let node = try FolderNode.boot(on: disk, checkpointLogSize: .max)
    func defragment() async throws -> Int64 {
      _ = try await node.defragment(DefragmentRequest(), at: EtcdNode.endpoint)
      return try await node.status(StatusRequest(), at: EtcdNode.endpoint).dbSize
    }
    let filler = String(repeating: "x", count: 10_000)
    for _ in 0..<50 { try await FolderNode.put("a", filler, on: node) }
    #expect(try await defragment() > 500_000)
    _ = try await node.compact(.with { $0.revision = node.revision })
    #expect(try await defragment() < 100_000)
    #expect(try keys(in: copy(on: disk)) == ["a"])
    await node.close()
  }

  @Test("Rewriting a checkpoint at the index of a received snapshot keeps the entries after it")
  func sameEntryTwice() async throws {
    let disk = SimulatedDisk()
    let identity = try NodeConfiguration(.folder("/data")).identity
    func open() throws -> (storage: FolderStorage, recovered: RecoveredState) {
      try FolderStorage.open("/data", on: disk, identity: identity)
    }
    let (storage, _) = try open()
    let received = Checkpoint(state: ClusterState(), position: LogPosition(index: 900, term: 2))
    var state = RaftHardState()
    (state.term, state.commit) = (2, 900)
    try storage.append([], hardState: state)
    try storage.install(received, from: nil)
    var entry = RaftEntry()
    (entry.index, entry.term) = (901, 2)
    try storage.append([entry], hardState: nil)
    let failure = try await awaitCallback { done in
      storage.write(received) { done($0) }
    }
    #expect(failure == nil)
    try await awaitCallback { done in storage.close(with: nil) { done(()) } }
    #expect(try open().recovered.entries.map(\.index) == [901])
  }

  @Test(
    "A received file becomes the checkpoint without being written again, unless it is gone", arguments: [false, true])
  func receivedFile(isGone: Bool) throws {
    let disk = SimulatedDisk()
    let identity = try NodeConfiguration(.folder("/data")).identity
    let (storage, _) = try FolderStorage.open("/data", on: disk, identity: identity)
    try storage.append([], hardState: .with { ($0.term, $0.commit) = (2, 0) })
    var checkpoint = Checkpoint(state: ClusterState(), position: LogPosition(index: 900, term: 2))
    _ = checkpoint.state.apply(.put(PutRequest("in both", "")), by: .root)
    // One more key shows which of the two is in place.
    var marked = checkpoint
    _ = marked.state.apply(.put(PutRequest("only in the file", "")), by: .root)
    let received = try TemporaryFile(at: "/data/member/snap/peer-1.tmp", on: disk)
    _ = try marked.write(to: received.file)
    if isGone { try disk.remove(received.file.path) }

    try storage.install(checkpoint, from: received)
    disk.crash()
    #expect(try keys(in: copy(on: disk)) == (isGone ? ["in both"] : ["in both", "only in the file"]))
    #expect(!disk.paths.contains { $0.hasSuffix(".tmp") })
  }

  @Test("A folder with an empty backend file and a complete log can be opened")
  func emptyFile() async throws {
    let disk = SimulatedDisk()
    let node = try FolderNode.boot(on: disk, checkpointLogSize: .max, segmentSize: 1 << 20)
    try await FolderNode.put("a", "1", on: node)
    disk.crash()
    await node.close()
    try disk.replace(Self.path, with: [])
    #expect(try await FolderNode.all(on: FolderNode.boot(on: disk)) == ["a": "1"])
  }

  @Test("If the log can't be written, the node ends without answering")
  func endsFirst() async throws {
    let disk = SimulatedDisk()
    let configuration = NodeConfiguration(.folder("/data"))
    let ended = Mutex<EtcdError?>(nil)
    var environment = NodeEnvironment(disk: disk)
    environment.ended = { error in ended.withLock { $0 = error } }
    let node = try EtcdNode.boot(configuration, in: environment)
    try await eventually { node.replicator?.lastCheckpoint.successCount == 1 }
    disk.fail(.sync, .deviceFailed)
    let reason: EtcdError? = try await awaitCallback { done in
      node.put(PutRequest("a", "1"), by: .root) { _ in done(ended.withLock { $0 }) }
    }
    #expect(reason?.cause?.hasSuffix(": Input/output error") == true)
    #expect(reason?.remedy?.hasSuffix("start the node again") == true)
    await node.close()
  }
}
