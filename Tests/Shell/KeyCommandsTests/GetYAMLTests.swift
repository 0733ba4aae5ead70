import EtcdAPI
import EtcdServer
import Keyspace
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(5))) struct GetYAMLTests {
  private final class FailingAfterTwoPages: EtcdWrapper {
    let base: any Etcd
    let keyCounts = Mutex<[Int]>([])

    init(_ base: any Etcd) { self.base = base }

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      if keyCounts.withLock({ $0.count }) == 2 { throw EtcdError(.unimplemented, "no third page") }
      let response = try await base.call(rpc, request, at: endpoint)
      if let page = response as? RangeResponse { keyCounts.withLock { $0.append(page.kvs.count) } }
      return response
    }
  }

  @Test("A range of several pages is printed whole and in order")
  func severalPages() async throws {
    let keys = (10_000..<13_000).map { "/k/\($0)" }
    let value = String(repeating: "v", count: 1000)
    let stage = try Stage(on: try await EtcdNode.boot(with: keys.map { KeyValue($0.data, value.data) }))
    let output = await stage.run("get --prefix /k/ -w yaml").output
    let isWhole = output == keys.map { "---\n\($0): \(value)\n" }.joined()
    #expect(isWhole)
    await stage.session.end()
  }

  @Test("A read that fails midway prints every key that it has received")
  func failureMidway() async throws {
    let keys = (10_000..<15_000).map { "/k/\($0)" }
    let etcd = FailingAfterTwoPages(try await EtcdNode.boot(with: keys.map { KeyValue($0.data, "v".data) }))
    let stage = try Stage(on: etcd)
    let outcome = await stage.run("get --prefix /k/ -w yaml")
    let received = keys.prefix(etcd.keyCounts.withLock { $0.reduce(0, +) })
    let hasAllReceived = outcome.output == received.map { "---\n\($0): v\n" }.joined()
    #expect(hasAllReceived)
    #expect(outcome.status != 0)
    #expect(outcome.errors.contains("no third page"))
    await stage.session.end()
  }
}
