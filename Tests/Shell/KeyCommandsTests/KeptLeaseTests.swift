import EtcdAPI
import TestSupport
import Testing

@testable import EtcdShell
@testable import KeyCommands
@testable import ShellTestSupport

@Suite("Keeping a lease alive", .timeLimit(.minutes(1)))
struct KeptLeaseTests {
  private let down = EtcdError(.unavailable, "cannot reach etcd")

  @Test("An interruption doesn't end the renewal while the lease lives")
  func interruption() async throws {
    let etcd = StubEtcd(renewals: [.success(6), .failure(down), .failure(down), .success(1), .success(0)])
    var renewals: [Int64] = []
    try await etcd.keepAlive(7) { renewals.append($0.ttl) }
    #expect(renewals == [6, 1])
  }

  @Test("The renewal ends with the lease's time to live, or if the first attempt fails")
  func end() async {
    let expired = StubEtcd(renewals: [.success(1)] + Array(repeating: .failure(down), count: 100))
    await #expect(throws: down) { try await expired.keepAlive(7) { _ in } }
    await #expect(throws: down) { try await StubEtcd(renewals: [.failure(down)]).keepAlive(7) { _ in } }
  }
}
