import EtcdAPI
import EtcdServer
import Keyspace
import SwiftProtobuf
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellInput
@testable import ShellTestSupport

/// Runs the shell against what etcd 3.7 does differently, without that release.
@Suite(.timeLimit(.minutes(5))) struct ShellEtcd37Tests {
  /// Endpoints that are named after their releases, and have the same data.
  private struct Members: EtcdWrapper {
    let base: any Etcd
    let endpoints: [String]

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      if request is StatusRequest { return StatusResponse.with { $0.version = endpoint ?? "" } as! Response }
      return try await base.call(rpc, request, at: nil)
    }
  }

  private func run(_ line: String, in captured: CapturedSession) async throws -> String {
    try await captured.run(line)
    await captured.session.end()
    captured.session.console.flush()
    return captured.sink.output + captured.sink.errors
  }

  @Test(
    "A key's lease is shown, although a read of keys alone lacks it",
    arguments: ["lease of /a", "get /a --keys-only -w table", "ls -l /", "put /a 2"])
  func lease(line: String) async throws {
    let node = try EtcdNode.boot()
    _ = try await node.leaseGrant(.with { ($0.id, $0.ttl) = (0xabc, 600) })
    _ = try await node.put(PutRequest("/a", "1", lease: 0xabc))
    let typed = ScriptReader(name: "prompt", text: [], isTyped: true)
    let captured = CapturedSession(IndexOnlyEtcd(base: node), mode: .prompt, input: typed)
    #expect(try await run(line, in: captured).contains("0000000000000abc"))
  }

  @Test(
    "endpoint hashkv has the revision of every member, or of none",
    arguments: [(["3.5.33", "3.7.1"], [["1"], ["1"]]), (["3.5.33", "3.5.32"], [[], []])])
  func hashRevisions(releases: [String], revisions: [[String]]) async throws {
    let captured = CapturedSession(Members(base: try EtcdNode.boot(), endpoints: releases))
    let rows = try await run("endpoint hashkv", in: captured).split(separator: "\n")
    let printed: [[String]] = rows.map { $0.split(separator: ", ").dropFirst(2).map(String.init) }
    #expect(printed == revisions)
  }
}
