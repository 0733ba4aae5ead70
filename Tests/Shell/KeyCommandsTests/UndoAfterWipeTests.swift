import EtcdAPI
import EtcdClient
import Foundation
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("undo on a cluster that has lost its data", .timeLimit(.minutes(5)))
struct UndoAfterWipeTests {
  @Test("After a wipe, `undo` leaves another client's key alone, even without a watch")
  func undo() async throws {
    let server = try await RealEtcd.start(.etch)
    let terminal = try PseudoTerminal.prompt(["--endpoints", server.clientURL], environment: ["NO_COLOR": "1"])
    _ = try terminal.run("put /a mine")
    // The prompt reports an outage only after it has seen the cluster, and `log` notes the revision.
    _ = try terminal.run("log /a")
    server.kill()
    try terminal.wait(for: "is not responding")
    try FileManager.default.removeItem(atPath: server.dataDirectory)
    try await server.restart()
    try terminal.wait(for: "history went back")
    let other = try RemoteEtcd(.init(endpoints: [server.clientURL]))
    _ = try await other.put(PutRequest("/a", "theirs"))
    #expect(try terminal.run("undo").contains("nothing to undo"))
    #expect(try await other.range(RangeRequest("/a")).kvs.count == 1)
  }

  @Test("`undo` notices a new history that has reached the same revision", arguments: ["put /a mine", "del /a"])
  func undoAfterRefill(line: String) async throws {
    let server = try await RealEtcd.start(.etch)
    let stage = try Stage(on: try RemoteEtcd(.init(endpoints: [server.clientURL])), mode: .prompt)
    await stage.run("put /a old")
    await stage.run(line)
    try await server.wipe()
    let other = try RemoteEtcd(.init(endpoints: [server.clientURL]))
    for key in ["/b", line.hasPrefix("put") ? "/a" : "/c"] { _ = try await other.put(PutRequest(key, "theirs")) }
    // The session reconnects with a read.
    await stage.run("get /b")
    #expect(await stage.run("undo").errors.contains("history went back"))
    #expect(try await other.range(RangeRequest("/b")).header.revision == 3)
    await stage.session.end()
  }
}
