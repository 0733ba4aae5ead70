import EtcdAPI
import Foundation
import ShellLanguage
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellCore
@testable import ShellPrompt
@testable import ShellSyntax
@testable import ShellTestSupport

@Suite("First guesses at the prompt", .timeLimit(.minutes(2)))
struct PromptInterpreterTests {
  /// - Returns: the output, followed by the corrected line or the error.
  @discardableResult
  private func enter(_ line: String, at prompt: AnsweredPrompt) async throws -> String {
    let interpreter = PromptInterpreter(session: prompt.captured.session)
    let start = prompt.captured.sink.output.count
    var ending = ""
    do {
      try await interpreter.run(typed: line)
    } catch let correction as PromptInterpreter.Correction {
      ending = "corrected: \(correction.text) (\(correction.reason))"
    } catch let error as ShellError {
      ending = error.inOwnWords.text()
    }
    return prompt.captured.sink.output.dropFirst(start) + ending
  }

  @Test(
    "A list runs up to its first failure, and not at all if it has a mistake or needs approval",
    arguments: [
      ("put a 1 && put b 2", "a=1 b=2", "OK"), ("cd /d; put a 'x;'; cat a;", "/d/a=x;", "x;"),
      ("let v = echo 5 && put a $v", "a=5", "OK"), ("put a '&&' ; txn put b 1 ; put c 2", "a=&& b=1 c=2", "SUCCESS"),
      ("put a 1 && put b 2 > /dev/null && !true", "a=1 b=2", "OK"),
      ("put a 1; get none; put b 2", "a=1", "the rest of the line was not run"),
      ("put a closed; back soon", "", "in quotes"), ("put a make && make install", "", "unknown command"),
      ("put a 1; cat a none", "a=1", "key none not found"),
      ("put a 1 && delete b", "", "corrected: put a 1 && del b"),
      ("pwd && etcdctl --endpoints 127.0.0.1:1 put a 1", "", "other endpoints"),
      ("get a || delete b; put c 1", "", "corrected: get a || del b; put c 1"),
      ("put a 1; if true; then delete a; fi", "", "write `del a`"), ("put a 1; if true; then gt a; fi", "", "unknown"),
      ("exists a || put a 1", "", "unknown command"),
      ("if cat a; then true; else put a 1; fi", "", "for keys, write get"),
      ("if etcdctl get a; then true; else put a 1; fi", "", "never answers"),
      ("if etcdctl endpoint health; then put a 1; fi", "a=1", "OK"),
      ("set -e; [ a = b ] && put a 1; put b 2", "b=2", "OK"),
    ])
  func lists(line: String, contents: String, answer: String) async throws {
    let prompt = try await AnsweredPrompt()
    let shown = try await enter(line, at: prompt)
    #expect(shown.contains(answer))
    #expect(try await prompt.contents.joined(separator: " ") == contents)
  }

  @Test(arguments: [
    "ls && login joe:x", "ls; put /db/password x", "cd /secrets && put db x", "echo x > /db/password",
    "pwd; useradd joe:x", "echo -n x | etcdctl put /db/password", "!echo x | etcdctl put /db/password",
    "if get a; then put /db/password x; fi", "if true\nthen\n  login joe:x\nfi", "get a || user add joe:x",
    "p=x; put /db/password $p", "# put /db/password x", "put /a 1 # password=x",
    "for p in x y; do put /db/password $p; done", "for password in x; do echo; done",
    "for u in joe:x; do user add $u; done", "cd /db;put password x", "ls&&user add joe:x",
    "for k in $(find password); do put $k x; done", #"get /db | jq '.password = "x"'"#,
    "if get a | grep -q b; then put /db/password x; fi", "while [ $password != x ]; do sleep 1; done",
  ])
  func secretsStayOutOfTheHistory(line: String) {
    let translator = Translator(table: .standard)
    #expect(Entry(line, translator, directory: []).holdsSecret)
    for plain in [
      "get /db | jq .password", "for k in $(find password); do get $k; done", "cd /app && put db x # for now",
      "for k in a b; do\n  get /$k/password || put /$k/port 1\ndone",
    ] {
      #expect(!Entry(plain, translator, directory: []).holdsSecret)
    }
  }

  @Test("Reads and cd add a missing slash, unless the name exists or is quoted")
  func missingSlash() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/app/x", "/both/x", "both/y", "/name", "/registry/pods/a/b"])
    let cases: KeyValuePairs = [
      "get app/x": "/app/x\n1\n", "get /app": "/app/x\n1\n", "get app": "/app/x\n1\n", "ls app": "/app/x\n",
      "grep 1 app": "/app/x:1\n", "tree app": "/app/\n  x\n", "ls both": "both/y\n",
      "get --prefix ap": "/app/x\n1\n", "ls app/*": "/app/x\n", "grep 1 /app /both": "/app/x:1\n/both/x:1\n",
      "find app -name x": "/app/x\n", "ls app | grep -q /app/x": "",
      "get /nmae": "key /nmae not found; did you mean /name?",
      "get jobs": "key jobs not found", "cd app; pwd; cd": "/app/\n",
      "cd both; pwd; cd": "both/\n", "cd 'app'; pwd; cd": "app/\n", "cd /; find x; cd": "/app/x\n/both/x\n",
    ]
    for (line, expected) in cases { #expect(try await enter(line, at: prompt) == expected, "\(line)") }
    #expect(try await enter("log /app", at: prompt).contains("/app/x@2 PUT"))
    #expect(try await enter("let v = get app/x", at: prompt).contains("not found"))
  }

  @Test(
    "A line that cannot run as typed says why, and changes nothing",
    arguments: [
      ("put k hello world", "needs quotes"), ("put k = 5", "instead of `put KEY = VALUE`"),
      ("rm -f k", "does not take -f"),
      ("delete k", "`del KEY` instead of `delete KEY`"), ("cp k{,.bak}", "braces"), ("redo", "revert KEY"),
      ("wal dump data", "--replay DATA-DIR"), ("drain m1", "move-leader"),
      ("undo --list", "undo --dry-run"), ("find /tmp -name 'lock*' -delete", "rm /tmp/**/lock*"),
      ("keys | xargs -n 1 del", "| each NAME del"), ("cat k|jq .a", "add spaces around the |"),
      ("get k| jq .a", "add spaces around the |"),
      ("health --watch", "every 2s"), ("sed -i s/1/2/ k", "help each"),
      ("ls | each sed s/1/2/", "| each k get $k | sed … | put $k"),
      ("put b 2 && get k > out && del k", "on its own line"), ("get k | cat;ls", "write `env ls`"),
    ])
  func explanations(line: String, answer: String) async throws {
    let prompt = try await AnsweredPrompt(keys: ["k"])
    #expect(try await enter(line, at: prompt).contains(answer))
    #expect(try await prompt.contents == ["k=1"])
  }

  @Test(
    "A directory's own key is named if jq can't read its value",
    arguments: [("init_dir", "jq", true), ("{}", "jq", false), ("", "jq", false), ("init_dir", "cat", false)])
  func placeholderBeforeJSONTool(value: String, program: String, isNamed: Bool) async throws {
    let folder = TemporaryFolder()
    try FileManager.default.createSymbolicLink(atPath: folder.path + "/jq", withDestinationPath: "/bin/cat")
    let prompt = try await AnsweredPrompt(keys: ["/routes/1"])
    _ = try await prompt.etcd.put(PutRequest("/routes/", value))
    try await prompt.type("PATH='\(folder.path)':$PATH")
    let answer = try await prompt.type("get /routes/ --prefix | \(program) > /dev/null")
    #expect(answer.contains("/routes/ is not JSON") == isNamed && !answer.contains("Error"), "\(answer)")
    #expect(answer.contains("DIR/*") == isNamed)
    #expect(try await !prompt.type("get /rou --prefix | \(program) > /dev/null").contains("DIR/*"))
  }

  @Test(arguments: [("ls -t", "bca"), ("ls -ltr", "acb"), ("ll -S", "cab"), ("ls -Sr", "bac")])
  func sortedListings(command: String, names: String) async throws {
    let prompt = try await AnsweredPrompt()
    try await prompt.type("put /d/a 22\nput /d/c 333\nput /d/b 1")
    #expect(try await enter("\(command) /d", at: prompt).matches(of: /\/d\/(.)/).map(\.1).joined() == names)
  }

  @Test func killStopsTheWatchOfADirectory() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/d/a"])
    #expect(try await prompt.type("watch /d/ &") == "[1] watching the prefix /d/ from revision 3\n")
    try await enter("kill %1", at: prompt)
    #expect(prompt.captured.session.jobs.all.isEmpty)
  }

  @Test(arguments: ["/d", "/d/a"])
  func forcedRemovalAsksOnce(name: String) async throws {
    let prompt = try await AnsweredPrompt(keys: ["/d/a"])
    prompt.person.answers.withLock { $0 = ["y"] }
    try await enter("rm -rf \(name)", at: prompt)
    #expect(prompt.person.questions.withLock { $0.count } == 1)
    #expect(try await prompt.contents.isEmpty)
  }

  @Test(arguments: [
    (#"{"port":8080,"log":"info","db":{"host":"pg.example.com","pool":10}}"#, false), ("db:5432", false),
    (#"{"password":"x"}"#, true), ("postgres://joe:x@db", true),
  ])
  func undoMasksOnlySecrets(value: String, isMasked: Bool) async throws {
    let prompt = try await AnsweredPrompt()
    _ = try await prompt.etcd.put(PutRequest("k", value))
    try await prompt.type("put k {}\nget k")
    #expect(try await prompt.type("undo").contains("***") == isMasked)
  }

  @Test func scriptsStayExact() async throws {
    let script = "put /app/x 1\nassert --fails get app/x\ncd app\npwd\necho a '&&' pwd\n"
    let output = try await Program.run(Program.etch, [], input: Array(script.utf8))
    #expect(output.text == "OK\napp/\na && pwd\n")
  }

  @Test func historyOfAMissingKeyEndsInAnEmbeddedCluster() async throws {
    let output = try await Program.run(Program.etch, ["--nodes", "1"], input: Array("put a 1\nlog b\n".utf8))
    #expect(output.errorText.contains("Key not found"))
  }

  @Test func aliasTakesTheShellsForm() async throws {
    let prompt = try await AnsweredPrompt()
    try await enter(#"alias p='put "a b"'"#, at: prompt)
    try await enter("p 1", at: prompt)
    #expect(try await prompt.contents == ["a b=1"])
    #expect(try await enter("alias n='ls | wc'", at: prompt).contains("single command"))
    #expect(try await enter("alias ls='ls -l'", at: prompt).contains("already a command"))
    #expect(try await enter("alias", at: prompt) == "alias p put 'a b'\n")
  }

  @Test(
    "With -y, the undo limit is announced once, before the write",
    arguments: ["del --prefix /a/ -y", "rm -r /a -y", "rm /a/* -y", "mv -r /a /b -y"])
  func undoLimit(line: String) async throws {
    let prompt = try await AnsweredPrompt(keys: ["/a/1", "/a/2"])
    let journal = Journal(valueLimit: 1)
    prompt.captured.session.withWriteLog { $0.journal = journal }
    #expect(try await prompt.type(line).ranges(of: journal.limitWarning).count == 1)
    #expect(prompt.captured.session.withWriteLog { $0.isLimitAnnounced })
  }
}
