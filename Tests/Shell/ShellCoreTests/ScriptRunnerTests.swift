import EtcdAPI
import EtcdServer
import Foundation
import Keyspace
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import EtcdShell
@testable import Scripting
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage
@testable import ShellSyntax
@testable import ShellTestSupport

@Suite("Status 0 means that all was done", .timeLimit(.minutes(10)))
struct ScriptRunnerTests {
  /// Lets another client act when the script reads the key `/pause`.
  private struct Interleaved: EtcdWrapper {
    let base: any Etcd
    let act: @Sendable () async throws -> Void

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      if (request as? RangeRequest)?.key == "/pause".data { try! await act() }
      return try await base.call(rpc, request, at: endpoint)
    }

    func close() async {}
  }

  @Test(
    "A batch goes on with input that has been written, and is sent before any wait for more",
    arguments: [(size: 100, hasArrived: false, batches: 1), (nil, true, 1), (nil, false, 3)] as [(Int?, Bool, Int64)])
  func piecesOfInput(size: Int?, hasArrived: Bool, batches: Int64) async throws {
    let node = try EtcdNode.boot()
    let captured = CapturedSession(node)
    captured.session.change { $0.writes = .batched }
    let pieces = Mutex(["put /a 1\nput /b", " 2\n", "put /c 3"][...])
    let reader = ScriptReader(name: "script", size: size) { _ in
      pieces.withLock { $0.popFirst() }.map { Array($0.utf8) }
    } hasArrived: {
      hasArrived
    }
    #expect(await Script(in: captured.session).run([reader], showing: captured.session.show) == 0)
    let stored = try await node.range(RangeRequest("\0", "\0"))
    #expect(stored.values == ["1", "2", "3"] && stored.header.revision == 1 + batches)
    await captured.session.end()
  }

  @Test(
    "A script that has lost its lock writes nothing more, although it hasn't heard of it",
    arguments: [
      "put /a late", "del /a", "txn put /a late", "txn if mod(/a) = 0 then get /a else del /a", "mv /a /b", "!true", "",
      "put /a late\nput /b late",
    ], [false, true])
  func lostLock(line: String, batches: Bool) async throws {
    let node = try EtcdNode.boot()
    let captured = CapturedSession(
      Interleaved(base: node) { _ = try await node.deleteRange(DeleteRangeRequest("/l/", "/l0")) })
    captured.session.change { ($0.keepsGoing, $0.writes) = (true, batches ? .batched : .direct) }
    let script = "lock /l --ttl 600 &\nput /a first\nget /pause --missing-ok\n\(line)\n"
    let status = await captured.run(ScriptReader(name: "script", text: Array(script.utf8)))
    #expect(
      status == 1 && captured.sink.errors.contains("job 1 is no longer holding the lock /l"), "\(captured.sink.errors)")
    #expect(try await node.range(RangeRequest("\0", "\0")).values == ["first"])
    await node.close()
  }

  @Test(
    "A prompt refuses the shell syntax that a script refuses",
    arguments: ["put /a <file", "get /a |jq", "put /a `id`"])
  func habitAtPrompt(line: String) throws {
    let typed = ScriptReader(name: "prompt", text: [], isTyped: true)
    let session = CapturedSession(StubEtcd(), mode: .prompt, input: typed).session
    #expect(throws: ShellError.self) { try session.line(try Tokenizer.statements(in: line)[0]).validCommand() }
  }

  @Test("A lock that expires ends the line that runs")
  func expiredLock() async throws {
    let node = try EtcdNode.boot()
    let etcd = Interleaved(base: node) {
      for lease in try await node.leaseLeases(.init()).leases {
        _ = try await node.leaseRevoke(.with { $0.id = lease.id })
      }
    }
    let captured = CapturedSession(etcd)
    let status = await captured.run(
      ScriptReader(name: "s", text: Array("lock /l --ttl 3 &\nget /pause --missing-ok\nsleep 1h\n".utf8)))
    #expect(status == 1 && captured.sink.errors.contains("job 1 is no longer holding"), "\(captured.sink.errors)")
    await node.close()
  }

  @Test("A signal keeps the output, names the line and releases the lock", arguments: [SIGTERM, SIGINT, SIGHUP])
  func signal(number: Int32) async throws {
    let folder = TemporaryFolder()
    let script = "lock /l --ttl 600 &\nput /a 1\n!kill -\(number) $PPID; exec sleep 600\nput /b 1\n"
    let output = try await Program.run(
      Program.etch, ["--data-dir", folder.file("d"), "--keep-going"], input: Array(script.utf8))
    #expect(output.status == 128 + number && output.text.hasSuffix("OK\n"), "\(output)")
    #expect(output.errorText.contains("stdin:3:1: interrupted by SIG"), "\(output)")
    #expect(try await Program.run(Program.etch, ["--data-dir", folder.file("d"), "ls", "-r"]).text == "/a\n")
  }

  @Test(
    "Input without an end is refused under a cap on memory", .limitsMemory,
    arguments: TestTier.sample(["put k < /dev/zero", "import /dev/zero"], every: 2))
  func endlessInput(line: String) async throws {
    let output = try await runInShell("ulimit -d 1500000; etch --nodes 1 -c '\(line)'")
    #expect([1, 3].contains(output.status) && output.text.contains("longer than 64 MiB"), "\(output)")
  }

  @Test(
    "With -w ndjson, the examples of every command print only JSON objects",
    arguments: TestTier.sample(CommandTable.standard.commands.map(\.name), every: 5).filter {
      !Command.testedElsewhere.contains($0) && $0 != "!"
    })
  func ndjson(name: String) async throws {
    let command = try #require(CommandTable.standard[name])
    let folder = TemporaryFolder()
    // Examples that choose another format, or pass their output on, say nothing about this one.
    let examples = command.examples.filter { !$0.contains(/\s-w |--print-value-only|:set output| \| |--format/) }
    let script = ([":set frames on"] + examples).joined(separator: "\n").replacing(
      "completion ", with: "completion -w ndjson ")
    let output = try await Program.run(
      "sh",
      ["-c", "cd \"$0\" && exec \"$@\"", folder.path, Program.etch, "-w", "ndjson", "--keep-going"]
        + (command.place == .lab ? ["--nodes", "3"] : []),
      environment: ["VISUAL": ScriptedEditor.forExamples],
      input: Array((script.replacing(/\secho nobody.*/, with: " &") + "\n").utf8))
    let lines = output.text.split(separator: "\n", omittingEmptySubsequences: false).dropLast()
    let wrong = lines.first { (try? JSONSerialization.jsonObject(with: Data($0.utf8))) as? [String: Any] == nil }
    #expect(
      wrong == nil && lines.count > examples.count && !output.errorText.contains("not supported as output"), "\(output)"
    )
  }
}
