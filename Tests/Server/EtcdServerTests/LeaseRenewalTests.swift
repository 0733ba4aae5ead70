import EtcdAPI
import EtcdState
import Synchronization
import TestSupport
import Testing

@testable import EtcdServer
@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(5))) struct LeaseRenewalTests {
  private let runtime = SteppedRuntime()
  private let node: EtcdNode

  init() async throws {
    node = try EtcdNode.boot(in: NodeEnvironment(runtime: runtime))
    _ = try await node.leaseGrant(.with { ($0.id, $0.ttl) = (7, 60) })
    _ = try await node.put(PutRequest("a", "1", lease: 7))
  }

  @Test("A client learns that its lease is gone when its keys are, with the revision before")
  func expired() async throws {
    runtime.pass(.seconds(61))
    let answers = Mutex<[LeaseKeepAliveResponse]>([])
    node.leaseKeepAlive(.with { $0.id = 7 }, by: .root) { result in
      answers.withLock { $0.append(try! result.get()) }
    }
    #expect(answers.withLock { $0.isEmpty })
    #expect(try await node.range(RangeRequest("a")).count == 1)

    runtime.fireTimers()
    #expect(answers.withLock { $0.map(\.ttl) } == [0])
    #expect(answers.withLock { $0.map(\.header.revision) } == [2])
    #expect(try await node.range(RangeRequest("a")).count == 0)
  }

  @Test("A node that stops answers those who wait for an expired lease")
  func stopped() async throws {
    runtime.pass(.seconds(61))
    let errors = Mutex<[EtcdError]>([])
    node.leaseKeepAlive(.with { $0.id = 7 }, by: .root) { result in
      if case .failure(let error) = result { errors.withLock { $0.append(error) } }
    }
    await node.close()
    #expect(errors.withLock { $0 } == [.stopped])
  }

  /// A leader with `--experimental-enable-lease-checkpoint` notes it, and the next leader starts from it.
  @Test("Renewing a lease clears the remaining time that was noted for it")
  func remainder() async throws {
    func remaining() throws -> Int64? { try node.stateMachine.snapshot().leases[7]?.remaining }
    let checkpoint = LeaseCheckpointRequest.with {
      $0.checkpoints = [.with { ($0.id, $0.remainingTtl) = (7, 12) }]
    }
    node.propose(.leaseCheckpoint(checkpoint), by: .root) { _ in }
    #expect(try remaining() == 12)
    #expect(try await node.leaseKeepAlive(.with { $0.id = 7 }).ttl == 60)
    #expect(try remaining() == 0)
  }

  @Test("With checkpoints, a restart doesn't give a long lease its full time again")
  func checkpoints() async throws {
    var configuration = NodeConfiguration(.folder("/data"))
    configuration.leaseCheckpointInterval = .seconds(300)
    let environment = NodeEnvironment(runtime: runtime, disk: SimulatedDisk())
    let first = try EtcdNode.boot(configuration, in: environment)
    _ = try await first.leaseGrant(.with { ($0.id, $0.ttl) = (8, 1000) })
    runtime.pass(.seconds(300))
    runtime.fireTimers()
    await first.close()
    let second = try EtcdNode.boot(configuration, in: environment)
    // A new leader adds an election timeout.
    #expect(try await second.leaseTimeToLive(.with { $0.id = 8 }).ttl == 701)
  }

  @Test("A renewal waits for a checkpoint that is under way, and then clears it")
  func renewalDuringCheckpoint() throws {
    runtime.pass(.seconds(50))
    let checkpoints = node.stateMachine.beginLeaseCheckpoints(every: .seconds(10))
    #expect(checkpoints.map(\.remainingTtl) == [10])
    let answer = Mutex<Int64?>(nil)
    node.leaseKeepAlive(.with { $0.id = 7 }, by: .root) { result in answer.withLock { $0 = try? result.get().ttl } }
    node.propose(.leaseCheckpoint(.with { $0.checkpoints = checkpoints }), by: .root) { _ in }
    node.stateMachine.finishLeaseCheckpoints(checkpoints)
    #expect(answer.withLock { $0 } == 60)
    #expect(try node.stateMachine.snapshot().leases[7]?.remaining == 0)
  }
}
