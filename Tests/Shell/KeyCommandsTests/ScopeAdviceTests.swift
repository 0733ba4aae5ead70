import EtcdAPI
import EtcdServer
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("Commands on a directory or on one of its keys", .timeLimit(.minutes(2)))
struct ScopeAdviceTests {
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

  @Test func promptNamesTheNewKey() async throws {
    #expect(try await run("cp /old/x ~/").outcome.output == "1 key copied to ~/x\n")
  }

  @Test(
    "A suggested command keeps --dry-run, and works in the current directory",
    arguments: [
      ("get /app", "get --prefix /app/"), ("mv /app /web --dry-run", "mv -r --dry-run /app /web"),
      ("cd rel\ndel dir", "del --prefix ./dir/"), ("diff --prefix '/a b'", "diff --prefix --rev -1 '/a b'"),
      ("revert --prefix /app/", "log --prefix /app/"),
    ])
  func suggestions(lines: String, command: String) async throws {
    #expect(try await feedback(on: lines).hasSuffix("\n  run: \(command)\n"))
  }
}
