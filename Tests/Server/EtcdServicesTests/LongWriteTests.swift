import DiskIO
import EtcdAPI
import EtcdServer
import EtcdServices
import Foundation
import GRPCWire
import NIOPosix
import Synchronization
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(2))) struct LongWriteTests {
  enum Write: CaseIterable { case delete, txn, revoke }

  private static let keyCount = 1200

  @Test("The client port answers during a long write", arguments: Write.allCases, [false, true])
  func answers(during write: Write, hasWAL: Bool) async throws {
    let (connections, clock) = (OpenConnections(), StallingClock())
    defer { clock.isStalling = false }
    var configuration = NodeConfiguration(hasWAL ? .folder("/d") : .inMemory)
    configuration.maxTxnOps = Self.keyCount
    // A server always has a WAL, and an embedded node never commits on an event loop.
    let runtime: any NodeRuntime = hasWAL ? ServerRuntime(connections, on: clock) : clock
    let served = try await ServedNode.start(
      configuration, in: NodeEnvironment(runtime: runtime, disk: MemoryDisk()),
      openConnections: connections)
    _ = try await served.node.leaseGrant(.with { ($0.id, $0.ttl) = (1, 1000) })
    _ = try await served.node.txn(TxnRequest((0..<Self.keyCount).map { .put("k\($0)", lease: 1) }))
    var count = RangeRequest("k", "l", serializable: true)
    count.countOnly = true
    let writer = try await RawPeer.connect(served.address)
    let before = await writer.ask(RPCs.range, count)

    clock.isStalling = true
    try await withChildTasks { children in
      let response = children.start {
        switch write {
        case .delete: await writer.ask(RPCs.deleteRange, DeleteRangeRequest("k", "l"))
        case .txn: await writer.ask(RPCs.txn, TxnRequest([.txn(TxnRequest([.delete("k", "l")]))]))
        case .revoke: await writer.ask(RPCs.leaseRevoke, .with { $0.id = 1 })
        }
      }
      try await eventually(orElse: "the write has stayed on the event loop") { clock.hasStalled }
      let later = try await RawStream.open(RPCs.put, on: writer)
      try await later.send(PutRequest("k", "later"))
      later.stream.finish()
      #expect(await writer.ask(RPCs.range, count) == before)
      #expect(try await RawPeer.connect(served.address).ask(RPCs.range, count) == before)
      for path in ["/livez", "/version", "/metrics"] {
        #expect(try await HTTPClient.request("GET", path, to: served.port).status == 200)
      }

      clock.isStalling = false
      #expect(await response.value().contains("revision: 3"))
      #expect(try await later.next()?.header.revision == 4)
      #expect(try await served.node.range(count).count == 1)
      try await served.stop()
    }
  }

  @Test("Watches that share large events each get them under their own ID")
  func sharedEvents() async throws {
    let served = try await ServedNode.start()
    let stream = try await RawStream.open(RPCs.watch, on: try await RawPeer.connect(served.address))
    for id: Int64 in [7, 8] {
      try await stream.send(.with { $0.createRequest = .with { ($0.key, $0.watchID) = ("k".data, id) } })
      #expect(try await stream.next()?.created == true)
    }
    let value = String(repeating: "v", count: 200_000)
    _ = try await served.node.put(PutRequest("k", value))
    let responses = [try await stream.next(), try await stream.next()]
    #expect(Set(responses.map { $0?.watchID }) == [7, 8])
    let areWhole = responses.allSatisfy { $0?.header.revision == 2 && $0?.events.map(\.kv.value) == [value.data] }
    #expect(areWhole)
    try await served.stop()
  }
}

/// Stands still, so that the disk never seems slow. While it is stalling, only event loops get an answer. Any other
/// thread stops where it begins to time a write.
private final class StallingClock: NodeRuntime {
  private let threads = SystemRuntime()
  private let state = Mutex((isStalling: false, hasStalled: false))
  private let release = DispatchGroup()

  var hasStalled: Bool { state.withLock { $0.hasStalled } }

  var isStalling: Bool {
    get { state.withLock { $0.isStalling } }
    set {
      state.withLock { state in
        guard state.isStalling != newValue else { return }
        state.isStalling = newValue
        if newValue { release.enter() } else { release.leave() }
      }
    }
  }

  var now: Duration {
    if isStalling, MultiThreadedEventLoopGroup.currentEventLoop == nil {
      state.withLock { $0.hasStalled = true }
      _ = release.wait(timeout: .now() + 90)
    }
    return .zero
  }

  func after(_ delay: Duration, _ work: @escaping @Sendable () -> Void) {}

  func run(on lane: NodeLane, _ work: @escaping @Sendable () -> Void) { threads.run(on: lane, work) }
}
