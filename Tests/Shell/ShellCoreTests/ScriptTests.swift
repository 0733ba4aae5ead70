import EmbeddedCluster
import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import Scripting
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage
@testable import ShellSyntax
@testable import ShellTestSupport

@Suite("Scripts", .timeLimit(.minutes(5)))
struct ScriptTests {
  @Test("The start file's errors hide passwords, also after a line has failed")
  func startFilePasswords() async throws {
    let captured = CapturedSession(StubEtcd(), mode: .prompt)
    let reader = ScriptReader(name: "script", text: Array("user joe:one\nuser joe:two\n".utf8))
    _ = try await ScriptRunner(session: captured.session, reader: reader, isStartupFile: true).run()
    #expect(captured.sink.errors.ranges(of: "user joe:***").count == 2)
  }

  @Test("A script stops at the first error")
  func stops() async throws {
    let (status, output, errors) = try await runScript("put a 1\nget nothing\nput b 2\n")
    #expect(status == 4)
    #expect(output == "OK\n")
    #expect(errors == "script:2:5: 100: Key not found (/nothing) [2]\n  cause:  key nothing not found\n")
  }

  @Test("With --keep-going, a script continues and exits with the first error's status")
  func keepsGoing() async throws {
    let (status, output, errors) = try await runScript("get nothing\nbogus\nput $'\\q' x\nput b 2\n", keepsGoing: true)
    #expect(status == 4)
    #expect(output == "OK\n")
    let positions = errors.split(separator: "\n").filter { $0.hasPrefix("script:") }.map { $0.prefix(10) }
    #expect(positions == ["script:1:5", "script:2:1", "script:3:7"])
  }

  /// Runs a file with these bytes.
  private func runFile(_ bytes: [UInt8]) async throws -> Program.Output {
    let folder = TemporaryFolder()
    let file = folder.file("script")
    try Data(bytes).write(to: URL(filePath: file))
    return try await Program.run(Program.etch, ["--nodes", "1", "-f", file])
  }

  @Test(
    "A script runs the same however it was saved",
    arguments: [
      ("\n", [], false), ("\r\n", [], false), ("\r", [], false), ("\n", [0xef, 0xbb, 0xbf], false),
      ("\r\n", [0xff, 0xfe], true),
    ] as [(String, [UInt8], Bool)])
  func savedForms(lineEnd: String, mark: [UInt8], isWide: Bool) async throws {
    let text = "# ü\nput a ü\nget a\n".replacing("\n", with: lineEnd)
    let bytes = isWide ? text.utf16.flatMap { [UInt8($0 & 0xff), UInt8($0 >> 8)] } : Array(text.utf8)
    let output = try await runFile(mark + bytes)
    #expect(output.text == "OK\na\nü\n" && output.errorText == "", "\(output)")
  }

  @Test("A script in another encoding than UTF-8 runs with a warning that names the line")
  func otherEncoding() async throws {
    let output = try await runFile(Array("put b 1\nput a Gr".utf8) + [0xf6] + Array("sse\nput c ".utf8) + [0xff])
    #expect(output.text == "OK\nOK\nOK\n")
    #expect(
      output.errorText.wholeMatch(
        of: /warning: .*script:2: the line is not valid UTF-8, and its bytes are used unchanged; .*\n/) != nil)
    #expect(
      try await runFile(Array("put c ".utf8) + [0xff]).errorText.contains("script:1: the line is not valid UTF-8"))
    #expect(try await runFile(Array("put a $'\\xff'\n".utf8)).errorText == "")
  }

  @Test("An interrupt ends the whole script, even with --keep-going")
  func interrupted() async throws {
    let captured = CapturedSession(try EtcdNode.boot())
    captured.session.change { $0.keepsGoing = true }
    let reader = ScriptReader(name: "script", text: Array("sleep 30\necho on\n".utf8))
    let script = Task { try await ScriptRunner(session: captured.session, reader: reader).run() }
    script.cancel()
    #expect(try await script.value == ExitStatus.interrupted)
    await captured.session.end()
    #expect(captured.sink.output == "")
  }

  @Test("A cancelled call changes nothing in an embedded cluster")
  func interruptedCall() async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 3))
    let put = Task {
      withUnsafeCurrentTask { $0?.cancel() }
      _ = try await cluster.put(PutRequest("a", "1"))
    }
    await #expect(throws: EtcdError.self) { try await put.value }
    // Earlier calls have ended when this one has.
    _ = try await cluster.put(PutRequest("b", "1"))
    #expect(try await cluster.range(RangeRequest("a")).kvs.isEmpty)
    await cluster.close()
  }

  @Test("exit ends the script with the given status, or with that of the first error")
  func exit() async throws {
    #expect(try await runScript("put a 1\nexit 7\nput b 2").0 == 7)
    let (status, output, _) = try await runScript(":set keep-going on\nbogus\nexit\nput b 2")
    #expect(status == 1)
    #expect(output == "")
  }

  @Test("A sourced file runs in the same session, errors name it, and exit in it ends everything")
  func source() async throws {
    let folder = TemporaryFolder()
    let inner = folder.path + "/inner"
    try ":set output json\nget nothing a b\n".data.write(to: URL(filePath: inner))
    let (status, _, errors) = try await runScript("source \(inner)\nput a 1")
    #expect(status == 128)
    #expect(errors.hasPrefix("\(inner):2:15: "))
    #expect(errors.split(separator: "\n").dropFirst().filter { !$0.hasPrefix("  ") } == ["no line of \(inner) was run"])

    try "put a 1\nexit 9\n".data.write(to: URL(filePath: inner))
    let (last, output, _) = try await runScript("source \(inner)\nput b 1")
    #expect(last == 9)
    #expect(output == "OK\n")

    try "source \(inner)\n".data.write(to: URL(filePath: inner))
    let endless = try await runScript("source \(inner)")
    #expect(endless.0 == 1)
    #expect(endless.errors.contains("nested 20 levels deep"))
  }

  @Test("A transaction sourced at a prompt does not run when a comparison cannot be read")
  func sourcedTransaction() async throws {
    let folder = TemporaryFolder()
    let file = try folder.write("txn\nmod(/guard) = 99\n\nput /danger written\n\n\n", to: "script")
    let captured = CapturedSession(try EtcdNode.boot(), mode: .prompt)
    let source = Statement(words: ["source", file].map { Word($0) })
    await #expect(throws: ExitAfterReport.self) { try await captured.session.run(source) }
    #expect(captured.sink.errors.hasPrefix("\(file):2:1: malformed comparison: mod(/guard) = 99\n"))
    #expect(captured.sink.output == "")
    await captured.session.end()
  }

  @Test("Keys and values on a transaction's lines may be any bytes")
  func transactionOfBytes() async throws {
    let captured = CapturedSession(try EtcdNode.boot())
    // K stands for a byte that isn't text.
    let script = "txn\nversion(\"K\") = \"0\"\n\nput K K\n\n\n".utf8.map { $0 == UInt8(ascii: "K") ? 0xff : $0 }
    let reader = ScriptReader(name: "script", text: script)
    #expect(try await ScriptRunner(session: captured.session, reader: reader).run() == 0)
    let found = try await captured.session.etcd.range(.with { $0.key = Data([0xff]) })
    #expect(found.kvs.map(\.value) == [Data([0xff])])
    await captured.session.end()
  }

  @Test("The end of the file also ends the last part of a transaction, but no other part")
  func transactionAtEnd() async throws {
    let whole = try await runScript("txn\nversion(\"/a\") = \"0\"\n\nput /a {\"b\": 1}\n\nput /a again")
    #expect(whole.output == "SUCCESS\n\nOK\n" && whole.0 == 0)
    let cut = try await runScript("txn\n\nput /a 1\n")
    #expect(cut.output == "" && cut.0 == 3)
    let document = try await runScript("txn <<EOF\n\nput /a 1\n\nEOF\nget /a\ntxn <<EOF\nmod(/a)\n\n\nEOF\n")
    #expect(document.output == "SUCCESS\n\nOK\n/a\n1\n")
    #expect(document.errors.hasPrefix("script:8:1: malformed comparison: mod(/a)\n"))
  }

  @Test("JSON on several lines needs no quotes, and mistakes in it never store its first bracket")
  func jsonOnSeveralLines() async throws {
    let (status, output, errors) = try await runScript(
      "put a {\n\n  put a [\nget a --print-value-only\nput a {\n  \"port\": 8080\n}\nget a --print-value-only\nnope")
    #expect(status == 1)
    #expect(output == "OK\nOK\n[\nOK\n{\n  \"port\": 8080\n}\n")
    #expect(errors.hasPrefix("script:9:"))
    let invalid = try await runScript("put a {\n  \"port\": eighty\n}\n")
    #expect(invalid.errors.hasPrefix("script:1:7: the multi-line value is not valid JSON\n") && invalid.output == "")
    let open = try await runScript("put a {\n  \"port\": 8080,\nget a\n")
    #expect(open.errors.hasPrefix("script:1:7: the opening bracket is never closed\n") && open.output == "")
  }

  @Test("Settings last, flags apply to one command")
  func settings() async throws {
    let (status, output, _) = try await runScript(
      """
      put a 1
      get a -w json
      :set hex on
      get a
      get a --hex=false
      :set hex
      :set readonly on
      """)
    #expect(status == 0)
    #expect(output.hasSuffix("\\x61\n\\x31\na\n1\nhex on\n"))
  }

  @Test("A read-only session refuses commands that may write")
  func readOnly() async throws {
    let (status, _, errors) = try await runScript(":set readonly on\nget --prefix b\nput a 1")
    #expect(status == 4)
    #expect(
      errors == "script:3:1: put can modify the cluster, but this session is read-only\n  "
        + "remedy: to allow writes, turn off read-only mode\n  run: :set readonly off\n")
    // It writes to another cluster, but is refused as well.
    let mirror = try await runScript(":set readonly on\nmake-mirror 127.0.0.1:1")
    #expect(mirror.errors.hasPrefix("script:2:1: make-mirror can modify the cluster, but this session is read-only\n"))
  }

  @Test("At the end of a script, its watches have shown everything that was written")
  func watches() async throws {
    let (status, output, errors) = try await runScript(
      """
      put before 1
      watch --prefix /a/ &
      watch /b &
      watch 'a b' &
      put /a/1 one
      put /b two
      watches
      unwatch 2
      put /b three
      del --prefix /a/
      """)
    #expect(status == 0)
    let jobs = [
      "[1] watching /a/ from revision 3", "[2] watching /b from revision 3", "[3] watching 'a b' from revision 3\n",
    ].joined(separator: "\n")
    #expect(errors == jobs)
    // An event may be printed between two rows of the list.
    #expect(output.split(separator: "\n").filter { $0.hasPrefix("[") } == jobs.split(separator: "\n"))
    #expect(output.contains("PUT\n/a/1\none\n"))
    #expect(output.contains("DELETE\n/a/1\n"))
    #expect(!output.contains("three"))
  }

  @Test("A transaction that cannot be read consumes its lines, even with --keep-going")
  func unreadableTransaction() async throws {
    let script = "txn\nmod(g) ~ 1\n\nput x unguarded\n\nput y failure\n\nget --prefix x\nput z 1\n"
    let output = try await Program.run(Program.etch, ["--nodes=1", "--keep-going"], input: Array(script.utf8))
    #expect(output.text == "OK\n")
    #expect(output.errorText.hasPrefix("stdin:2:1: malformed comparison: mod(g) ~ 1\n"), "\(output)")
  }

  @Test("A program that a watch runs does not read the script's lines")
  func watchedProgram() async throws {
    let script = "put a 1\nwatch a --rev 2 -- sh -c '[ /dev/stdin -ef /dev/null ] && echo no input' &\n"
    #expect(try await Program.run(Program.etch, [], input: Array(script.utf8)).text == "OK\nPUT\na\n1\nno input\n")
  }

  @Test("A here-document is a value")
  func hereDocument() async throws {
    #expect(try await runScript("put a <<EOF\n- x\n- y\nEOF\nget a").output == "OK\na\n- x\n- y\n\n")
  }

  @Test("echo prints its words, and time runs a command")
  func echo() async throws {
    let (_, output, errors) = try await runScript("echo -n 'a  b' --\ntime put a 1")
    #expect(output == "a  b --OK\n")
    #expect(errors.hasPrefix("took "))
  }

  @Test("help lists every command, and every command has a page")
  func help() async throws {
    let overview = try await runScript("help").output
    for command in CommandTable.standard.commands {
      #expect(overview.contains("  \(command.name) "))
      let page = try await runScript("help \(command.name)").output
      #expect(page.hasPrefix("\(command.name) - "))
      #expect(try await runScript("\(command.name) --help").output == page || !command.readsFlags)
    }
    #expect(try await runScript("help @leases").output.hasPrefix("Leases\n  lease grant"))
    #expect(try await runScript("help lease").output.contains("lease revoke"))
    #expect(try await runScript("? get").output.hasPrefix("get - "))
  }

  @Test("Every example in the help can be parsed")
  func examples() throws {
    for command in CommandTable.standard.commands {
      for example in command.examples {
        // The further lines of a transaction have their own syntax.
        let statements = try Tokenizer.statements(in: example)
        for statement in command.name == "txn" ? statements.prefix(1) : statements[...] {
          let parsed = try? CommandTable.standard.parse(statement.words)
          #expect(parsed != nil, "\(example)")
        }
      }
    }
  }
}
