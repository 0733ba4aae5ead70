import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport
@testable import ShellTestSupport

/// Ways in which the shell could damage keys or the machine. `Guides/hazards` has those that need servers.
@Suite(.timeLimit(.minutes(3))) struct HarmTests {
  @Test(
    "A line that would do more than it says is refused",
    arguments: [
      ("txn del --prefix /app/ --dry-run", "cannot be part of a transaction"),
      ("txn <<EOF\n\ndel /app/a --dry-run\n\nEOF", "cannot be part of a transaction"),
      ("every 1 time del /app/a", "only run read-only commands"),
    ]
      + [
        "del --prefix $p", "del --from-key \"$p\"", "time del --prefix ${p}", "txn del --prefix $p",
        "rm --recursive $p",
        "revert --prefix $p@1", "cd /app\ndel --prefix $p", "cd /app\nmv --prefix $p /new/",
        "role add r\nrole grant-permission r readwrite $p --prefix",
      ].map { ($0, "the variable is empty") })
  func refused(line: String, reason: String) async throws {
    let output = try await etch(
      "--keep-going", input: "put /app/a kept\nlet p = get /no --missing-ok\n\(line)\nget /app/a\n")
    #expect(output.status != 0 && output.errorText.contains(reason), "\(output)")
    #expect(output.text.hasSuffix("/app/a\nkept\n"))
  }

  @Test("A typed empty prefix still means all keys, and so does an empty variable in a read")
  func allKeys() async throws {
    let output = try await etch(input: "put a 1\nlet p = get /no --missing-ok\nget --prefix $p\ndel --prefix ''\n")
    #expect(output.text == "OK\na\n1\n1\n" && output.status == 0, "\(output)")
  }

  @Test("explain runs no program, even inside another command")
  func explain() async throws {
    let folder = TemporaryFolder()
    #expect(try await etch("-c", "explain time ! 'touch \(folder.file("made"))'").status != 0)
    #expect(!FileManager.default.fileExists(atPath: folder.file("made")))
  }

  @Test("No error advises deleting a prefix in use, or converting a snapshot to text")
  func advice() async throws {
    let bench = try await etch("--nodes", "1", "-c", "put /registry/a 1", "-c", "bench put --prefix /registry/")
    #expect(bench.errorText.contains("has keys") && !bench.errorText.contains("del --prefix"), "\(bench)")
    let folder = TemporaryFolder()
    _ = try await etch("--nodes", "1", "-c", "put a 1", "-c", "snapshot save \(folder.file("b"))")
    let imported = try await Program.run(
      "/bin/sh", ["-c", #""$0" --data-dir "$1.d" import - <"$1""#, Program.etch, folder.file("b")])
    #expect(imported.errorText.contains("is a snapshot"), "\(imported)")
  }

  @Test("A program gets the descriptors that etch was given, but no sockets or data files")
  func descriptors() async throws {
    let folder = TemporaryFolder()
    let script = #""$0" --data-dir "$1/data" --listen http://127.0.0.1:0 -c '!ls -l /dev/fd/' 30>"$1/given""#
    // The test's own process may leak sockets.
    let closing = #"for fd in /dev/fd/*; do [ "${fd##*/}" -le 2 ] || eval "exec ${fd##*/}>&-"; done; "#
    let output = try await Program.run("bash", ["-c", closing + script, Program.etch, folder.path])
    #expect(output.text.contains(folder.file("given")), "\(output)")
    #expect(!output.text.contains(/socket:|anon_inode:|\/data\//), "\(output)")
  }

  @Test("A history that is a pipe keeps its mode")
  func pipeAsHistory() async throws { try await HistoryFileCheck.run(onFileCreatedBy: "mkfifo -m 666 null") }

  @Test("A restore leaves room for later revisions")
  func revisionBump() async throws {
    let folder = TemporaryFolder()
    let output = try await etch(
      "--nodes", "1", "-c", "put a 1", "-c", "snapshot save \(folder.file("b"))", "-c",
      "snapshot restore \(folder.file("b")) --data-dir \(folder.file("d")) --mark-compacted --bump-revision \(Int64.max - 2)"
    )
    #expect(output.errorText.contains("cannot be increased"), "\(output)")
  }
}
