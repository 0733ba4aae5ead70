import EtcdAPI
import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(5))) struct AccessMatrixTests {
  @Test("Every RPC has a request in the table")
  func complete() {
    let covered = Set(AccessCase.all.map(\.method.path))
    #expect(RPCs.all.map(\.path).filter { !covered.contains($0) } == [])
  }

  @Test("Each RPC serves exactly the callers that may use it")
  func matrix() async throws { try await AccessMatrix().check(besideEtcd: false) }
}
