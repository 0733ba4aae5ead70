import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellTestSupport

@Suite("Writes that are held back", .timeLimit(.minutes(5)))
struct OverlayEtcdTests {
  @Test("Keys stay in order across insertions and removals")
  func sortedKeys() {
    var random = SeededGenerator(seed: TestSeed.make())
    var keys = SortedKeys()
    let all = (1000..<4000).map { "\($0)".data }
    for key in all.shuffled(using: &random) { keys.insert(key) }
    for key in all[500..<1500].shuffled(using: &random) { keys.remove(key) }
    let kept = Array(all[..<500] + all[1500...])
    #expect(Array(keys.all) == kept)
    let prefixes = ["", "0", "1", "20", "25", "3", "399", "5"].map { KeyRange(prefix: $0.data) }
    for range in prefixes + stride(from: 0, to: all.count, by: 97).map({ KeyRange(key: all[$0]) }) {
      #expect(keys[range] == kept.filter(range.contains))
    }
  }

  @Test("A dry run counts the keys that an atomic script rewrites unchanged")
  func rewrites() async throws {
    let output = try await runInShell(
      """
      etch --data-dir data -c 'put /a 1' -c 'put /b 2' &>/dev/null
      printf 'del /a\\nput /a 1\\nput /b 2\\nput /c 3\\ndel /c\\n' > script
      for flag in --dry-run --atomic; do etch --data-dir data $flag -f script >/dev/null; done
      """)
    #expect(
      output.text
        == "dry run: this would not change any keys; 2 keys would be rewritten unchanged\n2 keys written at revision 4\n"
    )
  }

  @Test("After a compaction, the remedy is to run the script again")
  func compaction() async throws {
    let node = try EtcdNode.boot()
    let overlay = OverlayEtcd(node, user: nil, isAtomic: true)
    _ = try await overlay.range(RangeRequest(.all))
    _ = try await overlay.put(.with { $0.key = "/a".data })
    let revision = try await node.put(.with { $0.key = "/b".data }).header.revision
    _ = try await node.compact(.with { $0.revision = revision })
    let commit = await #expect(throws: EtcdError.self) { try await overlay.transaction() }
    let dryRun = await #expect(throws: EtcdError.self) { try await overlay.differences() }
    #expect(commit?.remedy == "run the script again" && dryRun?.remedy == "run the script again")
    await node.close()
  }
}
