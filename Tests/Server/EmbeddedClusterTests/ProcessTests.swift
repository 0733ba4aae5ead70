import DiskIO
import EtcdAPI
import EtcdServer
import Synchronization
import TestSupport
import Testing

@testable import EmbeddedCluster

@Suite("A simulated process") struct ProcessTests {
  @Test("A paused process keeps its work in order, and an ended one drops it")
  func runtimes() {
    let clock = ManualRuntime()
    let process = ProcessRuntime(clock)
    let done = Mutex<[Int]>([])
    @Sendable func note(_ number: Int) { done.withLock { $0.append(number) } }
    process.run(on: .commit) { note(1) }
    process.pause()
    process.after(.milliseconds(5)) { note(2) }
    clock.pass(.seconds(1))
    process.run(on: .reads) { note(3) }
    clock.pass()
    #expect(done.withLock { $0 } == [])
    process.resume()
    clock.pass()
    #expect(done.withLock { $0 } == [1, 2, 3] || done.withLock { $0 } == [2, 1, 3])
    process.run(on: .commit) { note(4) }
    process.end()
    process.resume()
    clock.pass(.seconds(1))
    #expect(done.withLock { $0.count } == 3)
  }

  @Test("A caller runs the commit that it has started, unless the process is paused", arguments: [false, true])
  func commitsOnCallersThread(isPaused: Bool) {
    let clock = ManualRuntime()
    let process = ProcessRuntime(clock)
    let done = Mutex<[String]>([])
    if isPaused { process.pause() }
    process.committingOnCallersThread {
      process.run(on: .reads) { done.withLock { $0.append("read") } }
      process.run(on: .commit) {
        done.withLock { $0.append("commit, must yield: \(process.commitMustYield)") }
        process.run(on: .commit) { done.withLock { $0.append("rest, must yield: \(process.commitMustYield)") } }
      }
    }
    #expect(done.withLock { $0 } == (isPaused ? [] : ["commit, must yield: true"]))
    process.resume()
    clock.pass()
    #expect(done.withLock { $0.count } == 3)
    #expect(done.withLock { $0.last } == "rest, must yield: false")
  }

  @Test("A write to a sole member whose disk hangs times out, and later writes keep their order")
  func soleMemberWithHungDisk() async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 1))
    _ = try await cluster.put(PutRequest("/a", "1"))
    try await cluster.perform(.slowDisk("node-1", by: .seconds(20)))
    await CommandTimeout.$current.withValue(.milliseconds(100)) {
      _ = await #expect(throws: EtcdError.self) { try await cluster.put(PutRequest("/a", "2")) }
    }
    try await cluster.perform(.heal)
    #expect(try await cluster.put(PutRequest("/a", "3")).header.revision == 4)
    await cluster.close()
  }

  @Test("A node that is killed during an fsync is not reported as having a failed disk")
  func killedWhileSyncing() async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 3))
    func write() async throws {
      for _ in 0..<20 { try await eventually { (try? await cluster.put(PutRequest("/a", "1"))) != nil } }
    }
    try await write()
    let leader = cluster.quorum.leader
    let follower = try #require(cluster.members.map(\.name).first { $0 != leader })
    try await cluster.perform(.slowDisk(follower, by: .seconds(2)))
    try await write()
    try await cluster.perform(.kill(follower))
    try await write()
    #expect(cluster.storageFailures.isEmpty)
    await cluster.close()
  }

  @Test("An ended process has its files closed and its locks released, and can't open files")
  func disks() throws {
    let disk = MemoryDisk()
    let process = ProcessDisk(disk)
    let file = try process.open("/a", .create)
    try file.lock()
    try file.write([1], at: 0)
    process.end()
    #expect(throws: DiskError.self) { try file.write([2], at: 0) }
    #expect(throws: DiskError.self) { try process.open("/a", .read) }
    #expect(throws: DiskError.self) { try process.rename("/a", to: "/b") }
    let next = try ProcessDisk(disk).open("/a", .update)
    try next.lock()
    #expect(try next.read(5, at: 0) == [1])
  }
}
