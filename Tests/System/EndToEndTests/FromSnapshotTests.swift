import Foundation
import TestSupport
import Testing

/// Gets keys out of backups and data directories.
@Suite(.timeLimit(.minutes(5))) struct FromSnapshotTests {
  private let folder = TemporaryFolder()

  @Test("A snapshot comes through a pipe, and damage is refused with the flag that salvages")
  func pipesAndDamage() async throws {
    _ = try await folder.etch(lines: "put a 1", "put b 2", "snapshot save b.db")
    for line in [
      #"cat b.db | "$0" --from-snapshot - get a"#, #"cat b.db | "$0" --from-snapshot /dev/stdin --data-dir d get a"#,
      #"cat b.db | "$0" --nodes 1 -c 'import /dev/stdin a' -c 'get a' | tail -n +2"#,
    ] {
      let output = try await folder.sh(line)
      #expect(output.text == "a\n1\n" && output.errorText.isEmpty, "\(line): \(output)")
    }
    _ = try await folder.sh("dd if=/dev/zero of=b.db bs=4096 count=2 conv=notrunc")
    let refused = try await folder.sh(#""$0" --from-snapshot b.db get a"#)
    #expect(refused.status == 1 && refused.errorText.contains("add --salvage"), "\(refused)")
    #expect(try await folder.sh(#""$0" --salvage --from-snapshot b.db get a"#).text == "a\n1\n")
    #expect(try await folder.etch(lines: "import b.db").errorText.contains("add --salvage"))
    #expect(try await folder.etch(lines: "import --salvage b.db").text.hasPrefix("2 keys: 2 new"))
  }

  @Test("--data-dir one level too deep names the right folder, and creates nothing")
  func tooDeep() async throws {
    let output = try await folder.sh(#""$0" --data-dir d put a 1 && "$0" --data-dir d/member get a"#)
    #expect(output.status == 1 && output.errorText.hasSuffix("use --data-dir d\n"), "\(output)")
    #expect(!FileManager.default.fileExists(atPath: folder.file("d/member/member")))
  }

  @Test("A name that selects nothing is an error, and not a restore")
  func nothingSelected() async throws {
    for (line, reason) in [
      ("import b.db /app", "has no key at or below /app"), ("import b.db ''", "one of the key arguments is empty"),
      ("diff /app --with b.db", "no key matches /app"), ("import context:none", "no context named none"),
      ("import .", "is not an etcd data directory"),
    ] {
      let output = try await folder.etch(lines: "!rm -f b.db", "put /apple 1", "snapshot save b.db", line)
      #expect(output.status != 0 && output.errorText.contains(reason), "\(line): \(output)")
    }
  }
}
