import EtcdAPI
import EtcdServer
import Foundation
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellCore
@testable import ShellTestSupport

@Suite("A server that omits keys from ranges", .timeLimit(.minutes(10)))
struct CommandTableReadTests {
  /// The commands whose lines must meet the fault. Otherwise they would pass without being tested.
  private static let rangeReaders: Set = [
    "cp", "diff", "du", "export", "find", "get", "grep", "import", "keys", "ls", "mv", "revert", "tree",
  ]

  /// A stage on a remote server that has this key, but leaves it out.
  private static func stage(omitting key: String?, mode: Session.Mode) async throws -> (Stage, OmittingEtcd) {
    let node = try EtcdNode.boot()
    _ = try await node.leaseGrant(.with { ($0.id, $0.ttl) = (Stage.lease, 600) })
    _ = try await node.txn(TxnRequest((Stage.keys + ["/app/lost/port"]).map { .put($0, "80") }))
    let server = OmittingEtcd(node, omitting: key)
    return (try Stage(on: CheckedEtcd(server), mode: mode), server)
  }

  @Test(
    "Every command either fails and changes nothing, or does what it does on a correct server",
    arguments: Command.names { $0.place != .lab && !$0.measures },
    TestTier.sample([Session.Mode.script, .oneShot, .prompt], every: 3))
  func everyCommand(name: String, mode: Session.Mode) async throws {
    let command = Command.named(name)
    // At the prompt, further lines would come from the stage's user, who only ever answers yes.
    var lines = command.examples.filter { mode != .prompt || !$0.contains("\n") }
    if command.keyParameter != nil, command.hasSwitch("prefix") {
      // No change arrives for `await`.
      lines.append(
        command.line("--prefix", key: "/app/", target: "/copy/").replacing("--timeout 10s", with: "--timeout 100ms"))
    }
    let (correct, correctServer) = try await Self.stage(omitting: nil, mode: mode)
    let (faulty, server) = try await Self.stage(omitting: "/app/lost/port", mode: mode)
    for line in lines {
      let before = try await server.contents()
      let omissions = server.omissionCount
      let (expected, outcome) = (await correct.run(line), await faulty.run(line))
      let after = try await server.contents()
      if server.omissionCount == omissions {
        #expect(!outcome.errors.contains("the read is incomplete"), "\(line)")
      } else if outcome.errors.contains("the read is incomplete") {
        #expect(outcome.status != 0 && after == before, "\(line)")
        // The following lines build on this one.
        if try await after != correctServer.contents() { break }
      } else {
        #expect(outcome.status == expected.status && outcome.output == expected.output, "\(line)\n\(outcome.errors)")
        #expect(try await after == correctServer.contents(), "\(line)")
      }
    }
    if Self.rangeReaders.contains(name) { #expect(server.omissionCount > 0, "no line reads the omitted key") }
    await correct.session.end()
    await faulty.session.end()
  }

  @Test(
    "A short read replaces no file, and moves or prunes no key",
    arguments: [
      "export /app/ backup.ndjson", "mv --prefix /app/ /web/", "import backup.ndjson /app --prune --allow-empty",
      "get /app/ --prefix --limit 5", "txn\n\nget /app/ --prefix\n\n\n",
    ])
  func nothingChanges(line: String) async throws {
    let (stage, server) = try await Self.stage(omitting: "/app/lost/port", mode: .script)
    let backup = "{\"key\":\"/app/port\",\"value\":\"1\"}\n"
    try stage.folder.write(backup, to: "backup.ndjson")
    let before = try await server.contents()
    let outcome = await stage.run(line)
    #expect(outcome.status != 0 && outcome.errors.contains("the read is incomplete"), "\(outcome.errors)")
    #expect(try await server.contents() == before)
    #expect(try stage.folder.read("backup.ndjson") == backup)
  }

  @Test("A scan and a listing fail if each page looks complete, but their total is short")
  func shortTotal() async throws {
    let node = try await EtcdNode.boot(with: (1000..<1300).map { KeyValue("/a/\($0)".data, Data()) })
    let etcd = CheckedEtcd(OmittingEtcd(node, omitting: "/a/1001", fillsPages: true))
    let scanned = await #expect(throws: EtcdError.self) {
      var scan = KeyScan(.all, on: etcd)
      while try await scan.next() != nil {}
    }
    let listed = await #expect(throws: EtcdError.self) {
      var level = DirectoryLister(below: "/a/".data, on: etcd)
      while try await level.next() != nil {}
    }
    for error in [scanned, listed] { #expect(error?.message.hasSuffix("only 299 of 300 keys") == true) }
  }
}

/// A node that counts a key in ranges, but doesn't return it.
private final class OmittingEtcd: EtcdWrapper {
  let base: any Etcd
  private let key: Data?
  private let fillsPages: Bool
  private let omissions = Atomic(0)

  /// - Parameter fillsPages: returns the next key in its place, if the request has a limit.
  init(_ base: any Etcd, omitting key: String?, fillsPages: Bool = false) {
    (self.base, self.key, self.fillsPages) = (base, key?.data, fillsPages)
  }

  var omissionCount: Int { omissions.load(ordering: .relaxed) }

  func contents() async throws -> [KeyValue] { try await base.range(RangeRequest(.all)).kvs }

  func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    let response = try await base.call(rpc, request, at: endpoint)
    if var read = request as? RangeRequest, var found = response as? RangeResponse, !read.rangeEnd.isEmpty {
      if fillsPages, read.limit > 0, found.kvs.contains(where: { $0.key == key }) {
        read.limit += 1
        found = try await base.range(read)
      }
      return omitting(from: found) as! Response
    }
    guard var done = response as? TxnResponse else { return response }
    for index in done.responses.indices {
      guard case .responseRange(let found) = done.responses[index].response else { continue }
      done.responses[index].responseRange = omitting(from: found)
    }
    return done as! Response
  }

  private func omitting(from whole: RangeResponse) -> RangeResponse {
    var response = whole
    response.kvs.removeAll { $0.key == key }
    omissions.add(whole.kvs.count - response.kvs.count, ordering: .relaxed)
    return response
  }
}
