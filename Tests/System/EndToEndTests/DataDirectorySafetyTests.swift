import TestSupport
import Testing

@Suite("Data directories and snapshots keep their keys by default", .timeLimit(.minutes(5)))
struct DataDirectorySafetyTests {
  private let folder = TemporaryFolder()

  @Test("--data-dir before a command that has this flag belongs to the command")
  func leadingDataDirectory() async throws {
    let restore = try await folder.bash(
      """
      etch --nodes 1 -c 'put a 1' -c 'snapshot save b.db' >/dev/null
      etch --data-dir d snapshot restore b.db >/dev/null && etch --data-dir d get a; ls
      """)
    #expect(restore.text == "a\n1\nb.db\nd\n" && !restore.errorText.contains("ignored"), "\(restore)")
    let missing = try await folder.bash("! etch --data-dir absent defrag && [ ! -e absent ]")
    #expect(missing.status == 0, "\(missing)")
    let cluster = try await folder.bash("etch --nodes 1 --data-dir c put a 1 && etch --nodes 1 --data-dir c defrag")
    #expect(cluster.status == 0, "\(cluster)")
  }

  @Test("A snapshot that replaces a file is not readable by others")
  func permissions() async throws {
    let output = try await folder.bash(
      "touch b.db; chmod 664 b.db; etch --nodes 1 -c 'put a 1' -c 'snapshot save b.db' >&2; ls -l b.db")
    #expect(output.text.hasPrefix("-rw-rw----"), "\(output)")
  }

  @Test("A snapshot of an empty cluster replaces only a snapshot without keys")
  func emptySnapshot() async throws {
    let refused = try await folder.bash(
      """
      etch --nodes 1 -c 'put a 1' -c 'snapshot save b.db' -c 'del a' -c 'snapshot save wiped.db' >&2
      etch --nodes 1 -c 'put a 1' -c 'del a' -c 'snapshot save b.db' >&2 || etch --from-snapshot b.db get a
      """)
    #expect(refused.text == "a\n1\n" && refused.errorText.contains("remove the file first"), "\(refused)")
    let allowed = try await folder.bash(
      "rm b.db; etch --nodes 1 -c 'put a 1' -c 'del a' -c 'snapshot save b.db' -c 'snapshot save wiped.db'")
    #expect(allowed.status == 0, "\(allowed)")
  }

  @Test(
    "Leases expire in a session that changes nothing only if it listens",
    arguments: [("--readonly", true), ("--dry-run", true), ("--readonly --listen 0", false)])
  func leases(flags: String, keepsKey: Bool) async throws {
    // The session has to outlast the lease, which gets its 2 seconds and an election timeout at the start.
    let wait = keepsKey ? "sleep 4" : "await /svc/a"
    let output = try await folder.bash(
      """
      etch --data-dir d put /svc/a up --ttl 2s >&2
      etch --data-dir d \(flags) -c '\(wait)' >&2
      etch --from-snapshot d get /svc/a --print-value-only
      """)
    #expect(output.text == (keepsKey ? "up\n" : ""), "\(output)")
  }
}
