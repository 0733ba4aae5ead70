import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellCore
@testable import ShellPrompt
@testable import ShellTestSupport

@Suite("Reading many keys takes few requests on every layout", .timeLimit(.minutes(10)))
struct DirectoryListerLayoutTests {
  enum Layout: CaseIterable {
    case flat, largeDirectories, mediumDirectories, smallDirectories, deep, oneHugeDirectory, keysBesideDirectories
    case nonLatinNames

    func keys(_ count: Int) -> [String] {
      let seed = TestSeed.make()
      func name(_ number: Int) -> String {
        var random = SeededGenerator(seed: seed &+ UInt64(number))
        return String(random.next(), radix: 16)
      }
      return (0..<count).map { number in
        switch self {
        case .flat: "/a/\(name(number))"
        // With only ten names, some seeds would leave none that ends in the odd digit which a pattern below needs.
        case .largeDirectories: "/a/\(name(number % 10))\(number % 10)/\(number)"
        case .mediumDirectories: "/a/\(name(number / 70))/\(number)"
        case .smallDirectories: "/a/\(name(number / 3))/\(number % 3)"
        case .deep: "/a/" + String(100_000 + number).reversed().map(String.init).joined(separator: "/")
        case .oneHugeDirectory: number % 2 == 0 ? "/a/0/\(number)" : "/a/\(name(number / 6))/\(number)"
        case .keysBesideDirectories: "/a/\(name(number / 4))" + ["", "/", "/1", "/2/1"][number % 4]
        case .nonLatinNames: "/a/\(Unicode.Scalar(0x4e00 + number / 150)!)/\(number)"
        }
      }.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    }
  }

  @Test("A listing is complete, and keeps its bounds", arguments: TestTier.sample(Layout.allCases, every: 3))
  func listing(layout: Layout) async throws {
    let keys = layout.keys(30_000)
    let counts = keys.reduce(into: [String: Int]()) { counts, key in
      counts[key.dropFirst(3).firstIndex(of: "/").map { String(key[...$0]) } ?? key, default: 0] += 1
    }
    let names = counts.keys.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    let etcd = StubEtcd(keys: keys)
    #expect(
      try await CapturedSession(etcd).run("ls /a").output.split(separator: "\n").elementsEqual(names) { $0 == $1 })
    #expect(etcd.asked.keys <= (layout == .largeDirectories ? 1000 : keys.count))
    #expect(etcd.asked.requests <= (layout == .smallDirectories ? 10 : 600))
    #expect(try await etcd.roundTrips(toList: "/a/") <= 16)
    let usage = try await CapturedSession(etcd).run("du --count-only /a").output.split(separator: "\n").dropLast()
    #expect(usage.elementsEqual(names) { $0 == "\(counts[$1]!)\t\($1)" })
  }

  @Test("Tab reads little of 10,000 small directories")
  func tab() async throws {
    let etcd = StubEtcd(keys: Layout.smallDirectories.keys(30_000))
    #expect(try await KeyLister.list(Array("/a/".utf8), on: etcd) { _ in }.hasMore)
    #expect(etcd.asked == (requests: 2, keys: 1100))
  }

  @Test(
    "No command that reads a directory sends a request for each entry",
    arguments: TestTier.sample(Layout.allCases, every: 3))
  func everyCommand(layout: Layout) async throws {
    let stored = StubEtcd(keys: layout.keys(4500))
    let readers = CommandTable.standard.commands.filter {
      $0.group == .navigation && $0.parameters.first?.kind == .directory
    }
    let lines =
      readers.map(\.name).filter { $0 != "browse" }.map { "\($0) /a" } + [
        "ls -l /a", "tree --depth 2 /a", "du --count-only /a", "grep x /a", "find 1 /a",
        ":set patterns on\nget /a/*[13579一]",
      ]
    for line in lines + (layout == .smallDirectories ? [":set patterns on\nget /a/*/1"] : []) {
      let etcd = FarEtcd(stored)
      _ = try await CapturedSession(etcd).run(line).output
      #expect(etcd.counts.ranges < 750, "\(line)")
    }
  }

  @Test(
    "A tree of limited depth is the top of the whole tree", arguments: TestTier.sample(Layout.allCases, every: 3), 1...3
  )
  func depth(layout: Layout, depth: Int) async throws {
    let etcd = StubEtcd(keys: layout.keys(1500))
    let deeper = String(repeating: "  ", count: depth + 1)
    let top = try await CapturedSession(etcd).run("tree /a").output.split(separator: "\n").filter {
      !$0.hasPrefix(deeper)
    }
    #expect(
      try await CapturedSession(etcd).run("tree --depth \(depth) /a").output.split(separator: "\n").elementsEqual(top))
  }

  @Test("A large file in random order is compared in one scan", .mergeTier)
  func unsortedFile() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let keys = Layout.smallDirectories.keys(45_000).shuffled(using: &random)
    let folder = TemporaryFolder()
    try folder.write(keys.map { #"{"key":"\#($0)","value":""}"# + "\n" }.joined(), to: "keys.ndjson")
    let stored = StubEtcd(keys: keys)
    let summary = try await CapturedSession(FarEtcd(stored)).run("import \(folder.file("keys.ndjson"))").output
    withExtendedLifetime(folder) {}
    #expect(summary.hasSuffix("45000 unchanged\n"))
    #expect(stored.asked.requests < 100 && stored.asked.keys < 60_000)
  }

  @Test("Keys that differ only after a long prefix have different hashes")
  func longPrefix() {
    #expect(Set((0..<100).map { HashedKey(Data(count: 200) + [$0]).hashValue }).count == 100)
  }
}
