import EtcdAPI
import EtcdServer
import Foundation
import Keyspace
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage

/// Runs a line of bash in a new folder, with `etch` in PATH and its errors in the output.
func runInShell(_ line: String) async throws -> Program.Output {
  let folder = TemporaryFolder()
  try FileManager.default.createSymbolicLink(atPath: folder.file("etch"), withDestinationPath: Program.etch)
  let tools = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../../Harness/bin").path
  let output = try await Program.run(
    "bash", ["-c", "cd '\(folder.path)'; export HOME=$PWD PATH=$PWD:'\(tools)':$PATH; exec 2>&1\n\(line)"],
    timeout: .seconds(240))
  return withExtendedLifetime(folder) { output }
}

@Suite("Status 0 means that all was done", .timeLimit(.minutes(10)))
struct UnattendedTests {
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
    "A prompt refuses the habits that a script is warned of", arguments: ["put /a <file", "get /a |jq", "put /a $(id)"])
  func habitAtPrompt(line: String) throws {
    let typed = ScriptReader(name: "prompt", text: [], isTyped: true)
    let session = CapturedSession(StubEtcd(), mode: .prompt, input: typed).session
    #expect(throws: ShellError.self) { try session.review(session.line(try Tokenizer.statements(in: line)[0])) }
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

  @Test("An export that a signal ends can't pass for the whole", .needsEtcd, arguments: ["TERM", "HUP"])
  func interruptedExport(signal: String) async throws {
    let etcd = try await RealEtcd.start()
    defer { etcd.kill() }
    let start = "export ETCDCTL_ENDPOINTS=\(etcd.clientAddress) ETCDCTL_COMMAND_TIMEOUT=120s"
    // The pipe is full long before the last page, so the signal comes in the middle. `timeout` sends it twice, too.
    let piped = try await runInShell(
      """
      \(start)
      seq 1000 1600 | sed 's|.*|put /a/& \(String(repeating: "v", count: 10_000))|' | etch --batch >/dev/null
      mkfifo pipe; etch export /a/ >pipe & exec 3<pipe
      read -r <&3; kill -\(signal) $!; read -r <&3; kill -\(signal) $!; tail -n 1 <&3
      """)
    #expect(piped.text.contains("the export was cut short"), "\(piped.text.prefix(100))")
    etcd.freeze()
    let filed = try await runInShell(
      """
      \(start)
      etch export /a/ keys &
      # On Linux, the unfinished file may have no name.
      until [[ $(ls -lA . /proc/$!/fd 2>&1) =~ \\.part|/#[0-9] ]] || ! kill -0 $!; do sleep 0.01; done
      kill -\(signal) $!; wait $! 2>/dev/null; echo $(kill -l $?) keys* .*.part
      """)
    #expect(filed.text.hasSuffix("\(signal) keys* .*.part\n"), "\(filed)")
  }

  @Test("A script ends only when its watch has printed a long history", .needsEtcd, arguments: RealEtcd.installed)
  func longHistory(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(
      release, .init(arguments: ["--unsafe-no-fsync"].filter { _ in release != .v34 }))
    defer { etcd.stop() }
    let output = try await runInShell(
      """
      export ETCDCTL_ENDPOINTS=\(etcd.clientAddress)
      for part in 1 2 3 4 5 6 7 8; do etch repeat 400 put /bulk/$part x >/dev/null & done; wait
      etch -c 'watch /bulk/ --prefix --rev 1 &' 2>/dev/null | grep -c PUT
      """)
    #expect(output.text == "3200\n")
  }

  @Test(
    "Input without an end is refused under a cap on memory", .limitsMemory,
    arguments: TestTier.sample(["put k < /dev/zero", "import /dev/zero"], every: 2))
  func endlessInput(line: String) async throws {
    let output = try await runInShell("ulimit -d 1500000; etch -c '\(line)'")
    #expect([1, 3].contains(output.status) && output.text.contains("longer than 64 MiB"), "\(output)")
  }

  @Test(
    "Atomic scripts and batches larger than --max-txn-ops are right on every member of etcd", .needsEtcd,
    arguments: Set(RealEtcd.installed + [RealEtcd.newest]).sorted { $0.rawValue < $1.rawValue })
  func nested(release: RealEtcd.Release) async throws {
    let members = try await RealEtcd.startCluster(of: 3, release)
    defer { for member in members { member.kill() } }
    // The program after `let` is the second writer. A conflict is tried in the first and the last nested transaction.
    let output = try await runInShell(
      """
      export ETCDCTL_ENDPOINTS=\(members.map(\.clientAddress).joined(separator: ",")) ETCDCTL_COMMAND_TIMEOUT=60s
      seq 1000 1499 | sed 's|.*|put /a/& x|' | etch --batch | uniq -c
      for change in 'del /a/1000' 'put /a/1499 y' 'put /a/2 new'; do
        etch --atomic -c 'mv --prefix /a/ /b/' -c "let other = !etch $change" 2>&1 | grep written
      done
      etch du --count-only /b 2>/dev/null
      etch --atomic -c 'mv --prefix /a/ /b/'
      etch du --count-only /
      for member in ${ETCDCTL_ENDPOINTS//,/ }; do etch --endpoints $member get --prefix / -w ndjson | cksum; done | uniq | wc -l
      """)
    #expect(
      output.text.trimmingPrefix(/\s+/)
        == """
        500 OK
        Error: nothing was written: /a/1000 has changed since the script began to read
        Error: nothing was written: /a/1499 has changed since the script began to read
        Error: nothing was written: /a/2 has changed since the script began to read
        500 keys moved
        1000 keys written at revision REV
        500\t/b/
        500\t/
        1

        """.replacing("REV", with: output.text.firstMatch(of: /at revision (\d+)/)?.1 ?? ""), "\(output)")
  }

  @Test("No flag lets a user write outside the roles", .needsEtcd35, arguments: ["--batch", "--atomic", "--dry-run"])
  func permissions(flag: String) async throws {
    let etcd = try await RealEtcd.start()
    defer { etcd.stop() }
    try await etcd.enableAuthentication(rootPassword: "root")
    try await etcd.addUser("joe", password: "joe", prefix: "/a/", rootPassword: "root")
    let output = try await runInShell(
      """
      export ETCDCTL_ENDPOINTS=\(etcd.clientAddress) ETCDCTL_COMMAND_TIMEOUT=60s
      { seq 300 | sed 's|.*|put /a/& x|'; echo put /b x; echo put /a/last x; } > script
      etch --user joe:joe \(flag) -f script 2>&1 | grep denied
      etch --user root:root ls -r | wc -l
      """)
    #expect(output.text == "script:301:1: etcdserver: permission denied\n\(flag == "--batch" ? 300 : 0)\n")
  }

  @Test(
    "With -w ndjson, the examples of every command print only JSON objects",
    arguments: TestTier.sample(CommandTable.standard.commands.map(\.name), every: 5).filter {
      !ExampleTests.elsewhere.contains($0) && $0 != "!"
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
      environment: Program.environment.merging(["VISUAL": ScriptedEditor.forExamples]) { $1 },
      input: Array((script.replacing(/\secho nobody.*/, with: " &") + "\n").utf8))
    let lines = output.text.split(separator: "\n", omittingEmptySubsequences: false).dropLast()
    let wrong = lines.first { (try? JSONSerialization.jsonObject(with: Data($0.utf8))) as? [String: Any] == nil }
    #expect(
      wrong == nil && lines.count > examples.count && !output.errorText.contains("not supported as output"), "\(output)"
    )
  }
}
