import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import KeyFileFormats
@testable import ShellTestSupport

@Suite("Truncated files", .timeLimit(.minutes(5)))
struct TruncatedImportTests {
  private static let pairs = (10..<30).map { (name: "key\($0)", value: "value-of-\($0)") }
  private let folder = TemporaryFolder()

  private func filledNode() async throws -> EtcdNode {
    try await EtcdNode.boot(with: Self.pairs.map { .with(key: "/app/" + $0.name, value: $0.value) })
  }

  private func completeText(in format: String) async throws -> [UInt8] {
    let text =
      switch format {
      case "csv": "key,value\n" + Self.pairs.map { "\($0.name),\($0.value)\n" }.joined()
      case "properties": Self.pairs.map { "\($0.name) = \($0.value)\n" }.joined()
      default: try await CapturedSession(filledNode()).run("export /app/ --strip /app --format \(format)").output
      }
    return Array(text.utf8)
  }

  @Test(
    "--prune deletes a key only if the cut is at the end of a line, and leaves at least half of the keys",
    arguments: ["ndjson", "json", "yaml", "env", "properties", "csv"])
  func randomCuts(format: String) async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let text = try await completeText(in: format)
    let sizes = text.indices.shuffled(using: &random).prefix(TestTier.count(everyday: 40, merge: 400))
    var harmfulCount = 0
    for size in sizes {
      let file = folder.file("cut.\(format)")
      try Data(text[..<size]).write(to: URL(filePath: file))
      let etcd = try await filledNode()
      let revision = etcd.revision
      let hasSucceeded = (try? await CapturedSession(etcd).run("import \(file) --into /app --prune")) != nil
      let keptCount = try await RestoredKey.all(on: etcd).count
      if !hasSucceeded { #expect(etcd.revision == revision, "a refused cut at \(size) has changed keys") }
      if keptCount < Self.pairs.count {
        harmfulCount += 1
        #expect(format != "json" && text[size - 1] == UInt8(ascii: "\n"), "the cut at \(size) has deleted keys")
        #expect(keptCount >= Self.pairs.count / 2, "the cut at \(size) has deleted most keys")
      }
      await etcd.close()
    }
    print("\(format): \(harmfulCount) of \(sizes.count) cuts of \(text.count) bytes delete a key")
  }

  @Test(
    "The output of an export that is killed after any write but the last is rejected",
    arguments: [ExportFormat.ndjson, .json, .yaml],
    ["/", "k", "-", "?", "~", "'", "é", String(repeating: "long", count: 40)])
  func killedExport(format: ExportFormat, prefix: String) async throws {
    let etcd = try await EtcdNode.boot(with: (100..<200).map { .with(key: "\(prefix)\($0)", value: "a\nb") })
    func writes(marksTruncation: Bool) async throws -> [[UInt8]] {
      var pages = ExportedPages(of: Data(), on: etcd, at: 0, as: ExportForm(format: format), expectsKeys: true) { _ in
      } note: { _ in
      }
      var writes: [[UInt8]] = []
      try await pages.stream(marksTruncation: marksTruncation) { writes.append($0) }
      return writes
    }
    let marked = try await writes(marksTruncation: true)
    try #require(marked.count > 1)
    #expect(try await Array(marked.joined()) == Array(writes(marksTruncation: false).joined()))
    for count in marked.indices {
      try Data(marked[..<count].joined()).write(to: URL(filePath: folder.file("cut.\(format)")))
      let after = try await Aftermath("import \(folder.file("cut.\(format)"))")
      #expect(after.errors.contains("Error: ") && after.keys == Aftermath.untouched, "after \(count) writes")
    }
  }
}

extension KeyValue {
  fileprivate static func with(key: String, value: String) -> KeyValue {
    .with { ($0.key, $0.value) = (key.data, value.data) }
  }
}
