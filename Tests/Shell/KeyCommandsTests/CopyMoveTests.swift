import EtcdAPI
import Synchronization
import TestSupport
import Testing

@testable import ShellTestSupport

@Suite("cp and mv", .timeLimit(.minutes(5)))
struct CopyMoveTests {
  @Test("mv moves keys into a directory from mkdir, and refuses to leave a new key behind", .timeLimit(.minutes(2)))
  func moves() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/in/a", "/in/b"])
    try await prompt.type("mkdir /old\nmv /in/a /old\nmv /in/b /old")
    prompt.person.meanwhile.withLock {
      $0 = { [etcd = prompt.etcd] in _ = try await etcd.put(PutRequest("/old/c", "1")) }
    }
    #expect(try await prompt.type("mv -r /old /new", answering: "y").contains("/old/c was changed in the meantime"))
    #expect(try await prompt.contents == ["/old/a=1", "/old/b=1", "/old/c=1"])
  }

  @Test(
    "In a script, overwritten keys and lost leases are notes that fail nothing", .timeLimit(.minutes(2)),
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
