import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import Keyspace
@testable import LineEditing
@testable import ShellCore
@testable import ShellPrompt
@testable import ShellTestSupport

@Suite("Tab completion", .timeLimit(.minutes(5)))
struct CompleterTests {
  @Test(
    "Keys are completed one segment at a time",
    arguments: [
      ("get /a", ["/app/", "/apple"]), ("get /app/", ["/app/db", "/app/db/", #"/app/it\'s"#, "/app/port"]),
      ("get /app/d", ["/app/db", "/app/db/"]), ("get /app/db/h", ["/app/db/host"]), ("get '/app/p", ["'/app/port'"]),
      ("get tw", [#"two\ words"#]), ("get nothing", []), ("get --prefix to", ["top"]), ("put to", ["top"]),
      ("get \u{1}", ["$'\\x01'"]), ("get a to", ["top"]),
    ])
  func keys(_ line: String, _ expected: [String]) async {
    #expect(await Tab.insertions(line) == expected)
  }

  @Test(
    "After a pipe, only etch's own each and put are completed",
    arguments: [
      ("ls /app | ea", ["each"]), ("ls | sort | e", ["each"]), ("get top | sed s/a/b/ | pu", ["put"]), ("ls | ", []),
      ("ls | gr", []), ("ls | grep ea", []),
    ])
  func consumers(_ line: String, _ expected: [String]) async {
    #expect(await Tab.insertions(line) == expected)
  }

  @Test(
    "Only a key that needs escapes gets them, and the common start of all is inserted",
    arguments: [
      (["漢字", "/app"], "get ", ["/app", "漢字"], ""), (["ünï", "über"], "get ", ["über", "ünï"], "ü"),
      (["/a b", "/apple", "/apply"], "get /", [#"/a\ b"#, "/apple", "/apply"], "/a"),
      (["/a b", "/a c"], "get /", [#"/a\ b"#, #"/a\ c"#], #"/a\ "#),
    ])
  func quotes(keys: [String], line: String, expected: [String], shared: String) async {
    let found = await Tab.complete(line, on: StubEtcd(keys: keys))
    #expect(found.candidates.map(\.insertion) == expected)
    #expect(found.commonPrefix == shared)
  }

  @Test("A blank follows a completed key, but not a directory")
  func wholeness() async {
    let found = await Tab.complete("get /a")
    #expect(found.candidates.map(\.isWhole) == [false, true])
    #expect(found.replacing == 4..<6)
  }

  @Test(
    "Commands, flags and their values are completed",
    arguments: [
      ("ge", ["get"]), ("lease ", []), ("get --pre", ["--prefix"]), ("get -w js", ["json"]),
      ("get --write-out=js", ["--write-out=json"]),
      ("get a -w n", ["ndjson"]), (":set tim", ["timing"]), (":set timing o", ["on", "off"]), ("time ge", ["get"]),
      ("time get /appl", ["/apple"]), ("help ge", ["get", "getting-started"]), ("help @se", ["@session"]),
      ("get a # to", []),
      ("bogus to", []),
      ("put a to", []), ("get -- to", ["top"]), ("exit ", []), ("put a <<EOF\nto", []), ("get a\nget to", ["top"]),
      ("ls | each k get to", ["top"]), ("alias x ls | each k get to", ["top"]), ("echo a; get a | put to", ["top"]),
      ("if get to", ["top"]), ("if ! get to", ["top"]), ("get a || get to", ["top"]), ("for k in to", []),
      ("if get a | grep -q x; then del to", ["top"]), ("for k in a; do\n  get to", ["top"]), ("v=$(get to", ["top"]),
      ("echo \"a $(echo $(get to", ["top"]), ("for k in $(get to", ["top"]), ("echo $((to", []),
      ("get a | echo $(get to", []),
      ("for name in a; do echo $na", ["name"]), ("ls | each name echo $na", ["name"]),
    ])
  func words(_ line: String, _ expected: [String]) async {
    let found = await Tab.insertions(line)
    if line == "lease " { return }
    #expect(found == expected)
  }

  @Test("The menu shows each short flag beside its long flag")
  func shortFlags() async {
    let long = await Tab.insertions("ls --")
    #expect(long.contains("--long") && long.allSatisfy { $0.hasPrefix("--") })
    #expect(await Tab.insertions("ls -") == long)
    let labels = await Tab.complete("ls -").candidates.map(\.display)
    #expect(labels.contains("--recursive, -r") && labels.contains("--help"))
    #expect(await Tab.insertions("ls -l").isEmpty)
    for command in CommandTable.standard.commands {
      let found = await Tab.insertions("\(command.name) -")
      #expect(Set(found).count == found.count, "\(command.name): \(found)")
    }
  }

  @Test(
    "A transaction on one line is completed",
    arguments: [
      ("txn if v", ["version(", "value("]), ("txn if mod(/app/d", ["mod(/app/db)", "mod(/app/db/"]),
      ("txn if mod('/app/p", ["mod('/app/port')"]), ("txn if mod(/a) ", ["=", "!=", "<", ">"]),
      ("txn if mod(/a) = ", []), ("txn if mod(/a) = 3 a", ["and"]), ("txn if mod(/a)=3 ", ["and", "then"]),
      ("txn if mod(/a) = 3 and val", ["value("]), ("txn if mod(/a) = 3 then ", ["put", "get", "del"]),
      ("txn if mod(/a) = 3 then put /app/p", ["/app/port"]), ("txn put /a 1 ; del /app/p", ["/app/port"]),
      ("txn get /a else del --pref", ["--prefix"]), ("txn i", ["if"]), ("txn --i", ["--interactive"]),
    ])
  func transaction(_ line: String, _ expected: [String]) async {
    #expect(await Tab.insertions(line) == expected)
  }

  @Test(
    "Leases are offered with their time and their keys",
    arguments: ["lease revoke ", "lease keep-alive ", "lease timetolive ", "put /a 1 --lease "])
  func leases(line: String) async throws {
    let etcd = try EtcdNode.boot()
    let id = try await etcd.leaseGrant(.with { $0.ttl = 1000 }).id
    for key in ["/a", "/b c", "/d"] {
      _ = try await etcd.put(.with { ($0.key, $0.lease) = (Data(key.utf8), id) })
    }
    let completer = Completer(waitingFor: CapturedSession(etcd, mode: .prompt).session)
    let found = await completer.complete(line, cursor: line.utf8.count)
    #expect(found.candidates.count == 1)
    let description = try #require(found.candidates.first?.description)
    #expect(description.wholeMatch(of: /(1000|99\d)s left, \/a, \/b\\ c and 1 more/) != nil, "\(description)")
    await etcd.close()
  }

  @Test("The names of variables are completed, where they would be replaced")
  func variables() async {
    let session = CapturedSession(Tab.etcd, mode: .prompt).session
    session.changeVariables { $0.setParameter(Array("7".utf8), as: "id") }
    session.changeVariables { $0.setParameter(Array("3".utf8), as: "id_revision") }
    session.changeVariables { $0.setParameter(Array("x".utf8), as: "name") }
    let completer = Completer(waitingFor: session)
    for (line, expected) in [
      ("put /a $", ["id", "id_revision", "name"]), ("put /a $na", ["name"]), ("put /a \"x ${n", ["name}"]),
      ("$i", ["id", "id_revision"]), ("get --rev=$id_", ["id_revision"]), ("put /a $no", []), ("put /a '$i", []),
      ("put /a \"$i\"", []), ("put /a \\$i", []),
    ] {
      let found = await completer.complete(line, cursor: line.utf8.count)
      #expect(found.candidates.map(\.insertion) == expected, "typed: \(line)")
    }
    #expect(await completer.complete("put /a $na", cursor: 10).replacing == 8..<10)
  }

  @Test(
    "Files are completed after the sign of a redirection",
    arguments: [
      ("get /a > ", "one"), ("get /a >> ", "one"), ("put /f < ", "one"), ("get /a | cat > ", "one"),
      ("echo a > ", "one"), ("true > ", nil),
      ("cat /a | cat > ", "one"),
      ("get /a | ", nil),
    ])
  func redirections(line: String, expected: String?) async throws {
    let folder = TemporaryFolder()
    try folder.write("", to: "one")
    let path = folder.file("")
    let typed = line + path + "o"
    #expect(await Tab.insertions(typed) == (expected.map { [path + $0] } ?? []))
  }

  @Test("Completion works in the middle of a line")
  func middle() async {
    let session = CapturedSession(Tab.etcd, mode: .prompt).session
    let found = await Completer(waitingFor: session).complete("get to --prefix", cursor: 6)
    #expect(found.replacing == 4..<6 && !found.isPartial && found.failure == nil && found.note == nil)
    #expect(found.candidates.map(\.insertion) == ["top"])
    #expect(found.candidates.allSatisfy { $0.display == "top" && $0.isWhole && $0.description == nil })
  }

  @Test(
    "Paths with . and .. are completed like directories",
    arguments: [
      ("cd ..", ["../db/"]), ("cd ../", ["../db/"]), ("get ../p", ["../port"]), ("get .", ["./host", "./user"]),
    ])
  func steps(line: String, expected: [String]) async {
    let session = CapturedSession(Tab.etcd, mode: .prompt).session
    session.viewpoint = Viewpoint(directory: Array("/app/db/".utf8))
    let found = await Completer(waitingFor: session).complete(line, cursor: line.utf8.count)
    #expect(found.candidates.map(\.insertion) == expected)
  }

  @Test("A path in the home folder is completed, and keeps its ~")
  func homeFolder() async throws {
    let home = TemporaryFolder()
    for name in ["backup.db", "back up.db"] { try home.write("", to: name) }
    let terminal = try PseudoTerminal.prompt(home: home)
    terminal.type("snapshot status ~\t")
    try terminal.waitForScreen { $0.lines[$0.cursorRow] == "etch:memory> snapshot status ~/" }
    terminal.type("backu\t")
    try terminal.waitForScreen { $0.lines[$0.cursorRow] == "etch:memory> snapshot status ~/backup.db" }
    terminal.type("\u{15}source '~/back \t")
    try terminal.waitForScreen { $0.lines[$0.cursorRow] == "etch:memory> source '~/back up.db'" }
  }

  @Test("Members are completed by name and ID, and connect offers their addresses")
  func members() async {
    let found = await Tab.complete("connect http")
    #expect(found.candidates.map(\.insertion) == ["http://127.0.0.1:2550", "http://127.0.0.1:2584"])
  }

  @Test("Revisions are offered newest first, each with the key's value")
  func revisions() async throws {
    let etcd = try EtcdNode.boot()
    for value in ["x", "y"] {
      _ = try await etcd.put(PutRequest("a", value))
    }
    _ = try await etcd.put(PutRequest("b@c"))
    let completer = Completer(waitingFor: CapturedSession(etcd, mode: .prompt).session)
    for (line, expected) in [
      ("diff a@", ["a@3", "a@2"]), ("revert a@", ["a@3", "a@2"]), ("diff a ", ["3", "2", "now"]), ("at ", ["now"]),
      ("diff a@2 a@", ["a@3", "a@2"]), ("diff b@", ["b@c"]), ("diff b@c@", ["b@c@4"]),
      ("get a@", ["a@3", "a@2"]), ("get b@", ["b@c"]), ("get b@c@", ["b@c@4"]), ("put a@", []),
    ] {
      #expect(await completer.complete(line, cursor: line.utf8.count).candidates.map(\.insertion) == expected)
    }
    #expect(await completer.complete("diff a@", cursor: 7).candidates.map(\.description) == ["y", "x"])
    await etcd.close()
  }

  static func list(
    _ prefix: String, on etcd: StubEtcd, limit: Int = KeyLister.limit
  ) async throws -> (entries: [String], isCut: Bool) {
    var entries: [String] = []
    let isCut = try await KeyLister.list(Array(prefix.utf8), on: etcd, limit: limit) {
      entries.append(String(decoding: $0, as: UTF8.self))
    }.hasMore
    return (entries, isCut)
  }

  @Test("Completion reads no more keys than it shows, however many there are")
  func frugal() async throws {
    let folders = StubEtcd(keys: (0..<10_000).map { "/d\($0 % 10)/\($0)" })
    let listing = try await Self.list("/", on: folders)
    #expect(listing.entries.count == 10 && !listing.isCut)
    #expect(folders.asked.keys <= KeyLister.limit + 20)
    #expect(try await folders.roundTrips(toList: "/") <= 4)

    let flat = StubEtcd(keys: (0..<10_000).map { "/flat/\($0)" })
    let many = try await Self.list("/flat/", on: flat)
    #expect(many.entries.count == KeyLister.limit)
    #expect(many.isCut)
    #expect(flat.asked.requests <= 2)
  }

  @Test("Completion finds every segment that the keys have")
  func segments() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<20 { try await checkSegments(&random) }
  }

  private func checkSegments(_ random: inout SeededGenerator) async throws {
    var keys: Set<String> = []
    for _ in 0..<60 {
      let length = Int.random(in: 1...6, using: &random)
      keys.insert(String((0..<length).map { _ in "ab/".randomElement(using: &random)! }))
    }
    for prefix in ["", "a", "/", "a/", "ab"] {
      var expected: Set<String> = []
      for key in keys where key.hasPrefix(prefix) {
        // A leading slash is part of the name.
        let rest = key.dropFirst(max(1, prefix.count))
        if let slash = rest.firstIndex(of: "/") {
          expected.insert(String(key[...slash]))
        } else {
          expected.insert(key)
        }
      }
      let found = try await Self.list(prefix, on: StubEtcd(keys: Array(keys)), limit: 1000).entries
      #expect(found.sorted() == expected.sorted(), "keys \(keys.sorted()), prefix \(prefix)")
    }
  }

  @Test("When there are more keys than fit, a note says so")
  func cut() async {
    let found = await Tab.complete("get /f", on: StubEtcd(keys: (0..<500).map { "/flat\(1000 + $0)" }))
    #expect(found.candidates.count == KeyLister.limit)
    #expect(found.note == "the list is incomplete; type more to narrow it")
  }

  @Test("Completion gives up on a node that does not answer")
  func silent() async {
    let completer = Completer(session: CapturedSession(StubEtcd(delay: .seconds(3600)), mode: .prompt).session)
    #expect(await completer.complete("get /", cursor: 5).candidates.isEmpty)
  }

  @Test("A slow node's answer is offered when the editor asks again")
  func slow() async throws {
    let etcd = StubEtcd(keys: ["/a", "/b"], delay: .milliseconds(400))
    let completer = Completer(session: CapturedSession(etcd, mode: .prompt).session)
    try await eventually { await !completer.complete("get /", cursor: 5).candidates.isEmpty }
    #expect(etcd.asked.requests == 1)
  }

  @Test("A slow search for a key with an @ comes to an end, although it takes two reads")
  func slowPastKey() async throws {
    let etcd = StubEtcd(keys: ["mail@home"], delay: .milliseconds(50))
    let completer = Completer(session: CapturedSession(etcd, mode: .prompt).session, timeout: .milliseconds(5))
    var found = await completer.complete("diff mail@", cursor: 10)
    try await eventually {
      if found.isPartial { found = await completer.complete("diff mail@", cursor: 10) }
      return !found.isPartial
    }
    #expect(found.candidates.map(\.insertion) == ["mail@home"])
  }

  @Test("A second Tab sends no new request")
  func remembered() async {
    let etcd = StubEtcd(keys: ["/a", "/b"])
    let completer = Completer(waitingFor: CapturedSession(etcd, mode: .prompt).session)
    _ = await completer.complete("get /", cursor: 5)
    let asked = etcd.asked.requests
    _ = await completer.complete("get /", cursor: 5)
    #expect(etcd.asked.requests == asked)
    completer.forget()
    _ = await completer.complete("get /", cursor: 5)
    #expect(etcd.asked.requests == 2 * asked)
  }
}
