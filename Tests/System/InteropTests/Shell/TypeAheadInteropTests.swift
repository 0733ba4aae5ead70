import EtcdAPI
import EtcdClient
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite("Typing ahead of Tab", .needsEtcd35, .timeLimit(.minutes(10)))
struct TypeAheadInteropTests {
  private static let keys = [
    "/service/pg/config", "/service/pg/leader", "/service/web/config", "/docs/Release Notes/v1", "/h/[::1]:80",
  ]
  private static let left = "\u{1b}[D"
  /// The keys that are typed for a name, and the name that they give.
  private static let spellings = [
    ("/service/pg/con\t", "/service/pg/config"), ("/s\tp\tl\t", "/service/pg/leader"),
    ("/d\t\t\t", "/docs/Release Notes/v1"), ("/h/\t", "/h/[::1]:80"),
    ("/service/w/config" + String(repeating: left, count: 7) + "\t", "/service/web/config"),
  ]

  @Test("Lines that are typed without a pause write the same keys on a slow link", arguments: [0, 300])
  func lines(milliseconds: Int64) async throws {
    let server = try await RealEtcd.start()
    let etcd = try RemoteEtcd(server.clientURL)
    let start = try await etcd.txn(TxnRequest(Self.keys.map { .put($0, "") })).header.revision
    let link = try await SlowLink(
      to: server.clientPort, megabitsPerSecond: 1000, roundTrip: .milliseconds(milliseconds))
    let terminal = try PseudoTerminal.prompt(["--endpoints", link.clientURL])
    try terminal.wait(for: "Ctrl-D exits")
    var expected: [String] = []
    for number in 0..<20 {
      let (typed, key) = Self.spellings[number % Self.spellings.count]
      terminal.type("put \(typed) \(number)\r")
      try terminal.wait(for: "OK, ")
      expected.append("\(key)=\(number)")
    }
    let watch = try await etcd.watch(WatchCreateRequest(prefix: "", from: start + 1))
    var written: [String] = []
    while written.count < expected.count {
      written += try await watch.next().events.map {
        String(decoding: $0.kv.key + "=".utf8 + $0.kv.value, as: UTF8.self)
      }
    }
    #expect(written == expected)
  }

  @Test("If Tab gets no answer, the line stays in the editor", arguments: [false, true])
  func silence(isInterrupted: Bool) async throws {
    let server = try await RealEtcd.start()
    let terminal = try PseudoTerminal.prompt(["--endpoints", server.clientURL], environment: ["NO_COLOR": "1"])
    _ = try terminal.run("put /config 1")
    server.freeze()
    defer { server.thaw() }
    terminal.type("put /con\t 2\r" + (isInterrupted ? "\u{3}" : ""))
    try terminal.wait(for: isInterrupted ? "^C" : "put /con 2")
    server.thaw()
    terminal.type("\u{15}")
    #expect(try !terminal.run("get /con").contains("created"))
    #expect(try await RemoteEtcd(server.clientURL).range(RangeRequest("/con")).kvs.isEmpty)
  }
}
