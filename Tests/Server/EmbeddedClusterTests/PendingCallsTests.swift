import EtcdAPI
import EtcdServer
import Synchronization
import Testing

@testable import EmbeddedCluster

@Suite("Calls that may never be answered", .timeLimit(.minutes(1))) struct PendingCallsTests {
  let runtime = ManualRuntime()
  let calls: PendingCalls

  init() { calls = PendingCalls(runtime: runtime) }

  /// Makes a call that is never answered, then calls `disturb`.
  ///
  /// - Returns: the error that ends the call.
  private func unanswered(
    until deadline: Duration? = nil, _ disturb: @escaping @Sendable (Task<Void, Never>) -> Void
  ) async -> EtcdError? {
    let begun = Promise<Void>()
    let result = Promise<EtcdError?>()
    let calls = calls
    let task = Task {
      do throws(EtcdError) {
        let _: Int = try await calls.wait(until: deadline) { _ in begun.fulfill(()) }
        result.fulfill(nil)
      } catch {
        result.fulfill(error)
      }
    }
    await begun.value
    disturb(task)
    return await result.value
  }

  @Test("A call ends with its first answer")
  func answer() async throws {
    let answer: Int = try await calls.wait(until: nil) { done in
      done(.success(1))
      done(.success(2))
    }
    #expect(answer == 1)
  }

  @Test("A call ends at its deadline")
  func deadline() async {
    let runtime = runtime
    let error = await unanswered(until: .seconds(5)) { _ in
      runtime.pass(.seconds(4))
      runtime.pass(.milliseconds(1100))
    }
    #expect(error == .timeout)
  }

  @Test("A call ends when its task is cancelled")
  func cancellation() async { #expect(await unanswered { $0.cancel() }?.code == .cancelled) }

  @Test("A call ends when the answering process does, as does every later call")
  func end() async {
    let calls = calls
    #expect(await unanswered { _ in calls.end(.gone("killed")) } == .gone("killed"))
    await #expect(throws: EtcdError.gone("killed")) {
      try await calls.wait(until: nil) { (done: @escaping @Sendable (Result<Int, EtcdError>) -> Void) in
        done(.success(1))
      }
    }
  }
}
