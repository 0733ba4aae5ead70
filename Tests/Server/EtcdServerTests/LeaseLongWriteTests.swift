import EtcdAPI
import Synchronization
import TestSupport
import Testing

@testable import EtcdServer
@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(5))) struct LeaseLongWriteTests {
  private static let longWrite = TxnRequest((0..<1100).map { .put("k\($0)") })
  private let runtime = SteppedRuntime()
  private let node: EtcdNode

  init() throws {
    var configuration = NodeConfiguration(.folder("/data"))
    configuration.maxTxnOps = 1100
    node = try EtcdNode.boot(configuration, in: NodeEnvironment(runtime: runtime, disk: SimulatedDisk()))
    // Like a member of a larger cluster, the node then has to confirm that it still leads.
    node.stateMachine.commitsAlone = false
  }

  private func duringNextLongWrite(_ body: @escaping @Sendable () -> Void) {
    runtime.whenClockIsRead.withLock { action in
      action = {
        guard node.stateMachine.isApplyingLongWrite else { return }
        runtime.whenClockIsRead.withLock { $0 = nil }
        body()
      }
    }
  }

  private func pass(_ time: Duration) {
    runtime.pass(time)
    runtime.fireTimers()
  }

  private func exists(_ id: Int64) throws -> Bool { try node.stateMachine.snapshot().leases[id] != nil }

  @Test("A renewed lease survives, while another expires on time", arguments: [8, 25, 90])
  func renewedAndAbandoned(tenthsOfSecond: Int) async throws {
    for id: Int64 in [1, 2] { _ = try await node.leaseGrant(.with { ($0.id, $0.ttl) = (id, 3) }) }
    // The client renews a second after each response.
    let nextRenewal = Mutex<Duration?>(.zero)
    while runtime.now < .seconds(5) {
      duringNextLongWrite {
        for _ in 0..<tenthsOfSecond {
          pass(.milliseconds(100))
          guard let due = nextRenewal.withLock({ $0 }), due <= runtime.now else { continue }
          nextRenewal.withLock { $0 = nil }
          node.leaseKeepAlive(.with { $0.id = 1 }, by: .root) { result in
            #expect((try? result.get().ttl) == 3)
            nextRenewal.withLock { $0 = runtime.now + .seconds(1) }
          }
        }
      }
      let begun = runtime.now
      _ = try await node.txn(Self.longWrite)
      try #require(runtime.now > begun)
      #expect(try exists(1))
      #expect(try exists(2) == (runtime.now < .seconds(3)))
    }
    pass(.seconds(3))
    #expect(try !exists(1))
  }

  @Test("A renewal that arrives too late doesn't revive its lease")
  func lateRenewal() async throws {
    _ = try await node.leaseGrant(.with { ($0.id, $0.ttl) = (1, 3) })
    let answer = Mutex<Int64?>(nil)
    duringNextLongWrite {
      runtime.pass(.seconds(4))
      node.leaseKeepAlive(.with { $0.id = 1 }, by: .root) { result in answer.withLock { $0 = try? result.get().ttl } }
    }
    _ = try await node.txn(Self.longWrite)
    runtime.fireTimers()
    #expect(answer.withLock { $0 } == 0)
  }

  @Test("A grant is answered before a long write in the same batch")
  func grant() async throws {
    let events = Mutex<[String]>([])
    duringNextLongWrite {
      node.leaseGrant(.with { $0.ttl = 3 }, by: .root) { _ in
        duringNextLongWrite { events.withLock { $0.append("write") } }
        events.withLock { $0.append("grant") }
      }
      node.txn(Self.longWrite, by: .root) { _ in }
    }
    _ = try await node.txn(Self.longWrite)
    #expect(events.withLock { $0 } == ["grant", "write"])
  }
}
