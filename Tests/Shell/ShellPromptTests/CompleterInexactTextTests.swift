import EtcdAPI
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellPrompt
@testable import ShellTestSupport

@Suite("Tab with inexact text", .timeLimit(.minutes(2)))
struct CompleterInexactTextTests {
  private let etcd = StubEtcd(
    keys: [
      "/cache/pages/index", "/config/prod/UserService/port", "/config/prod/billing", "/config/prod/status",
      "/config/production/bills", "/x/Web", "/x/cobweb", "/x/web", "/x/Über", "/y/Data/a", "/y/date",
    ], members: [Member(0xAB, named: "node-a"), Member(0xCD, named: "node-b")])

  @Test(
    "Prefixes win over other cases, and other cases over substrings",
    arguments: [
      ("get /x/we", ["/x/web"]), ("get /x/WE", ["/x/Web", "/x/web"]), ("get /x/eb", ["/x/Web", "/x/cobweb", "/x/web"]),
      ("get /x/üb", ["/x/Über"]), ("get /config/prod/us", ["/config/prod/UserService/"]), ("cd /y/da", ["/y/Data/"]),
      ("get /c/p/bil", ["/config/prod/billing", "/config/production/bills"]), ("get /c/p/zz", []),
      ("get /c/prod/bil", ["/config/prod/billing"]), ("get /c/pa/", ["/cache/pages/"]), ("get conf", ["/config/"]),
      ("txn if mod(/c/p/ind", ["mod(/cache/pages/index)"]), ("SNAP", ["snapshot"]), ("lease alive", ["keep-alive"]),
      ("get --value", ["--print-value-only"]), ("get -r", []), ("member remove b", ["node-b"]),
      ("lease revoke 7b2f", ["00000000694d7b2f"]),
    ])
  func order(line: String, expected: [String]) async {
    let found = await Tab.complete(line, on: etcd)
    #expect(found.candidates.map(\.insertion) == expected)
    #expect(found.note == nil && found.failure == nil)
  }

  @Test(
    "A relative path stays relative, and an absolute path absolute",
    arguments: [("u/p", "UserService/port"), ("/x/COB", "/x/cobweb"), ("../tion/b", "../production/bills")])
  func relative(path: String, expected: String) async {
    let session = CapturedSession(etcd, mode: .prompt).session
    session.viewpoint = Viewpoint(directory: Array("/config/prod/".utf8))
    let found = await Completer(waitingFor: session).complete("get " + path, cursor: 4 + path.utf8.count)
    #expect(found.candidates.first?.insertion == expected)
  }

  @Test(
    "Labels omit the directory that all candidates share",
    arguments: [
      ("get /config/prod/", ["UserService/", "billing", "status"]),
      ("get /c/p/bil", ["prod/billing", "production/bills"]),
    ])
  func labels(line: String, expected: [String]) async {
    #expect(await Tab.complete(line, on: etcd).candidates.map(\.display) == expected)
  }

  @Test("Files match in the same way")
  func files() async throws {
    let folder = TemporaryFolder()
    for name in ["old-Backup", ".backup"] { try folder.write("", to: name) }
    #expect(await Tab.complete("source " + folder.file("back")).candidates.map(\.display) == ["old-Backup"])
  }

  @Test("A prefix match takes one request", arguments: ["get /config/prod/", "get /x/we", "cd /c"])
  func prefixRequests(line: String) async {
    _ = await Tab.complete(line, on: etcd)
    #expect(etcd.asked.requests == 1)
  }

  @Test("A search in a large directory stops at the key limit, and says so")
  func keyLimit() async {
    let large = StubEtcd(keys: (10_000..<17_000).map { "/flat/k\($0)" })
    let found = await Tab.complete("get /flat/999", on: large)
    #expect(found.candidates.map(\.display) == ["k10999", "k11999", "k12999", "k13999", "k14999"])
    #expect(found.note?.hasPrefix("search stopped after 5000 keys") == true)
    #expect(large.asked.keys == 5000 && large.asked.requests <= 6)
    #expect(await Tab.complete("get /f/k16999", on: large).candidates.map(\.insertion) == ["/flat/k16999"])
  }

  @Test("A search in many directories stops at the round trip limit, and says so")
  func roundTripLimit() async {
    let wide = StubEtcd(keys: (0..<90).map { "/d\($0)/key" })
    let found = await Tab.complete("get /d/x", on: wide)
    #expect(found.note?.hasPrefix("search stopped") == true)
    #expect(wide.asked.requests == 1 + InexactKeySearch.roundTripLimit)
  }
}
