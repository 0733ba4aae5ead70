import EtcdAPI
import EtcdServer
import Synchronization
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("each at the prompt", .timeLimit(.minutes(5)))
struct EachPromptTests {
  @Test("The changes are previewed and confirmed once, and are one step for undo")
  func confirmation() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/t/a/x", "/t/b/x"])
    let declined = try await prompt.type("ls /t | each t put $t/q 2", answering: "n")
    #expect(declined == "+ /t/a/q\n+ /t/b/q\ncreate 2 keys? [y/N] \nnothing was written\n")
    #expect(try await prompt.contents == ["/t/a/x=1", "/t/b/x=1"])

    let accepted = try await prompt.type("ls /t | each t del -r $t", answering: "y")
    #expect(accepted.hasPrefix("- /t/a/x\n- /t/b/x\ndeleted 1 key\ndeleted 1 key\ndelete 2 keys? [y/N] \n"))
    #expect(try await prompt.contents == [])
    try await prompt.type("undo", answering: "y")
    #expect(try await prompt.contents == ["/t/a/x=1", "/t/b/x=1"])
  }

  @Test("The question shows the differences and the lost leases, and nothing is reported as done")
  func differences() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/t/a", "/u/a"])
    try await prompt.type("put /t/b 1 --ttl 60\nput /t/password hunter2")
    #expect(
      try await prompt.type("ls /t | each k put $k down", answering: "n") == """
        ~ /t/a 1 → down
        ~ /t/b 1 → down
        ~ /t/password ***
        these keys would no longer expire: /t/b
        overwrite 3 keys? [y/N]\u{20}
        nothing was written

        """)
    #expect(try await !prompt.type("ls /u | each k cp $k /t/b", answering: "n").contains(/was overwritten|detached/))
    #expect(try await prompt.type("put /t/a 2 --dry-run").hasPrefix("~ /t/a 1 → 2\n"))
    let many = try await AnsweredPrompt(keys: (10..<30).map { "/t/\($0)" })
    #expect(try await many.type("ls /t | each k put $k 2", answering: "l", "n").contains("~ /t/29 1 → 2"))
  }

  @Test("Nothing is written if a key changes during the question, even beyond the first transaction")
  func conflict() async throws {
    let prompt = try await AnsweredPrompt(keys: (100..<400).map { "/j/\($0)" })
    prompt.person.meanwhile.withLock {
      $0 = { [etcd = prompt.etcd] in _ = try await etcd.put(PutRequest("/j/399", "2")) }
    }
    #expect(
      try await prompt.type("ls /j | each k del $k", answering: "y").contains("/j/399 was changed in the meantime"))
    #expect(try await prompt.contents.count == 300)
  }

  @Test("A transaction's condition is checked when it writes, and not before the question")
  func condition() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/t/a/plan", "/t/a/x"])
    prompt.person.meanwhile.withLock {
      $0 = { [etcd = prompt.etcd] in _ = try await etcd.put(PutRequest("/t/a/plan", "2")) }
    }
    try await prompt.type("ls /t | each t txn if value($t/plan) = 1 then del $t/x", answering: "y")
    #expect(try await prompt.contents == ["/t/a/plan=2", "/t/a/x=1"])
  }

  @Test("An error at a later item leaves the earlier ones unwritten")
  func failure() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/t/a/x", "/t/b/q"])
    let text = try await prompt.type("ls /t | each t put $t/q 2 --if-absent", answering: "y")
    #expect(text.contains("`each` stopped at /t/b/: nothing was written") && !text.contains("OK"), "\(text)")
    #expect(try await prompt.contents == ["/t/a/x=1", "/t/b/q=1"])
  }

  @Test("A file that only changes keys is previewed, and any other needs a yes before it runs")
  func files() async throws {
    let folder = TemporaryFolder()
    let prompt = try await AnsweredPrompt(keys: ["/t/a/x", "/t/b/x"])
    let keys = try folder.write("let v = get $t/x\nput $t/y $v\ndel $t/x\n", to: "keys")
    #expect(try await prompt.type("ls /t | each t source \(keys)", answering: "y").contains("create 2 keys, delete 2?"))
    #expect(try await prompt.contents == ["/t/a/y=1", "/t/b/y=1"])

    let program = try folder.write("put $t/z 1\n!touch \(folder.file("ran"))\n", to: "program")
    let declined = try await prompt.type("ls /t | each t source \(program)", answering: "n")
    #expect(declined.contains("etch cannot preview these changes; run `source` for 2 items?"))
    #expect(throws: (any Error).self) { try folder.read("ran") }
    try await prompt.type("ls /t | each t source \(program)", answering: "y")
    #expect(try await prompt.contents.count == 4)
    try await prompt.type("undo", answering: "y")
    #expect(try await prompt.contents == ["/t/a/y=1", "/t/b/y=1"])
  }

  @Test("A file that waits is not previewed", arguments: ["sleep 0", "assert version($k) > 0 --within 1s"])
  func waits(line: String) async throws {
    let folder = TemporaryFolder()
    let file = try folder.write("put $k 2\n\(line)\n", to: "file")
    #expect(try await AnsweredPrompt(keys: ["/a"]).type("keys / | each k source \(file)").contains("cannot preview"))
  }

  @Test("--yes and reads ask nothing, and other commands keep their own questions")
  func questions() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/j/1", "/j/2"])
    #expect(try await prompt.type("ls /j | each k get $k") == "/j/1\n1\n/j/2\n1\n")
    #expect(try await !prompt.type("ls /j | each k del $k -y").contains("?"))
    #expect(try await prompt.contents == [])
    try await prompt.type("role add a\nrole add b")
    let own = try await prompt.type("role delete a")
    #expect(own.contains("[y/N]"))
    #expect(try await prompt.type("role list | each r role delete $r").hasPrefix(own))
  }

  @Test(
    "A secret after each stays out of the history",
    arguments: [
      ("ls /t | each t put $t/password hunter2", true), ("ls /t | each user put $user/password hunter2", true),
      ("ls /t | each t txn put $t/password hunter2", true), ("find password | each k put $k hunter2", true),
      ("!cat users | each u put /password/$u hunter2", true), ("ls /t | each t put $t/quota 100", false),
      ("find password | each k del $k", false),
    ])
  func history(line: String, isSecret: Bool) async throws {
    #expect(try await AnsweredPrompt().captured.session.secretFinder.holdsSecret(line) == isSecret)
  }

  @Test(
    "Tab completes the command after each",
    arguments: [
      ("ls /app | each k pu", ["put"]), ("!cat f | each k get /app/p", ["/app/port"]),
      ("ls | sort | each item put $it", ["item"]), ("ls | each k del --prev", ["--prev-kv"]),
    ])
  func completion(line: String, expected: [String]) async {
    #expect(await Tab.insertions(line) == expected)
  }
}
