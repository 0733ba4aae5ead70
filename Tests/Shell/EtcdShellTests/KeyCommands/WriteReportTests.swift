import EtcdAPI
import EtcdServer
import TestSupport
import Testing

@testable import ShellCore

@Suite("A write says what it did", .timeLimit(.minutes(2)))
struct WriteReportTests {
  private func run(_ line: String) async throws -> (outcome: Stage.Outcome, isChanged: Bool) {
    let node = try EtcdNode.boot()
    _ = try await node.txn(
      TxnRequest(["/r/", "/r/1", "/e/", "/g/", "/g/1", "/svc/a/x", "/old/x"].map { .put($0, "1") }))
    let stage = try Stage(on: node, mode: .prompt, isTerminal: true)
    await stage.run("put /r/1 2\ndel /g/1")
    let before = try await stage.contents()
    let outcome = await stage.run(line)
    let after = try await stage.contents()
    await stage.session.end()
    return (outcome, before != after)
  }

  @Test(
    "A directory needs -r, with or without a placeholder key",
    arguments: [
      ("del /r/", "del -r /r/"), ("rm /r/", "rm -r /r/"), ("rm /old/x /r/", "'/r/'"), ("cd /r; del .", "del -r /r/"),
      ("revert /r/ 2", "revert -r --rev 2 /r/"), ("revert /g/ 2", "revert -r --rev 2 /g/"),
      ("revert /r/", "log -r /r/"), ("revert /svc/ 2", "revert -r --rev 2 /svc"),
      ("cp /r/ /backup/r/", "cp -r /r/ /backup/r/"), ("mv /r/ /old/", "mv -r /r/ /old/r"),
      ("mv /svc/a /new/", "mv -r /svc/a /new/a"), ("mv /svc/ /new/", "mv -r /svc /new/"),
      ("cp --if-rev 0 --dry-run /svc/a /old/", "cp -r --if-rev 0 --dry-run /svc/a /old/a"),
    ])
  func directories(line: String, advice: String) async throws {
    let (outcome, isChanged) = try await run(line)
    #expect(!isChanged && outcome.status != 0 && outcome.errors.hasSuffix(advice + "\n"), "\(outcome.errors)")
  }

  @Test(arguments: [
    "del '/r/'", "del /e/", "put /r/ 2", "etcdctl del /r/", "del -r /r/", "rm -r /r/", "del --prefix /r/",
    "del --range /r/ /s", "cp '/r/' /c", "cp /old/x /r/", "mv -r /r/ /web/", "revert -r /g/ 2",
    "rm /r/ --with-value 1",
  ])
  func otherWrites(line: String) async throws {
    let (outcome, isChanged) = try await run(line)
    #expect(isChanged && outcome.status == 0, "\(outcome.errors)")
  }

  @Test func editSaysThatARecreatedKeyIsPermanent() async throws {
    let server = try await RealEtcd.start(.etch)
    let folder = TemporaryFolder()
    let editor = try folder.write(
      "echo 2 > \"$1\"\n'\(Program.etch)' --endpoints \(server.clientURL) del k\n", to: "editor")
    let terminal = try PromptTests.start(["--endpoints", server.clientURL], environment: ["VISUAL": "sh \(editor)"])
    try terminal.run("put k 1 --ttl 600")
    terminal.type("edit k\r")
    try terminal.wait(for: "recreate the key?")
    withExtendedLifetime((server, folder)) { #expect(terminal.output.contains("no longer expire")) }
  }

  @Test func promptNamesTheNewKey() async throws {
    #expect(try await run("cp /old/x ~/").outcome.output == "1 key copied to ~/x\n")
  }

  @Test(
    "In a script, overwritten keys and lost leases are notes that fail nothing",
    arguments: [
      ("mv -r /a /b/", "2 keys moved", 2), ("cp /a/x /b/", "1 key copied", 2), ("mv /b/x /a/x", "1 key moved", 1),
      ("cp -r /a /new", "2 keys copied", 0), ("del /a/", "1", 0),
    ])
  func scripts(line: String, result: String, noteCount: Int) async throws {
    let script = "put /a/ 0\nput /a/x 1\nput /b/x 2 --ttl 600\n\(line)"
    let output = try await Program.run(Program.etch, ["--nodes", "1", "--warnings-as-errors=all", "-c", script])
    #expect(output.status == 0 && output.text.hasSuffix("\n\(result)\n"), "\(output.errorText)")
    #expect(output.errorText.contains("overwrote 1 key: ") == (noteCount > 0))
    #expect(output.errorText.contains("no longer expire: /b/x") == (noteCount > 1))
  }
}
