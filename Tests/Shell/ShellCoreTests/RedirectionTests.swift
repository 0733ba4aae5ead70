import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import Keyspace
@testable import Scripting
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage
@testable import ShellPrompt
@testable import ShellTestSupport

@Suite("Pipes and files", .timeLimit(.minutes(2)))
struct RedirectionTests {
  @Test("A value goes through a program into a file, and back into a key, byte for byte")
  func roundTrip() async throws {
    let folder = TemporaryFolder()
    let file = folder.file("port")
    let (status, output, errors) = try await runScript(
      """
      put /app {"port": 8080, "name": "a | b"}
      get /app | sed 's/ | / > /; s/8080/9090/' > \(file)
      put /new < \(file)
      get /new --print-value-only
      put /binary $'\\x00\\xff\\n'
      get /binary > \(file)
      get /binary >> \(file)
      put /twice < \(file)
      get /twice --hex --print-value-only
      """)
    #expect(status == 0, "\(errors)")
    #expect(
      output == """
        OK
        OK
        {"port": 9090, "name": "a > b"}
        OK
        OK
        \\x00\\xff\\x0a\\x00\\xff\\x0a

        """)
  }

  @Test("In quotes and in a comparison, an operator is text")
  func text() async throws {
    let (status, output, errors) = try await runScript(
      """
      echo a '>' b \\| c
      put /a '<'
      put /b ">"
      put /c '|'
      get a '<'
      get /a --print-value-only
      get /c --print-value-only
      txn if mod(/a) > 0 then put /d 1 else get /a
      time echo 'a > b'
      """)
    #expect(status == 0, "\(errors)")
    #expect(output == "a > b | c\nOK\nOK\nOK\n<\n|\nSUCCESS\n\nOK\na > b\n")
  }

  @Test("Flags, quotes and further operators after the first belong to the other program")
  func programs() async throws {
    let folder = TemporaryFolder()
    let list = folder.file("list")
    let (status, _, errors) = try await runScript(
      """
      put /a 1
      put /b 2
      ls | sort -r | tr '\\n' ' ' > \(list)
      help | grep --count '^Keys$' >> \(list)
      time get --prefix / | grep -c ^ >> \(list)
      """)
    #expect(status == 0, "\(errors)")
    #expect(try String(contentsOfFile: list, encoding: .utf8) == "/b /a 1\n4\n")
  }

  @Test("A program that ends early ends a watch, and its failure is the line's")
  func ends() async throws {
    let (status, _, errors) = try await runScript("put /a 1\nwatch /a --rev 2 | grep -q PUT\nls | false\n")
    #expect(status == 1)
    #expect(errors == "script:3:4: exit status 1\n")
  }

  @Test("At a prompt, programs and files get the same as in a script")
  func prompt() async throws {
    let folder = TemporaryFolder()
    let file = folder.file("output")
    let captured = CapturedSession(try EtcdNode.boot(), mode: .prompt, isTerminal: true)
    for line in [
      "put /w/a 1", "cd /w", "ls > \(file)", "watch a --rev 2 | head -n 1 >> \(file)",
      "get --prefix / --count-only >> \(file)",
    ] {
      try await captured.run(line)
    }
    #expect(try String(contentsOfFile: file, encoding: .utf8) == "/w/a\nPUT\n1\n")
    await captured.session.end()
  }

  @Test("A plain file is written without a program, in place, and through links")
  func plainFile() async throws {
    let output = try await runInShell(
      """
      echo old > target; ln -s target soft; echo old > first; ln first hard; echo old > kept; umask 027
      PATH=/nonexistent "$ETCH" --nodes 1 --keep-going -v n=ew -c 'put a 1' -c 'get a > soft' -c 'get a >> soft' \\
        -c 'get a > hard' -c 'get a > "n$n" # comment' -c 'get a > /dev/null' -c 'get b > kept' 2>/dev/null
      cat target first new kept; ls -l new | cut -c 1-10
      etch --nodes 1 -c 'put a 2' -c 'get a > /dev/stdout' -c 'get a > missing/f' 2>/dev/null | cat; echo " ${PIPESTATUS[0]}"
      """)
    #expect(output.text.wholeMatch(of: /OK\n1111old\n-rw-r-----\nOK\n2 [12]\n/) != nil, "\(output)")
  }

  @Test("A failed write to a plain file fails the line")
  func fullFile() async throws {
    let output = try await runInShell(
      "head -c 9000 /dev/zero > big; trap '' XFSZ; ulimit -f 4; etch --nodes 1 -c 'put a < big' -c 'get a > f'")
    #expect(output.status == 1 && output.text.contains("cannot write to f: File too large"), "\(output)")
  }

  @Test("EDITOR may have quotes")
  func editor() async throws {
    let output = try await runInShell(
      """
      VISUAL= EDITOR="sh -c 'echo new value > \\"\\$0\\"'" etch --nodes 1 -c 'put a old' -c 'edit a' -c 'get a' | tail -n 1
      """)
    #expect(output.text == "new value\n", "\(output)")
  }

  @Test("A transaction reads its lines from a file")
  func transaction() async throws {
    let folder = TemporaryFolder()
    try folder.write("mod(\"/a\") = \"0\"\n\nput /a 1\n\n\n", to: "txn")
    let (status, output, errors) = try await runScript("txn < \(folder.file("txn"))\nget /a\n")
    #expect(status == 0, "\(errors)")
    #expect(output == "SUCCESS\n\nOK\n/a\n1\n")
  }

  @Test("A here-document is the command's value, and no line of it runs")
  func hereDocuments() async throws {
    let folder = TemporaryFolder()
    let (file, other) = (folder.file("output"), folder.file("other"))
    let (status, output, errors) = try await runScript(
      """
      put /a <<E > \(file)
      touch \(other)
      E
      txn <<E | cat >> \(file)

      get /a


      E
      get /a --print-value-only
      """)
    #expect(status == 0, "\(errors)")
    #expect(output == "touch \(other)\n\n")
    #expect(try String(contentsOfFile: file, encoding: .utf8) == "OK\nSUCCESS\n\n/a\ntouch \(other)\n\n")
    #expect(!FileManager.default.fileExists(atPath: other))
  }

  @Test("A script with carriage returns at the ends of its lines can use pipes")
  func carriageReturns() async throws {
    let folder = TemporaryFolder()
    let (status, _, errors) = try await runScript(
      "put /a 1\r\nls | cat > \(folder.file("list"))\r\nls >> \(folder.file("list"))\r\n")
    #expect(status == 0, "\(errors)")
    #expect(try String(contentsOfFile: folder.file("list"), encoding: .utf8) == "/a\n/a\n")
  }

  @Test(
    "A command without its key is refused, and neither reads nor writes another key or a file",
    arguments: [
      ("export", "export needs <prefix>"), ("get", "get command needs one argument as key"),
      ("del", "del command needs one argument as key"), ("del --prefix", "del command needs one argument as key"),
      ("put", "put command needs 1 argument"), ("cp", "cp needs <key> <new_key>"),
    ])
  func withoutKey(command: String, message: String) async throws {
    let folder = TemporaryFolder()
    for sign in [">", "|"] {
      let (status, output, errors) = try await runScript(
        "put /a 1\n\(command) \(sign) \(folder.file("backup"))\n")
      #expect(status == 128 && output == "OK\n")
      #expect(errors.hasPrefix("script:2:1: \(message)"), "\(errors)")
    }
    #expect(!FileManager.default.fileExists(atPath: folder.file("backup")))
  }

  @Test("every and top print again and again into a program, and browse refuses")
  func screens() async throws {
    let folder = TemporaryFolder()
    let file = folder.file("output")
    for mode in [Session.Mode.script, .prompt] {
      let captured = CapturedSession(try EtcdNode.boot(), mode: mode, isTerminal: mode == .prompt)
      try await captured.run("put /a 1\nevery 0.01 get /a | head -c 3 > \(file)")
      #expect(try String(contentsOfFile: file, encoding: .utf8) == "111")
      try await captured.run("top 0.01 | head -n 2 | grep -c ^ > \(file)")
      #expect(try String(contentsOfFile: file, encoding: .utf8) == "2\n")
      let error = await #expect(throws: ShellError.self) { try await captured.run("browse / > \(file)") }
      #expect(error?.message == "browse needs a terminal that supports full-screen output")
      #expect(error?.remedy == "use `ls` or `tree` to list the keys")
      await captured.session.end()
    }
  }

  @Test("After an error in ~/.etchrc, lines run unless they may write, also within another command or before a pipe")
  func startupFile() async throws {
    let folder = TemporaryFolder()
    let captured = CapturedSession(try EtcdNode.boot())
    let script = """
      bogus
      let x = echo 1
      alias w put /a $x
      version | sed "s/none${NONE-}/x/" > \(folder.file("version"))
      put /a 1 | cat
      let y = put /a 1
      time put /a 1
      repeat 1 1s w
      time repeat 2 get /a --missing-ok
      """
    let reader = ScriptReader(name: "script", text: Array(script.utf8))
    _ = try await ScriptRunner(session: captured.session, reader: reader, isStartupFile: true).run()
    #expect(try await captured.session.etcd.currentRevision() == 1)
    await captured.session.end()
    let errors = captured.sink.errors.split(separator: "\n").filter { $0.hasPrefix("script:") }.map(String.init)
    #expect(
      errors.dropFirst() == (5...8).map { "script:\($0):1: this line was skipped because an earlier line failed" }[...])
    #expect(try String(contentsOfFile: folder.file("version"), encoding: .utf8).contains("etch"))
  }

  @Test(
    "A line of the history with a pipe is suggested if its command is valid",
    arguments: [
      ("get /app | cat", true), ("echo a | b", true), ("get --nope /a | cat", false), ("export | cat", false),
    ])
  func suggestions(line: String, isAllowed: Bool) {
    #expect(SuggestionFilter().allows(line, Translator(table: .standard)) == isAllowed)
  }
}
