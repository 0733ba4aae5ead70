import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import Browse
@testable import EtcdShell
@testable import KeyCommands
@testable import Keyspace
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("browse", .timeLimit(.minutes(2)))
struct BrowserTests {
  private func node(_ pairs: [(String, String)]) async throws -> (EtcdNode, Session) {
    let etcd = try EtcdNode.boot()
    for (key, value) in pairs { _ = try await etcd.put(PutRequest(key, value)) }
    return (etcd, CapturedSession(etcd).session)
  }

  private static let app = [
    ("/app/db/host", "10.0.0.7"), ("/app/db/port", "5432"), ("/app/port", "8080"),
    (
      "/app/web.json", #"{"host":"0.0.0.0","ports":[80,443],"name":"the main web server of the application","on":true}"#
    ),
    ("/other/x", "1"),
  ]

  @Test("A directory is shown with counts, sizes and the selected value")
  func screen() async throws {
    let (_, session) = try await node(Self.app)
    let screen = try await BrowsedScreen("/app", of: session, rows: 12)
    #expect(
      screen.text == """
        test  /app/                                                     3 entries  rev 6
        > db/                       2    12 B │ /app/db/
          port                            4 B │ 2 keys, 12 B
          web.json                       93 B │
                                              │ host  10.0.0.7
                                              │ port  5432
                                              │
                                              │
                                              │
                                              │

        / filter  s sort  h history  e edit  d delete  c copy  x hex  ? help  q quit
        """)
    await screen.type("jj")
    #expect(
      screen.text == """
        test  /app/                                                     3 entries  rev 6
          db/                       2    12 B │ /app/web.json
          port                            4 B │ 93 B  revision 5  version 1
        > web.json                       93 B │
                                              │ {
                                              │   "host": "0.0.0.0",
                                              │   "ports": [
                                              │     80,
                                              │     443
                                              │   ],

        / filter  s sort  h history  e edit  d delete  c copy  x hex  ? help  q quit
        """)
    let wide = try await BrowsedScreen("/app", of: session, columns: 160, rows: 50)
    await wide.type("G")
    #expect(
      wide.lines.prefix(14).joined(separator: "\n") == """
        test  /app/                                                                                                                                     3 entries  rev 6
          db/                                                 2    12 B │ /app/web.json
          port                                                      4 B │ 93 B  revision 5  version 1
        > web.json                                                 93 B │
                                                                        │ {
                                                                        │   "host": "0.0.0.0",
                                                                        │   "ports": [
                                                                        │     80,
                                                                        │     443
                                                                        │   ],
                                                                        │   "name": "the main web server of the application",
                                                                        │   "on": true
                                                                        │ }
                                                                        │
        """)
    #expect(wide.lines.count == 50)
  }

  @Test("Every line fills the width, whatever keys and values contain", arguments: [(40, 8), (80, 24), (160, 50)])
  func width(columns: Int, rows: Int) async throws {
    let (_, session) = try await node(
      [
        ("/漢字/ünï", "漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字漢字"),
        ("/\u{1b}[2J", "\u{1b}[2J\t\u{0}"),
        ("/" + String(repeating: "long", count: 60), String(repeating: "x\ty", count: 60)),
        ("/👩‍👩‍👧", "👩‍👩‍👧"), ("", ""),
      ].filter { !$0.0.isEmpty })
    let screen = try await BrowsedScreen("/", of: session, columns: columns, rows: rows)
    for key in ["", "j", "j", "x", "j", "h", "q", "\r", "q", "l", "q", "?", "q", "/", "a"] {
      await screen.type(key)
      #expect(screen.browser.lines.count == rows)
      #expect(screen.browser.lines.allSatisfy { $0.columnCount == columns && !$0.text.contains("\u{1b}") }, "\(key)")
    }
  }

  @Test("A terminal that is too small gets a line that says so")
  func small() async throws {
    let (_, session) = try await node([])
    let screen = try await BrowsedScreen("", of: session, columns: 39, rows: 8)
    #expect(screen.text == "too small: needs 40x8; q quits")
  }

  @Test("Changes by others stand out for a moment, and counts follow them")
  func live() async throws {
    let (etcd, session) = try await node(Self.app)
    let screen = try await BrowsedScreen("/app", of: session)
    _ = try await etcd.put(PutRequest("/app/port", "9090"))
    _ = try await etcd.put(PutRequest("/app/db/user", "me"))
    _ = try await etcd.put(PutRequest("/app/new", "1"))
    _ = try await etcd.deleteRange(.with { $0.key = "/app/web.json".data })
    await screen.wait { $0.text.contains(" -web.json") }
    await screen.send(.time(.seconds(1)))
    #expect(screen.lines.contains { $0.hasPrefix(">~db/") && $0.contains(" 3 ") })
    #expect(screen.text.contains("\n ~port") && screen.text.contains("\n +new"))
    await screen.send(.time(.seconds(9)))
    #expect(screen.text.contains("\n  port") && screen.text.contains("\n  new"))
    #expect(!screen.text.contains("web.json"))
  }

  @Test("A filter finds text in the names, and going up selects the directory that was left")
  func filter() async throws {
    let (_, session) = try await node(Self.app)
    let screen = try await BrowsedScreen("/app", of: session)
    await screen.type("/OR")
    #expect(screen.browser.rows.map { String(decoding: $0, as: UTF8.self) } == ["/app/port"])
    await screen.type("\r\u{1b}\r")
    #expect(screen.browser.level.prefix == "/app/db/".data)
    await screen.type("/\u{15}q\u{1b}\u{7f}")
    #expect(screen.browser.level.prefix == "/app/".data)
    #expect(screen.browser.selection == "/app/db/".data)
    await screen.type("/db/po\r")
    #expect(screen.browser.selectedKey?.value == "5432".data)
  }

  @Test("A key that is no directory is selected in its own one")
  func key() async throws {
    let (_, session) = try await node(Self.app)
    let screen = try await BrowsedScreen("/app/port", of: session)
    #expect(screen.browser.level.prefix == "/app/".data)
    #expect(screen.browser.selectedKey?.value == "8080".data)
    let missing = try await BrowsedScreen("/app/none", of: session)
    #expect(missing.browser.rows.count == 3)
  }

  @Test("Earlier values are shown with their differences, back to the compaction")
  func past() async throws {
    let (etcd, session) = try await node([("/a", "one\ntwo"), ("/a", "one\n2"), ("/a", "one\n2\nthree")])
    let screen = try await BrowsedScreen("", of: session)
    await screen.type("h")
    #expect(screen.lines.contains { $0.hasPrefix("> rev 4  version 3") })
    #expect(screen.lines.contains { $0.hasSuffix("│ +three") })
    await screen.type("j")
    #expect(screen.lines.contains { $0.hasSuffix("│ -two") } && screen.lines.contains { $0.hasSuffix("│ +2") })
    #expect(screen.text.contains("key created; try `log` for more"))
    _ = try await etcd.compact(.with { $0.revision = 4 })
    await screen.type("qh")
    #expect(screen.text.contains("older revisions were compacted"))
    #expect(screen.lines.contains { $0.hasSuffix("│ +three") })
  }

  @Test("The history of a structured value begins with the fields that changed")
  func pastSummary() async throws {
    func value(_ image: String) -> String { #"{"a":1,"b":2,"c":3,"d":4,"image":"\#(image)"}"# }
    let (_, session) = try await node([("/a", value("v1")), ("/a", value("v2"))])
    let screen = try await BrowsedScreen("", of: session)
    await screen.type("h")
    #expect(screen.lines.first { $0.contains("image") }?.hasSuffix("│ image v1 → v2") == true, "\(screen.text)")
  }

  @Test("Deleting asks first, and copying asks for the new name")
  func writes() async throws {
    let (etcd, session) = try await node(Self.app)
    let screen = try await BrowsedScreen("/app", of: session)
    await screen.type("d")
    #expect(screen.lines[20...22] == ["- /app/db/host", "- /app/db/port", "delete 2 keys? [y/N]"])
    await screen.type("n")
    #expect(try await etcd.range(.with { $0.key = "/app/db/host".data }).count == 1)
    await screen.type("dy")
    #expect(screen.text.contains("deleted /app/db/"))
    #expect(try await etcd.range(.with { $0.key = "/app/db/host".data }).count == 0)
    await screen.type("jc2\ry")
    #expect(try await etcd.range(.with { $0.key = "/app/port2".data }).kvs.first?.value == "8080".data)
  }

  @Test("A copy asks before it replaces keys, and a directory's new name ends with a slash")
  func copies() async throws {
    let (etcd, session) = try await node(Self.app)
    func value(_ key: String) async throws -> Data? {
      try await etcd.range(.with { $0.key = key.data }).kvs.first?.value
    }
    let screen = try await BrowsedScreen("/app", of: session)
    await screen.type("jc\u{15}/other/x\r")
    #expect(screen.lines[21...22] == ["~ /other/x", "overwrite 1 key? [y/N]"])
    await screen.type("n")
    #expect(try await value("/other/x") == "1".data)
    await screen.type("c\u{15}/other/x\ry")
    #expect(try await value("/other/x") == "8080".data)
    await screen.type("gc\u{15}/other/db\ry")
    #expect(screen.text.contains("copied to /other/db/"))
    #expect(try await value("/other/db/port") == "5432".data)
    await screen.type("c\u{15}/other/db\r")
    #expect(screen.text.contains("overwrite 2 keys? [y/N]"))
    // Another client writes while the question is open.
    _ = try await etcd.put(PutRequest("/other/db/port", "theirs"))
    await screen.type("y")
    #expect(screen.text.contains("changed some keys, such as /other/db/port"))
    #expect(try await value("/other/db/port") == "theirs".data)
  }

  @Test("A key that was typed before the question is no answer, and a yes covers only what was shown")
  func consent() async throws {
    let (etcd, session) = try await node(Self.app)
    let screen = try await BrowsedScreen("/app", of: session)
    await screen.burst("dy")
    #expect(!screen.isAsking && screen.text.contains("nothing was written"))
    await screen.type("d")
    _ = try await etcd.put(PutRequest("/app/db/user", "theirs"))
    await screen.type("y")
    #expect(screen.text.contains("/app/db/user was changed in the meantime"))
    await screen.type("jd")
    _ = try await etcd.put(PutRequest("/app/port", "theirs"))
    await screen.type("y")
    #expect(try await etcd.range(RangeRequest(KeyRange(prefix: "/app/".data))).count == 5)
  }

  @Test("While the editor has the terminal, no key starts another one or ends the view")
  func editorOnce() async throws {
    let (_, session) = try await node(Self.app)
    var browser = try await BrowsedScreen("/app/port", of: session).browser
    let requests = "eeq\u{3}e".unicodeScalars.flatMap { browser.handle(.key(.scalar($0))) }
    #expect(requests == [.run(.edit("/app/port".data))] && !browser.isFinished)
  }

  @Test("An earlier value is restored after a question that shows the change")
  func restores() async throws {
    let (etcd, session) = try await node([("/a", "good"), ("/a", "bad")])
    let screen = try await BrowsedScreen("", of: session)
    await screen.type("hjr")
    #expect(screen.lines.contains("~ /a bad → good"))
    await screen.type("y")
    #expect(try await etcd.pair("/a".data).0?.value == "good".data)
  }

  @Test("s sorts by what was measured, not by the estimate from the first keys")
  func sorts() async throws {
    let many = (10..<30).map { ("/many/\($0)", "x") }
    let large = (10..<20).map { ("/tail/\($0)", $0 == 19 ? String(repeating: "x", count: 5000) : "") }
    let (_, session) = try await node(many + large + [("/alone", String(repeating: "x", count: 100))])
    let screen = try await BrowsedScreen("/", of: session)
    var names: [String] { screen.browser.rows.map { String(decoding: $0, as: UTF8.self) } }
    await screen.type("s")
    #expect(names == ["/tail/", "/alone", "/many/"] && screen.lines[0].contains("3 entries by size"))
    #expect(screen.lines[1].contains(" 5.0 kB"))
    await screen.type("s")
    #expect(names == ["/many/", "/tail/", "/alone"])
    await screen.type("s")
    #expect(names == ["/alone", "/many/", "/tail/"])
  }

  @Test("A read-only session and an earlier revision refuse to write")
  func readOnly() async throws {
    let (etcd, session) = try await node(Self.app)
    session.viewpoint.revision = 3
    let past = try await BrowsedScreen("/app", of: session)
    #expect(past.lines[0].hasSuffix("1 entry  rev 3"))
    await past.type("d")
    #expect(past.text.contains("del cannot write while viewing past revision 3"))
    session.viewpoint.revision = 0
    session.change { $0.isReadOnly = true }
    let screen = try await BrowsedScreen("/app", of: session)
    #expect(screen.lines[0].hasPrefix("test (read-only)  /app/"))
    await screen.type("d")
    #expect(screen.text.contains("del can modify the cluster, but this session is read-only"))
    await screen.type("j")
    #expect(!screen.text.contains("del may write"))
    #expect(try await etcd.range(.with { $0.key = "/app/db/host".data }).count == 1)
  }

  @Test("Leases are shown with their remaining time, which runs down")
  func leases() async throws {
    let (etcd, session) = try await node([])
    _ = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (0x1234, 600) })
    _ = try await etcd.put(.with { ($0.key, $0.value, $0.lease) = ("/app/lock".data, "me".data, 0x1234) })
    let screen = try await BrowsedScreen("/app", of: session)
    #expect(screen.lines.contains { $0.contains(/lease 0000000000001234, \d+ s left/) })
    await screen.type("l")
    #expect(screen.lines.contains { $0.contains(/^> 0000000000001234 +\d+ s of 600 *│ 1 key attached/) })
    await screen.type("\r")
    #expect(screen.browser.selection == "/app/lock".data)
  }

  @Test("The filter and G read on to the last of many entries")
  func readsOn() async throws {
    let etcd = StubEtcd(keys: (100_000..<103_000).map { "/big/item-\($0)" })
    for keys in ["/2999\r", "G"] {
      let screen = try await BrowsedScreen("/big", of: CapturedSession(etcd).session)
      await screen.type(keys)
      #expect(screen.browser.selection == "/big/item-102999".data, "\(keys)")
    }
  }

  @Test("The requests do not depend on the number of keys")
  func requests() async throws {
    let names = ["configmaps", "events", "leases", "pods", "secrets", "services"]
    func cost(_ count: Int) async throws -> (requests: Int, keys: Int) {
      let etcd = StubEtcd(keys: names.flatMap { name in (0..<count).map { "/registry/\(name)/\(100_000 + $0)" } })
      let screen = try await BrowsedScreen("/registry", of: CapturedSession(etcd).session)
      #expect(screen.browser.rows.count == names.count)
      await screen.type("\r \u{6}/7\r")
      #expect(screen.browser.level.prefix == "/registry/configmaps/".data)
      return etcd.asked
    }
    let (few, many) = (try await cost(200), try await cost(20_000))
    #expect(many.requests <= few.requests + 10)
    #expect(many.keys <= few.keys + 2000)
  }

  @Test("After a lost connection the last state stays, and reading goes on")
  func lostConnection() async throws {
    let (_, session) = try await node(Self.app)
    let screen = try await BrowsedScreen("/app", of: session)
    await screen.send(
      .answer(.reply(.revision, .failed("connection refused: nothing listens there", isPermanent: false))))
    #expect(screen.lines.contains("connection refused: nothing listens there"))
    #expect(screen.text.contains("port"))
    await screen.send(.time(.seconds(4)))
    #expect(!screen.text.contains("connection refused"))
  }

  @Test("Long keys can be told apart, and no question or typed name is cut off")
  func longKeys() async throws {
    let directory = "/registry/pods/production-europe-west/"
    let names = ["abcde", "fghij"].map { "payments-service-canary-7d9f8b6c5-\($0)-with-a-sidecar-container" }
    let (_, session) = try await node(names.map { (directory + $0, "1") })
    let screen = try await BrowsedScreen(directory, of: session)
    #expect(
      screen.lines[1].prefix(38).contains("abcde") && screen.lines[2].prefix(38).contains("fghij"), "\(screen.text)")
    #expect(screen.lines[1...3].map { $0.dropFirst(40) }.joined() == directory + names[0])
    await screen.type("d")
    #expect(screen.lines[21].hasSuffix("abcde-with-a-sidecar-container") && screen.lines[22] == "delete 1 key? [y/N]")
    await screen.type("nc-copy")
    #expect(screen.lines[22].hasSuffix("-copy_") && screen.lines.count == 24, "\(screen.text)")
  }

  @Test("A text of any length keeps its end within the rows that it may take", arguments: ["k", "日", "a word "])
  func longTexts(part: String) {
    for count in [1, 12, 13, 39, 40, 41, 80, 119, 120, 121, 5000] {
      let rows = (String(repeating: part, count: count) + "?").rows(columns: 41, atMost: 3)
      #expect(rows.count <= 3 && rows.allSatisfy { $0.columnCount <= 41 } && rows.last?.last == "?", "\(count)")
    }
  }
}
