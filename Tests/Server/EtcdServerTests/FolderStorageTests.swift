import DiskIO
import EtcdAPI
import EtcdState
import Foundation
import Synchronization
import TestSupport
import Testing

@testable import EtcdServer
@testable import ServerTestSupport

/// Runs a node on a simulated disk that fails and loses power.
@Suite(.timeLimit(.minutes(5))) struct FolderStorageTests {
  @Test("Every acknowledged put survives disk errors and power failures")
  func crashes() async throws {
    var generator = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<TestTier.count(everyday: 3, merge: 15) {
      let disk = SimulatedDisk(seed: generator.next())
      /// The values that each key may have: the last acknowledged one, and those written after it without success.
      var allowed: [String: Set<String>] = [:]
      var number = 0
      for _ in 0..<4 {
        disk.heal()
        let node = try FolderNode.boot(on: disk)
        let found = try await FolderNode.all(on: node)
        for (key, values) in allowed {
          #expect(found[key].map { values.contains($0) } ?? values.contains("absent"), "\(key)")
        }
        allowed = found.mapValues { [$0] }
        let failing: DiskError.Operation? = [nil, .write, .sync, .rename, .create, .remove, .reserve].randomElement(
          using: &generator)!
        if let failing { disk.fail(failing, after: Int.random(in: 0..<60, using: &generator)) }
        for _ in 0..<Int.random(in: 0..<120, using: &generator) {
          let key = "k\(Int.random(in: 0..<20, using: &generator))"
          number += 1
          let value = "\(number)-" + String(repeating: "x", count: Int.random(in: 0..<600, using: &generator))
          do {
            try await FolderNode.put(key, value, on: node)
            allowed[key] = [value]
          } catch {
            allowed[key, default: ["absent"]].insert(value)
          }
        }
        disk.crash()
        await node.close()
      }
    }
  }

  @Test("After a crash at any point of a start, the next start succeeds")
  func crashesAtStart() async throws {
    for operation: DiskError.Operation in [.create, .write, .sync, .rename, .reserve, .createDirectory] {
      for (count, seed) in (0..<8).flatMap({ count in (0..<TestTier.count(everyday: 1, merge: 4)).map { (count, $0) } })
      {
        let disk = SimulatedDisk(seed: UInt64(seed))
        for _ in 0..<2 {
          disk.fail(operation, after: count)
          let node = try? FolderNode.boot(on: disk)
          disk.crash()
          await node?.close()
        }
        disk.heal()
        let node = try FolderNode.boot(on: disk)
        try await FolderNode.put("a", "1", on: node)
        let members = try await node.memberList(MemberListRequest()).members
        #expect(members.map(\.name) == ["default"], "\(operation) \(count) \(seed)")
        #expect(members.first?.clientUrls.isEmpty == false)
        disk.crash()
        await node.close()
        #expect(try await FolderNode.all(on: FolderNode.boot(on: disk)) == ["a": "1"])
      }
    }
  }

  @Test("A transaction nested as deep as allowed is read back from the log")
  func nested() async throws {
    let disk = SimulatedDisk(seed: 1)
    let innermost = TxnRequest.with { $0.compare = [.with { $0.key = "a".data }] }
    let request = (0..<49).reduce(innermost) { nested, _ in
      TxnRequest.with { $0.success = [RequestOp.with { $0.requestTxn = nested }] }
    }
    let sent: [UInt8] = try request.serializedBytes()
    let node = try FolderNode.boot(on: disk, runtime: SteppedRuntime())
    _ = try await node.txn(try TxnRequest(serializedBytes: sent))
    try await FolderNode.put("a", "1", on: node)
    disk.crash()
    #expect(try await FolderNode.all(on: FolderNode.boot(on: disk)) == ["a": "1"])
  }

  @Test("Concurrent puts survive a crash")
  func groups() async throws {
    let disk = SimulatedDisk()
    let node = try FolderNode.boot(on: disk, checkpointLogSize: .max)
    try await withThrowingTaskGroup(of: Void.self) { group in
      for index in 0..<200 { group.addTask { try await FolderNode.put("k\(index)", "v", on: node) } }
      try await group.waitForAll()
    }
    disk.crash()
    await node.close()
    #expect(try await FolderNode.all(on: FolderNode.boot(on: disk)).count == 200)
  }

  @Test("A checkpoint replaces old log segments and has the same state")
  func checkpoints() async throws {
    let disk = SimulatedDisk()
    var node = try FolderNode.boot(on: disk)
    let filler = String(repeating: "x", count: 500)
    for index in 0..<300 { try await FolderNode.put("k\(index % 30)", "\(index)\(filler)", on: node) }
    let before = try await FolderNode.all(on: node)
    let hash = try await node.hashKV(HashKVRequest(), at: EtcdNode.endpoint)
    await node.close()
    let paths = disk.paths
    #expect(paths.contains("/data/member/snap/db"))
    #expect(!paths.contains("/data/member/wal/0000000000000000-0000000000000000.wal"))
    #expect(paths.filter { $0.hasSuffix(".snap") }.count == 1)
    #expect(paths.filter { $0.hasSuffix(".tmp") }.isEmpty)
    node = try FolderNode.boot(on: disk)
    #expect(try await FolderNode.all(on: node) == before)
    #expect(try await node.hashKV(HashKVRequest(), at: EtcdNode.endpoint).hash == hash.hash)
    await node.close()
  }

  @Test("On a full disk puts fail and reads work, until the node is restarted with free space")
  func fullDisk() async throws {
    let disk = SimulatedDisk()
    var node = try FolderNode.boot(on: disk)
    try await FolderNode.put("a", "1", on: node)
    disk.capacity = 17_000
    var failure: EtcdError?
    for _ in 0..<300 where failure == nil {
      do { try await FolderNode.put("b", String(repeating: "x", count: 400), on: node) } catch { failure = error }
    }
    let error = try #require(failure)
    #expect(error.code == .resourceExhausted)
    #expect(error.cause?.hasSuffix(": No space left on device; this write may still take effect") == true)
    #expect(error.remedy?.contains("free some space") == true)
    #expect(try await FolderNode.all(on: node)["a"] == "1")
    let refusal = await #expect(throws: EtcdError.self) { try await FolderNode.put("c", "1", on: node) }
    #expect(refusal?.message == error.message)
    #expect(refusal?.cause?.hasSuffix(": No space left on device") == true)
    await node.close()
    disk.capacity = .max
    node = try FolderNode.boot(on: disk)
    try await FolderNode.put("c", "1", on: node)
    #expect(try await FolderNode.all(on: node)["a"] == "1")
    await node.close()
  }

  @Test("A folder that is read-only, in use, or without its log is refused with the cause")
  func refusals() async throws {
    let disk = SimulatedDisk()
    disk.isReadOnly = true
    var error = try #require(throws: EtcdError.self) { try FolderNode.boot(on: disk) }
    #expect(error.code == .permissionDenied)
    #expect(
      error.description == """
        cannot open the data directory /data
          cause:  cannot create the folder /data/member/snap: Permission denied
          remedy: run etch as the directory's owner, or choose a directory that the current user can write to
        """)
    disk.isReadOnly = false
    let node = try FolderNode.boot(on: disk)
    error = try #require(throws: EtcdError.self) { try FolderNode.boot(on: disk) }
    #expect(error.code == .failedPrecondition)
    #expect(error.cause == "/data/member/lock is in use by process 4711")
    #expect(
      error.remedy
        == "choose another data directory, or use --endpoints to connect to the server that is using this directory")
    for index in 0..<200 { try await FolderNode.put("k\(index)", String(repeating: "x", count: 300), on: node) }
    await node.close()
    for path in disk.paths where path.hasSuffix(".wal") { try disk.remove(path) }
    error = try #require(throws: EtcdError.self) { try FolderNode.boot(on: disk) }
    #expect(error.cause == "the database /data/member/snap/db exists, but there is no WAL in /data/member/wal")
  }

  @Test("A failed checkpoint is in the status's errors until one succeeds")
  func failedCheckpoint() async throws {
    let disk = SimulatedDisk()
    // With one large segment, only the checkpoint renames files.
    let node = try FolderNode.boot(on: disk, segmentSize: 64 << 20, runtime: SteppedRuntime())
    func errors() async throws -> [String] { try await node.status(StatusRequest(), at: EtcdNode.endpoint).errors }
    let filler = String(repeating: "x", count: 500)
    disk.fail(.rename, .full, systemText: "No space left on device")
    var puts = 0
    while try await errors().isEmpty, puts < 10_000 {
      try await FolderNode.put("k", "\(puts)\(filler)", on: node)
      puts += 1
    }
    let reported = try await errors()
    #expect(reported.count == 1)
    #expect(reported.first?.hasPrefix("cannot write the checkpoint /data/member/snap/db: ") == true, "\(reported)")
    while try await !errors().isEmpty, puts < 20_000 {
      try await FolderNode.put("k", "\(puts)\(filler)", on: node)
      puts += 1
    }
    #expect(try await errors().isEmpty)
    await node.close()
  }

  @Test("A log and a checkpoint of different members are refused")
  func mixedUp() async throws {
    let disk = SimulatedDisk()
    for (folder, port) in [("/a", 2380), ("/b", 3380)] {
      var configuration = NodeConfiguration(.folder(folder))
      configuration.peerURLs = ["http://localhost:\(port)"]
      let (storage, recovered) = try FolderStorage.open(
        folder, on: disk, identity: configuration.identity, checkpointLogSize: 8000, segmentSize: 16 << 10)
      let node = try EtcdNode.boot(configuration, on: storage, recovered: recovered)
      for index in 0..<200 { try await FolderNode.put("k\(index)", String(repeating: "x", count: 300), on: node) }
      await node.close()
    }
    try disk.rename("/b/member/snap/db", to: "/a/member/snap/db")
    let error = try #require(throws: EtcdError.self) { try FolderNode.boot(on: disk, "/a") }
    #expect(error.code == .failedPrecondition)
    #expect(
      error.cause?.hasPrefix(
        "the WAL belongs to member 8e9e05c52164694d, but the database belongs to a cluster with members ") == true)
  }

  /// Writes two puts, and leaves no room for another byte. As after etcd, the WAL lacks the commit of the second.
  private func fill(_ disk: SimulatedDisk, tearsWAL: Bool) async throws {
    let segmentSize = tearsWAL ? 16 << 10 : 1
    let node = try FolderNode.boot(on: disk, segmentSize: segmentSize, runtime: SteppedRuntime())
    try await FolderNode.put("a", "1", on: node)
    disk.killProcess()
    var entry = try LogCommand.put(PutRequest("b", "1")).entry(id: 1, by: .root, mayHaveEtcd34: false)
    (entry.index, entry.term) = (node.raftStatus.lastIndex + 1, node.raftStatus.term)
    let storage = try FolderStorage.open(FolderNode.folder, on: disk, identity: LogMetadata(), segmentSize: segmentSize)
      .storage
    try storage.append([entry], hardState: nil)
    disk.killProcess()
    if tearsWAL {
      let tail = try disk.open(try #require(disk.paths.last { $0.hasSuffix(".wal") }), .update)
      try tail.write([1], at: 15 << 10)
    }
    disk.capacity = disk.used
  }

  @Test("The only member starts on a full disk, and has every acknowledged write", arguments: [false, true])
  func startOnFullDisk(tearsWAL: Bool) async throws {
    let disk = SimulatedDisk()
    try await fill(disk, tearsWAL: tearsWAL)
    var node = try FolderNode.boot(on: disk, segmentSize: 1)
    try await awaitCallback { done in node.whenOpenToClients { done(()) } }
    #expect(try await FolderNode.all(on: node) == ["a": "1", "b": "1"])
    #expect(try await node.snapshot(SnapshotRequest(), at: EtcdNode.endpoint).next()?.blob.isEmpty == false)
    let refusal = await #expect(throws: EtcdError.self) { try await FolderNode.put("c", "1", on: node) }
    #expect(refusal?.remedy?.contains("`etch --from-snapshot DATA-DIR`") == true)
    if tearsWAL { #expect(refusal?.cause?.hasPrefix("the disk with the WAL is full") == true) }
    #expect(node.storageFailure()?.needsRestart == true)
    await node.close()

    disk.capacity = .max
    node = try FolderNode.boot(on: disk)
    try await FolderNode.put("c", "1", on: node)
    #expect(try await FolderNode.all(on: node) == ["a": "1", "b": "1", "c": "1"])
    #expect(disk.paths.contains { $0.hasSuffix(".broken") } == tearsWAL)
    for path in disk.paths where path.hasSuffix(".broken") {
      let copy = try disk.read(path)
      #expect(copy[15 << 10] == 1)
      #expect(copy.firstRange(of: Array("localhost".utf8)) == nil, "the first batch was copied")
    }
    await node.close()
  }

  @Test("A member of a larger cluster doesn't start on a full disk, because its last entries may be replaced")
  func fullDiskWithOthers() async throws {
    let disk = SimulatedDisk()
    var configuration = NodeConfiguration(.folder(FolderNode.folder))
    configuration.bootstrap = .together([
      InitialMember(name: configuration.name, peerURLs: configuration.peerURLs),
      InitialMember(name: "other", peerURLs: ["http://other:2380"]),
    ])
    let environment = NodeEnvironment(runtime: SteppedRuntime(), disk: disk) { _, _ in RecordingLinks() }
    _ = try EtcdNode.boot(configuration, in: environment)
    disk.killProcess()
    try disk.open(try #require(disk.paths.last { $0.hasSuffix(".wal") }), .update).write([1], at: 15 << 10)
    disk.capacity = disk.used
    let error = #expect(throws: EtcdError.self) { try EtcdNode.boot(configuration, in: environment) }
    #expect(error?.remedy?.contains("`etch --from-snapshot DATA-DIR`") == true)
  }

  @Test("A server on a full disk accepts logins, and ends once there is space")
  func spaceIsFreed() async throws {
    let disk = SimulatedDisk()
    let first = try FolderNode.boot(on: disk, runtime: SteppedRuntime())
    _ = try await first.userAdd(.with { ($0.name, $0.password) = ("root", "secret") })
    _ = try await first.userGrantRole(.with { ($0.user, $0.role) = ("root", "root") })
    _ = try await first.authEnable(AuthEnableRequest())
    disk.killProcess()
    try disk.open(try #require(disk.paths.last { $0.hasSuffix(".wal") }), .update).write([1], at: 15 << 10)
    disk.capacity = disk.used

    let runtime = SteppedRuntime()
    let endings = Mutex<[String]>([])
    var environment = NodeEnvironment(runtime: runtime, disk: disk) { _, _ in RecordingLinks() }
    environment.ended = { error in endings.withLock { $0.append(error.message) } }
    let node = try EtcdNode.boot(NodeConfiguration(.folder(FolderNode.folder)), in: environment)
    #expect(node.storageFailure()?.isReadOnlySinceStart == true)
    let token = try await node.call(RPCs.authenticate, .with { ($0.name, $0.password) = ("root", "secret") }, at: nil)
      .token
    let caller = try node.stateMachine.identify(token: token, commonName: nil).caller()
    #expect(try node.stateMachine.checkpoint(for: caller).state.access.isEnabled)
    runtime.fireTimers()
    #expect(endings.withLock { $0.isEmpty })

    disk.capacity = .max
    runtime.fireTimers()
    #expect(endings.withLock { $0 } == ["the member must restart to accept writes"])
    #expect(!disk.paths.contains { $0.hasSuffix("space.tmp") })
  }

  @Test("On a full disk, the only member still describes its leases, as an export needs", arguments: [false, true])
  func leasesOnFullDisk(restarts: Bool) async throws {
    let disk = SimulatedDisk()
    let runtime = SteppedRuntime()
    var node = try FolderNode.boot(on: disk, segmentSize: 1, runtime: runtime)
    _ = try await node.leaseGrant(.with { ($0.id, $0.ttl) = (7, 60) })
    _ = try await node.put(PutRequest("a", "1", lease: 7))
    disk.capacity = disk.used
    if restarts {
      disk.killProcess()
      node = try FolderNode.boot(on: disk, segmentSize: 1, runtime: runtime)
    }
    await #expect(throws: EtcdError.self) { try await FolderNode.put("b", "1", on: node) }
    runtime.pass(.seconds(100))
    runtime.fireTimers()
    let lease = try await node.leaseTimeToLive(.with { ($0.id, $0.keys) = (7, true) })
    #expect(lease.ttl == 60)
    #expect(lease.keys == ["a".data])
    #expect(try await node.leaseTimeToLive(.with { $0.id = 8 }).ttl == -1)
  }
}
