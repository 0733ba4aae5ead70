import EtcdAPI
import EtcdServer
import Synchronization
import TestSupport
import Testing

@testable import EtcdShell
@testable import KeyCommands
@testable import Keyspace
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage

@Suite("A yes covers what was shown, and undo one typed line", .timeLimit(.minutes(5)))
struct ConsentTests {
  /// A prompt whose user gives prepared answers, and then says no.
  final class Prompt: Sendable {
    final class Person: LineInput {
      let answers = Mutex<[String]>([])
      let questions = Mutex<[String]>([])
      let meanwhile = Mutex<(@Sendable () async throws -> Void)?>(nil)

      var isTyped: Bool { true }
      var lineNumber: Int { 1 }
      func remainingBytes() async throws -> [UInt8]? { nil }

      func nextLine(prompt: String) async throws -> [UInt8]? {
        questions.withLock { $0.append(prompt) }
        try await meanwhile.withLock { $0.take() }?()
        return Array(answers.withLock { $0.isEmpty ? "n" : $0.removeFirst() }.utf8)
      }
    }

    let etcd: EtcdNode
    let person = Person()
    let captured: CapturedSession

    init(keys: [String] = []) async throws {
      etcd = try EtcdNode.boot()
      for key in keys { _ = try await etcd.put(PutRequest(key, "1")) }
      captured = CapturedSession(etcd, mode: .prompt, isTerminal: true, input: person)
      captured.session.change { $0.isPaging = false }
    }

    /// - Returns: the output, the questions, the notes and the errors.
    @discardableResult
    func type(_ lines: String, answering answers: String...) async throws -> String {
      let (output, errors) = (captured.sink.output.count, captured.sink.errors.count)
      person.answers.withLock { $0 = answers }
      var failures = ""
      for statement in try Tokenizer.statements(in: lines) {
        do {
          try await captured.session.run(statement)
        } catch is ExitAfterReport {
        } catch {
          failures += "Error: \(ShellError(any: error).text(forPerson: true))\n"
        }
      }
      let questions = person.questions.withLock { exchange(&$0, with: []) }.map { $0 + "\n" }.joined()
      return captured.sink.output.dropFirst(output) + questions + captured.sink.errors.dropFirst(errors) + failures
    }

    var contents: [String] {
      get async throws {
        try await etcd.range(RangeRequest(.all)).kvs.map {
          String(decoding: $0.key + "=".utf8 + $0.value, as: UTF8.self)
        }
      }
    }
  }

  @Test(
    "A key that another client writes during the question is neither deleted nor overwritten",
    arguments: [
      "del --prefix /s/", "del --range /s/ /s0", "del --from-key /s/", "rm -r /s", "mv -r /s /t", "mv -r /old /s",
      "cp -r /old /s", "txn if value(/old/1) = 1 then del --prefix /s/", "revert --prefix /s/ --rev 2", "undo",
      "lease revoke 7",
    ], ["/s/1", "/s/3"])
  func secondWriter(line: String, key: String) async throws {
    let prompt = try await Prompt(keys: ["/old/1", "/old/2", "/old/3"])
    _ = try await prompt.etcd.leaseGrant(.with { ($0.id, $0.ttl) = (7, 3600) })
    try await prompt.type("txn if value(/old/1) = 1 then put /s/1 1 --lease 7 ; put /s/2 1 --lease 7")
    try #require(try await prompt.contents.count == 5)
    prompt.person.meanwhile.withLock {
      $0 = { [etcd = prompt.etcd] in
        _ = try await etcd.put(.with { ($0.key, $0.value, $0.lease) = (key.data, "theirs".data, 7) })
      }
    }
    let shown = try await prompt.type(line, answering: "y")
    #expect(try await prompt.contents.contains("\(key)=theirs"), "\(shown)")
    #expect(shown.contains("[y/N] "))
  }

  @Test("A transaction is not sent if its comparison has changed during the question")
  func otherBranch() async throws {
    let prompt = try await Prompt(keys: ["/flag", "/a/1", "/b/1"])
    prompt.person.meanwhile.withLock {
      $0 = { [etcd = prompt.etcd] in _ = try await etcd.deleteRange(.with { $0.key = "/flag".data }) }
    }
    let line = "txn if value(/flag) = 1 then del --prefix /a/ else del --prefix /b/"
    #expect(try await prompt.type(line, answering: "y").contains("/flag was changed in the meantime"))
    #expect(try await prompt.type(line, answering: "y") == "- /b/1\nFAILURE\n\n1\ndelete 1 key? [y/N] \n")
  }

  @Test("Strays stand out in the list, l lists every key, and another answer is asked again")
  func strays() async throws {
    let prompt = try await Prompt(
      keys: (1...9).map { "/app/\($0)" } + ["/app-old/a", "/app2/y", "/apple/a", "/apple/b"])
    #expect(
      try await prompt.type("del --prefix /app") == """
        - /app-old/a
        - /app/ (9 keys)
        - /app2/y
        - /apple/ (2 keys)
        delete 13 keys? [y/N/l]\u{20}
        nothing was written

        """)
    let shown = try await prompt.type("del --prefix /app", answering: "?", "l", "y")
    #expect(shown.contains("answer y or n, or l") && shown.contains("- /app/9\n"))
    #expect(try await prompt.contents.isEmpty)
  }

  @Test("A tally accounts for every key in any order, and names the first and last directories")
  func tally() {
    var random = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<300 {
      let keys = Set(
        (0..<Int.random(in: 1...60, using: &random)).map { _ in
          String((0..<Int.random(in: 1...7, using: &random)).map { _ in "//ab-".randomElement(using: &random)! })
        }
      ).sorted()
      var tally = KeyTally()
      for key in keys.shuffled(using: &random) { tally.add(key.data) }
      let entries = tally.entries
      #expect(entries.count + min(tally.betweenCount, 1) <= 7, "\(keys)")
      #expect(entries.map(\.count).reduce(tally.betweenCount, +) == keys.count, "\(keys)")
      #expect(keys[0].data.starts(with: entries[0].name) && keys.last!.data.starts(with: entries.last!.name), "\(keys)")
      for entry in entries where entry.count > 1 {
        #expect(keys.count { $0.data.starts(with: entry.name) } == entry.count, "\(keys)")
      }
    }
  }

  @Test("cp and mv say what they overwrite, and don't take a directory for a key")
  func moves() async throws {
    let prompt = try await Prompt(keys: ["/done/a", "/in/a", "/in/b", "/x"])
    #expect(try await prompt.type("mv /in/b /done").hasSuffix("run: mv /in/b /done/\n"))
    for dots in [".", "..", "../x", "/in/../x"] {
      #expect(try await prompt.type("mv /in/b \(dots)").contains("would become part of a key's name"))
    }
    #expect(try await prompt.type("mv /in/b /done/") == "1 key moved to /done/b\n")
    #expect(try await prompt.type("mv /in/a /done/").hasPrefix("~ /done/a\n- /in/a\noverwrite 1 key, delete 1?"))
    #expect(
      try await prompt.type("cp /in/a /x")
        == "1 key copied to /x\n/x was overwritten; `undo` restores its previous value\n")
    #expect(try await prompt.type("mv /in /out").hasSuffix("mv -r /in /out\n"))
  }

  @Test("A key with its directory's name is listed, and find names directories")
  func directories() async throws {
    let prompt = try await Prompt(keys: ["/t/", "/app/svc/a/port", "/app/svc/b/port", "/web/svc/x"])
    #expect(try await prompt.type("ls /t") == "'/t/'\n")
    #expect(try await prompt.type("tree /t\ntree /t -L 2") == "/t/\n  .\n/t/\n  .\n")
    #expect(try await prompt.type("find svc") == "2 directories match: /app/svc/ /web/svc/\n")
    #expect(try await prompt.type("find /web") == "1 directory matches: /web/\n  run: ls -r /web/\n")
    #expect(try await prompt.type("du /web/svc/x").hasSuffix("11 B     1  /web/svc/x\n"))
    #expect(try await prompt.type("find svc/") == "/app/svc/\n/web/svc/\n")
    #expect(try await prompt.type("find '?/' /app") == "/app/svc/a/\n/app/svc/b/\n")
    #expect(try await prompt.type("du /app/svc/ -c --sort count").hasPrefix("KEYS  ENTRY\n   1  /app/svc/a/\n"))
    #expect(
      try await prompt.type("du --sort size").split(separator: "\n").map { $0.suffix(5) } == [
        "ENTRY", "/app/", "/web/", "  /t/", "total",
      ])
    #expect(
      try await prompt.type("hotkeys /app -L 1").hasPrefix("KEY        CHANGES  WRITTEN\n/app/svc/  2        2 B\n"))
  }

  @Test("undo asks if the last write isn't that of the line before")
  func doubt() async throws {
    let prompt = try await Prompt()
    #expect(try await !prompt.type("put /keep precious\ndel /typo\nput /a 1\nput /b 1\nundo\nundo").contains("[y/N]"))
    #expect(
      try await prompt.type("undo").contains("undo the earlier command `put /keep precious` (this will delete 1 key)?"))
    #expect(try await prompt.contents == ["/keep=precious"])
  }

  @Test("undo takes back a whole sourced file, whatever it has done to the same keys")
  func wholeLine() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let folder = TemporaryFolder()
    let keys = ["/a/1", "/a/2", "/b/1", "/b/2"]
    for round in 0..<TestTier.count(everyday: 6, merge: 25) {
      let prompt = try await Prompt(keys: keys.filter { _ in Bool.random(using: &random) })
      let before = try await prompt.contents
      let script = (0..<8).map { number in
        let key = keys.randomElement(using: &random)!
        return ["put \(key) v\(number)", "put \(key) 1", "del \(key)", "del --prefix \(key.prefix(3))"].randomElement(
          using: &random)!
      }.joined(separator: "\n")
      try await prompt.type("source \(try folder.write(script, to: "\(round).etch"))")
      let shown = try await prompt.type("undo", answering: "y")
      #expect(try await prompt.contents == before, "\(script)\n\(shown)")
      await prompt.etcd.close()
    }
  }

  @Test("On a full database, del promises no undo, and undo and revert tell how to save the old values")
  func fullDatabase() async throws {
    let prompt = try await Prompt(keys: ["/a"])
    let member = try await prompt.etcd.range(RangeRequest(.all)).header.memberID
    _ = try await prompt.etcd.alarm(.with { ($0.action, $0.memberID, $0.alarm) = (.activate, member, .nospace) })
    // With the value in memory, undo would not depend on the history.
    let journal = Journal(valueLimit: 0)
    prompt.captured.session.withWriteLog { $0.journal = journal }
    #expect(
      try await prompt.type("del /a")
        == "deleted /a\n`undo` cannot restore the key while the database is full\n\(journal.limitWarning)\n")
    for line in ["undo", "revert /a"] {
      #expect(try await prompt.type(line).contains("first\n  run: export '' --rev 2 > before.ndjson"), "\(line)")
    }
    #expect(try await prompt.type("export '' --rev 2").contains(#""key":"/a""#))
  }

  @Test("The journal forgets whole lines only")
  func longLine() {
    let journal = Journal()
    for (line, count) in [(1, 10), (2, 3 * Journal.depth), (3, 1)] {
      var write = RecordedWrite(title: "source")
      (write.line, write.commits) = (line, [RecordedWrite.Commit(revision: 1)])
      for _ in 0..<count { journal.add(write) }
    }
    journal.removeLast(wholeLine: true)
    #expect(journal.last(wholeLine: true)?.commits.count == 3 * Journal.depth)
  }

  @Test("revert shows the change, and asks before it replaces another client's value")
  func revert() async throws {
    let prompt = try await Prompt()
    #expect(
      try await prompt.type("put /cfg good\nput /cfg BAD\nrevert /cfg").hasSuffix(
        "~ /cfg BAD → good\n1 key reverted to revision 2\n"))
    _ = try await prompt.etcd.put(PutRequest("/cfg", "fixed"))
    #expect(
      try await prompt.type("revert /cfg").hasPrefix("~ /cfg fixed → good\nanother client wrote the current value"))
    #expect(try await prompt.contents == ["/cfg=fixed"])
  }

  @Test(
    "No command puts a value among Kubernetes' objects unasked that the API server couldn't read",
    arguments: [
      "put KEY oops", "set KEY oops", "mk KEY oops", "cp /text KEY", "mv /text KEY", "cp /registry/pods/shop/a KEY",
      "txn if value(/text) = 1 then put KEY oops",
      #"put KEY {"kind":"Secret","apiVersion":"v1","metadata":{"uid":"1"}}"#,
    ])
  func registry(line: String) async throws {
    let prompt = try await Prompt(keys: ["/text", "/registry/services/web"])
    #expect(
      try await prompt.type("put /registry/pods/shop/a \(FragileValueTests.pod("a"))\nput /registry/services/db 1")
        .split(separator: "\n").map { $0.hasPrefix("OK, created /registry/") } == [true, true])
    let before = try await prompt.contents
    #expect(try await prompt.type(line.replacing("KEY", with: "/registry/pods/shop/x")).contains("API server"))
    #expect(try await prompt.contents == before)
  }
}
