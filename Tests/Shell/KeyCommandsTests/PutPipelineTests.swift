import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("A pipeline that ends in put", .timeLimit(.minutes(5)))
struct PutPipelineTests {
  private func stage() async throws -> Stage {
    let node = try EtcdNode.boot()
    _ = try await node.txn(TxnRequest([.put("/config", #"{"port":80}"#)]))
    return try Stage(on: node, mode: .prompt, isTerminal: true)
  }

  @Test("It writes the output, shows the change, and can be undone")
  func writes() async throws {
    let stage = try await stage()
    let outcome = await stage.run("get /config | sed s/80/81/ | put /config")
    #expect(outcome.status == 0 && outcome.output.contains("80") && outcome.output.contains("81"), "\(outcome)")
    #expect(try await stage.contents() == ["/config": #"{"port":81}@3"#])
    await stage.run("undo")
    #expect(try await stage.contents() == ["/config": #"{"port":80}@4"#])
  }

  @Test(
    "It writes nothing unless every program succeeds with a valid value",
    arguments: [
      "false", "false | echo {}", "no-such-program", "true", "echo null", "sed s/}//", "sh -c 'echo {}; exit 3'",
    ])
  func fails(programs: String) async throws {
    let stage = try await stage()
    let outcome = await stage.run("get /config | \(programs) | put /config")
    #expect(outcome.status != 0 && outcome.errors.contains("nothing was written"), "\(outcome)")
    #expect(try await stage.contents() == ["/config": #"{"port":80}@2"#])
  }

  @Test("It writes nothing if another client has changed the key meanwhile")
  func race() async throws {
    let stage = try await stage()
    let (started, changed) = (stage.folder.file("started"), stage.folder.file("changed"))
    async let outcome = stage.run(
      "get /config | sh -c 'touch \(started); until [ -e \(changed) ]; do sleep 0.02; done; cat' | put /config")
    try await eventually { FileManager.default.fileExists(atPath: started) }
    _ = try await stage.node.txn(TxnRequest([.put("/config", "theirs")]))
    try stage.folder.write("", to: "changed")
    #expect(await outcome.status != 0)
    #expect(try await stage.contents() == ["/config": "theirs@3"])
  }

  @Test("The names of several keys never become a value")
  func pattern() async throws {
    let stage = try await stage()
    #expect(await stage.run("get /conf* | tr a-z A-Z | put /other").status != 0)
    #expect(try await stage.contents().count == 1)
  }

  @Test("A secret stays hidden on its way to another key")
  func secret() async throws {
    let output = try await stage().run("put /a 1\nput /password hunter2\nget /password | put /a").output
    #expect(output.contains("changed /a ***") && !output.contains("hunter2"), "\(output)")
  }

  @Test("The key keeps its lease")
  func lease() async throws {
    let stage = try await stage()
    await stage.run("put /session 1 --ttl 600\nget /session | tr 1 2 | put /session")
    let stored = try await stage.node.range(RangeRequest("/session")).kvs.first
    #expect(stored?.value == Data("2".utf8) && stored?.lease != 0)
  }

  @Test("put says whether it has created or changed a key")
  func reports() async throws {
    let stage = try await stage()
    let output = await stage.run("put /port 80\nput /port 81\nput /port 81").output
    let lines = output.replacing(/\u{1B}\[[0-9;]*m/, with: "").lines()
    #expect(lines == ["OK, created /port = 80", "OK, changed /port 80 → 81", "OK, rewrote /port  value unchanged"])
  }
}
