import Foundation
import TestSupport
import Testing

@testable import ShellTestSupport

@Suite("A misspelt --exclude", .timeLimit(.minutes(5)))
struct MisspeltExclusionTests {
  private let folder = TemporaryFolder()

  @Test(
    "stops a command before it writes a key, a file or its output",
    arguments: [
      "del -r /app", "rm -r /app", "cp -r /app /copy", "mv -r /app /copy", "revert --prefix /app/ --rev 2",
      "import %in.yaml --into /app --prune", "export /app/", "export /app/ %out", "export /app/ > %out",
      "export /app/ %out --strip /app --format folder", "del -r /app --yes", "get -r /app > %out",
      "get -r /app --limit 9 | gzip >> %out", "time ls -r /app > %out", "log -r /app > %out",
    ], [false, true])
  func refusal(command: String, isTyped: Bool) async throws {
    try folder.write("a: 3\nb: 1\n", to: "in.yaml")
    func after(_ flags: String) async throws -> Aftermath {
      let line = command.replacing(" /app", with: " \(flags) /app", maxReplacements: 1)
        .replacing("--prefix \(flags)", with: "\(flags) --prefix").replacing("--into \(flags)", with: "\(flags) --into")
      return try await Aftermath(
        "put /app/secrets/pw hunter2\n" + line.replacing("%", with: folder.path + "/"), isTyped: isTyped)
    }
    let refused = try await after("--exclude secrts")
    #expect(refused.errors.contains("Error: --exclude secrts matches none of the selected keys"), "\(refused)")
    #expect(refused.keys == "/app=0 /app/a=2 /app/b=1 /app/secrets/pw=hunter2 /apple=1" && refused.output == "OK\n")
    #expect(!FileManager.default.fileExists(atPath: folder.file("out")))

    let corrected = try await after("--exclude secrets")
    #expect(!corrected.errors.contains("Error") && corrected.keys.contains("/app/secrets/pw"), "\(corrected)")
    let optional = try await after("--exclude-optional secrets")
    #expect(optional.keys == corrected.keys && optional.output == corrected.output, "\(optional)")
    let unrelated = try await after("--exclude leases")
    #expect(!unrelated.errors.contains("Error") && unrelated.errors.contains("note: --exclude leases"), "\(unrelated)")
    let intended = try await after("--exclude-optional secrts")
    #expect(!intended.errors.contains("Error") && !intended.errors.contains("secrts"), "\(intended)")
  }

  @Test("stops an import of new keys")
  func newKeys() async throws {
    let file = try folder.write("secrets: {a: 1}\nleader_election: 1\n", to: "new.yaml")
    #expect(try await Aftermath("import \(file) --into /x --exclude secrts").keys == Aftermath.untouched)
    #expect(try await Aftermath("import \(file) --into /x --exclude leader").keys.contains("/x/leader_election=1"))
  }

  @Test("holds back the writes of a pipe, and only warns in a diff")
  func pipe() async throws {
    let output = try await runInShell(
      #"""
      records() { printf '{"key":"/k/%s","value":"1"}\n' $(seq 3000) secrets; }
      etch --data-dir data put /k/secrets old > /dev/null 2>&1
      records | etch --data-dir data import - --exclude secrts 2> /dev/null; echo $?
      etch --data-dir data get --prefix /
      records > f; etch --data-dir data diff --with f --exclude secrts --keys-only | tail -n 1
      """#)
    #expect(output.text.hasPrefix("128\n/k/secrets\nold\nwarning: ") && output.text.hasSuffix("\n~ /k/secrets\n"))
  }
}
