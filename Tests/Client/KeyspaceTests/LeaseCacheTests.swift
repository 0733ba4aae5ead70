import EtcdAPI
import Keyspace
import SwiftProtobuf
import Testing

@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(5))) struct LeaseCacheTests {
  /// Answers as etcd does for lease 1 in its last second, and for any other after its end.
  private struct Ending: EtcdWrapper {
    let base: any Etcd = StubEtcd()

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      let isLeft = (request as! LeaseTimeToLiveRequest).id == 1
      return LeaseTimeToLiveResponse.with { ($0.ttl, $0.grantedTtl) = isLeft ? (0, 5) : (-1, 0) } as! Response
    }
  }

  @Test("A lease in its last second still exists")
  func lastSecond() async throws {
    var leases = LeaseCache(etcd: Ending())
    #expect(try await leases.contains(1))
    #expect(try await !leases.contains(2))
  }
}
