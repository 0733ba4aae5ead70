import EtcdAPI
import EtcdServer
import Foundation
import Synchronization
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("The key counts that ls -l and count show at the prompt", .timeLimit(.minutes(5)))
struct DirectoryCountsTests {
  /// The listing reads through /a/b/, and skips most of /a/c/.
  private static let keys = ["/a/b/", "/a/b/1", "/a/b/x/2", "/a/key"] + (0..<300).map { "/a/c/\($0)" }

  private func node(with keys: [String]) async throws -> EtcdNode {
    try await EtcdNode.boot(with: keys.map { KeyValue($0.data, "v".data) })
  }

  private func output(of lines: String, on etcd: any Etcd, mode: Session.Mode = .prompt) async throws -> String {
    let stage = try Stage(on: etcd, mode: mode, isTerminal: true)
    let outcome = await stage.run(lines)
    await stage.session.end()
    #expect(outcome.status == 0, "\(outcome.errors)")
    return outcome.output
  }

  /// The cells of the column KEYS that aren't blank, by the entry after them.
  private func counts(in table: String) -> [String: Int] {
    let lines = table.split(separator: "\n")
    guard let heading = lines.first?.firstRange(of: "KEYS") else { return [:] }
    let columnEnd = lines[0][..<heading.upperBound].count
    var counts: [String: Int] = [:]
    for line in lines.dropFirst() {
      let entry = line.dropFirst(columnEnd).split(separator: " ")[0]
      counts[String(entry)] = line.prefix(columnEnd).firstMatch(of: /\d+$/).flatMap { Int($0.output) }
    }
    return counts
  }

  @Test(arguments: [
    ("ls -l /a --exclude x", ["/a/b/": 2, "/a/c/": 300]), ("ls -l /a/b", ["/a/b/x/": 1]),
    ("ls -l /a/b /a/b", ["/a/b/x/": 1]), ("ls -l /*/b", ["/a/b/x/": 1]), ("ls -lr /a/b", [:]),
  ])
  func keysThatWereRead(line: String, expected: [String: Int]) async throws {
    #expect(counts(in: try await output(of: line, on: node(with: Self.keys))) == expected)
  }

  @Test("A skipped directory is counted at the listed revision")
  func skippedDirectory() async throws {
    let node = try await node(with: Self.keys)
    let etcd = FarEtcd(node) { request, _ in
      if Self.asksForCount(request, of: "/a/c/") { _ = try await node.put(PutRequest("/a/c/late", "v")) }
    }
    // On a busy machine, the count may come too late.
    try await eventually {
      _ = try await node.deleteRange(.with { $0.key = "/a/c/late".data })
      return counts(in: try await output(of: "ls -l /a", on: etcd)) == ["/a/b/": 3, "/a/c/": 300]
    }
  }

  private static func asksForCount(_ request: Any, of directory: String) -> Bool {
    guard let request = request as? RangeRequest else { return false }
    return request.countOnly && request.key == directory.data
  }

  @Test("A count that fails or hangs is left blank", arguments: [false, true])
  func missingCount(hangs: Bool) async throws {
    let etcd = FarEtcd(try await node(with: Self.keys)) { request, _ in
      guard Self.asksForCount(request, of: "/a/c/") else { return }
      if hangs { try await Task.sleep(for: .seconds(3600)) }
      throw EtcdError.permissionDenied
    }
    let table = try await output(of: "ls -l /a", on: etcd)
    #expect(counts(in: table) == ["/a/b/": 3] && table.contains("/a/c/"), "\(table)")
  }

  @Test("At most 100 directories are counted separately, and only for the prompt's table")
  func requests() async throws {
    let keys = (1000..<1200).flatMap { directory in (100..<400).map { "/a/\(directory)/\($0)" } }
    let asked = Mutex(0)
    let etcd = FarEtcd(StubEtcd(keys: keys)) { request, _ in
      guard let request = request as? RangeRequest, request.countOnly, request.key.count == "/a/1000/".count else {
        return
      }
      asked.withLock { $0 += 1 }
    }
    for line in ["ls /a", "ls -l /a > out.txt", "ls -l /a -w json"] { _ = try await output(of: line, on: etcd) }
    #expect(try await !output(of: "ls -l /a", on: etcd, mode: .script).contains("KEYS"))
    #expect(asked.withLock { $0 } == 0)
    let shown = counts(in: try await output(of: "ls -l /a", on: etcd))
    #expect(shown.values.allSatisfy { $0 == 300 })
    #expect(asked.withLock { $0 } == 100)
  }

  @Test(
    "A long list of counts begins with the total",
    arguments: [("count /a", 12_000), ("du -c --sort count /a", 12_000), ("du -c --sort count /a/1*7", 1000)])
  func total(line: String, expected: Int) async throws {
    let etcd = StubEtcd(keys: (10_000..<22_000).map { "/a/\($0)" })
    let lines = try await output(of: line, on: etcd).split(separator: "\n")
    #expect(lines.first == "\(expected) keys in total" && lines.count { $0.contains("in total") } == 1)
    #expect(lines.last?.contains("\(expected)  ") == true)
  }

  @Test("The rows for a pattern don't wait for their total")
  func totalOfPattern() async throws {
    let etcd = StubEtcd(keys: (100..<300).map { "/a/\($0)" })
    let text = try await output(of: "count /a/*7", on: etcd)
    #expect(text.contains("20  total") && !text.contains("in total"), "\(text)")
  }

  @Test("Short lists, pipes, scripts and other formats have the total only at the end")
  func totalAtEnd() async throws {
    let node = StubEtcd(keys: Self.keys)
    #expect(try await output(of: "count /a/c", on: node).hasPrefix("300 keys in total\nKEYS"))
    #expect(try await output(of: "count /a", on: node).hasPrefix("KEYS"))
    #expect(try await output(of: "du -c /a/c", on: node, mode: .script).hasPrefix("KEYS"))
    #expect(try await !output(of: "count /a/c -w json", on: node).contains("in total"))
    let stage = try Stage(on: node, mode: .prompt, isTerminal: true)
    await stage.run("du -c /a/c > out.txt")
    #expect(try stage.folder.read("out.txt").hasPrefix("1\t/a/c/0\n"))
    await stage.session.end()
  }
}
