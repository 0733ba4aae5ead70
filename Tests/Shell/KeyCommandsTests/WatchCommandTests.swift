import EtcdAPI
import EtcdClient
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ClusterCommands
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("watch", .timeLimit(.minutes(5)))
struct WatchCommandTests {
  @Test("A watch in a pipe reports an outage and a wipe at once, and continues on the new history")
  func watchAtPrompt() async throws {
    let server = try await RealEtcd.start(.etch)
    let terminal = try PseudoTerminal.prompt(["--endpoints", server.clientURL], environment: ["NO_COLOR": "1"])
    _ = try terminal.run("put /app/a 1; put /app/b 2")
    terminal.type("watch /app/ | grep port\r")
    try terminal.wait(for: "press Ctrl-C to stop")
    server.kill()
    try terminal.wait(for: "not receiving changes, retrying")
    try FileManager.default.removeItem(atPath: server.dataDirectory)
    try await server.restart()
    try terminal.wait(for: "history went back (wiped or restored)")
    _ = try await RemoteEtcd(.init(endpoints: [server.clientURL])).put(PutRequest("/app/port", "80\n81"))
    try terminal.wait(for: #"PUT /app/port@2 = $'80\n81'"#)
  }

  @Test("A watch logs in again after a wipe, because its old token would make the new cluster wait")
  func login() async throws {
    let server = try await RealEtcd.start(.etch)
    func fill(_ count: Int) async throws {
      let lines = String(repeating: "put /x 1\n", count: count) + "user add root:secret\nauth enable\n"
      #expect(try await etch("--endpoints", server.clientURL, input: lines).status == 0)
    }
    try await fill(50)
    let terminal = try PseudoTerminal.prompt(["--endpoints", server.clientURL, "--user", "root:secret"])
    _ = try terminal.run("watch /a &")
    try await server.wipe()
    try await fill(0)
    try terminal.wait(for: "continuing on the new history")
    #expect(try terminal.run("put /a 1").contains("OK"))
  }

  @Test("A background watch replaces or extends a file", arguments: [(">", ""), (">>", "old\n")])
  func file(sign: String, kept: String) async throws {
    let folder = TemporaryFolder()
    let path = try folder.write("old\n", to: "my log")
    let captured = CapturedSession(try EtcdNode.boot())
    #expect(await captured.start("watch /a \(sign) '\(path)' &\nput /a 1").value == 0, "\(captured.sink.errors)")
    #expect(try folder.read("my log") == kept + "PUT\n/a\n1\n")
    #expect(captured.sink.output == "OK\n")
  }

  #if os(Linux)
    @Test("A background watch whose file is full fails its script")
    func fullFile() async throws {
      let captured = CapturedSession(try EtcdNode.boot())
      #expect(await captured.start("watch /a > /dev/full &\nput /a 1").value == ExitStatus.io)
      #expect(captured.sink.errors.contains("cannot write to /dev/full"))
    }
  #endif

  @Test("Events from before a watch have no time, and a change of lease is shown")
  func events() async throws {
    let etcd = try EtcdNode.boot()
    _ = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (7, 600) })
    for key in ["/a", "/b"] { _ = try await etcd.put(PutRequest(key, lease: 7)) }
    let captured = CapturedSession(etcd, isTerminal: true)
    #expect(await captured.start("watch / --prefix --rev 3 &\nput /a '' > /dev/null\ndel /b > /dev/null").value == 0)
    let lines = captured.sink.output.replacing(/\d\d:\d\d:\d\d/, with: "TIME").split(separator: "\n")
    // The script may end before or after the lease has been looked up.
    #expect(
      lines.prefix(3) == [
        "[1] replayed PUT /b@3 = ''", "[1] TIME PUT /a@4  lease removed  value unchanged",
        "[1] TIME DELETE /b@5  had lease 0000000000000007  last value = ''",
      ])
  }

  @Test("A deletion shows the last value unless it is secret, and each revision asks once whether a lease has ended")
  func departures() async throws {
    let terminal = try PseudoTerminal.prompt(["--nodes", "1"])
    _ = try terminal.run("let id = lease grant 10m")
    // The secret is deleted first, because the line about its lease may come before or after the next event.
    for key in ["/s/a", "/s/password", "/s/z"] { _ = try terminal.run("put \(key) up --lease $id") }
    _ = try terminal.run("watch /s/ --prefix &")
    terminal.type("del /s/a\r")
    try terminal.wait(for: "= up")
    try terminal.wait(for: "is still alive")
    terminal.type("lease revoke $id --yes\r")
    try terminal.wait(for: "last value ***")
    try terminal.wait(for: "has ended by now (expired or revoked)\u{1B}[m")
    #expect(try !terminal.run("echo done").contains("has ended"))
  }

  @Test(
    "--only filters events and runs of the program, and a script ends after a change of the other kind",
    arguments: [
      ("--only delete", "DELETE\n/a\n\n"), ("--only PUT -- echo ran", "PUT\n/a\n1\nran\nPUT\n/a\n2\nran\n"),
      ("--only delete --settle 10ms -- echo ran", "ran\nran\n"),
    ])
  func only(flags: String, expected: String) async throws {
    let writes = "put /a 1 > /dev/null\ndel /a > /dev/null\nput /a 2 > /dev/null\n"
    let output = try await etch("--nodes", "1", input: "watch /a \(flags) &\n\(writes)")
    #expect(output.status == 0 && output.text == expected, "\(output)")
  }

  @Test("A background watch with a pipe into grep is told of --only")
  func onlyRemedy() async throws {
    #expect(try await Aftermath("watch /a | grep DELETE &").errors.contains("`--only delete`"))
    #expect(try await Aftermath("watch /a | tee output.log &").errors.contains("`watch KEY > FILE &`"))
  }

  @Test("A second key that sorts before the first is explained")
  func emptyRange() async throws {
    #expect(try await Aftermath("watch get /k").errors.contains("use `watch KEY`"))
  }
}
