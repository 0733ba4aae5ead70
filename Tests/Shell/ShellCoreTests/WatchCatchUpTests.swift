import EtcdAPI
import EtcdServer
import Keyspace
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(5))) struct WatchCatchUpTests {
  /// Opens no watch until four have been requested.
  private final class Gate: EtcdWrapper {
    let base: any Etcd
    let arrived = Mutex(0)

    init(_ base: any Etcd) { self.base = base }

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response { try await base.call(rpc, request, at: endpoint) }

    func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
      arrived.withLock { $0 += 1 }
      do { try await eventually { arrived.withLock { $0 } >= 4 } } catch { throw .cancelled }
      return try await base.watch(request)
    }
  }

  @Test("Background watches search for their last events together")
  func together() async throws {
    let node = try EtcdNode.boot()
    let shell = CapturedSession(node)
    try await shell.run("watch /a &\nwatch /b &\nwatch /c &\nwatch /d &\nput /other 1")
    let gate = Gate(node)
    try await shell.session.jobs.catchUp(with: gate)
    #expect(gate.arrived.withLock { $0 } >= 4)
    await shell.session.end()
  }
}
