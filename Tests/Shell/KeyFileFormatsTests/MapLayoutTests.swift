import EtcdAPI
import EtcdServer
import Foundation
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellTestSupport

/// Lets another client write just before the first transaction.
final class RacedEtcd: EtcdWrapper {
  let base: any Etcd
  private let other: Mutex<[PutRequest]>

  init(_ base: any Etcd, by other: [PutRequest]) {
    self.base = base
    self.other = Mutex(other)
  }

  var hasRaced: Bool { other.withLock(\.isEmpty) }

  func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    if request is TxnRequest {
      for put in other.withLock({ exchange(&$0, with: []) }) { _ = try await base.put(put) }
    }
    return try await base.call(rpc, request, at: endpoint)
  }
}

@Suite("Random keys in every layout", .timeLimit(.minutes(30)))
struct MapLayoutTests {
  private typealias Keys = [Data: Data]

  private static let caseCount = TestTier.count(everyday: 2, merge: 12)

  /// The format, and the flags that export and import share.
  private static let layouts =
    ["ndjson", "env", "folder"]
    + ["json", "yaml"].flatMap { format in
      ["", " --nested", " --spread-lists", " --depth 1", " --depth 2", " --depth 3 --spread-lists"].map { format + $0 }
    }

  private static let plainNames = ["a", "b", "0", "1", "2", "db", "key", "value", "A_B"].map(\.data)
  private static let oddNames =
    ["", ".", "..", ".git", "00", "-", "a b", "a=b", "#", "?", "&a", "<<", "no", "é", "e\u{301}", "\n", "\0"].map(
      \.data)
    + [Data([0xff])]
  private static let plainValues = [
    "", "1", "1.10", "no", "null", "a b", "a\n", "a\nb\n", "it's $HOME `id`", #"C:\new "x""#, "#f00", "&p", "{}", "[]",
    #"{"a":1,"b":{"c":[true,null,"007",1e5]}}"#, #"[ 1, {"<<": "~"} ]"#, #"{"a":"#,
  ].map(\.data)
  private static let oddValues =
    ["\n", "\r", "a\r\n", "a\n\n", "\u{feff}", "\u{85}", "\0", " ", "\\", "\t", #"{"a":"\ud83d"}"#].map(\.data)
    + [Data([0xff, 0x0a])]
  /// Neighbours of the target.
  private static let bystanders = ["/copy", "/copy.", "/copy0", "/copyx/a", "copy/a"].map(\.data)

  private func randomKeys(_ random: inout SeededGenerator) -> Keys {
    let isOdd = Bool.random(using: &random)
    let names = Self.plainNames + (isOdd ? Self.oddNames : [])
    let values = Self.plainValues + (isOdd ? Self.oddValues : [])
    var keys: Keys = [:]
    for _ in 0..<Int.random(in: 1...8, using: &random) {
      let parts = (0..<Int.random(in: 1...4, using: &random)).map { _ in names.randomElement(using: &random)! }
      let pieces = (0..<(isOdd ? Int.random(in: 1...2, using: &random) : 1)).map { _ in
        values.randomElement(using: &random)!
      }
      keys[Data(parts.joined(separator: "/".utf8))] = Data(pieces.joined())
    }
    return keys
  }

  private func run(_ line: String, on etcd: any Etcd) async -> (error: (any Error)?, output: String) {
    do {
      return (nil, try await CapturedSession(etcd).run(line).output)
    } catch {
      return (error, "")
    }
  }

  private func contents(_ etcd: EtcdNode) async throws -> (target: Keys, others: Keys) {
    var (target, others) = (Keys(), Keys())
    for kv in try await RestoredKey.all(on: etcd) {
      if kv.key.starts(with: "/copy/".utf8) {
        target[Data(kv.key.dropFirst(6))] = kv.value
      } else {
        others[kv.key] = kv.value
      }
    }
    return (target, others)
  }

  @Test(
    "Export and import give the keys back or refuse, and --prune changes its target and nothing else",
    arguments: layouts)
  func roundTrip(layout: String) async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    var refusedCount = 0
    for _ in 0..<Self.caseCount {
      let etcd = try EtcdNode.boot()
      if try await !isCopied(in: layout, on: etcd, &random) { refusedCount += 1 }
      await etcd.close()
    }
    print("\(layout): \(refusedCount) of \(Self.caseCount) exports were refused")
  }

  /// - Returns: false if the export was refused.
  private func isCopied(in layout: String, on etcd: EtcdNode, _ random: inout SeededGenerator) async throws -> Bool {
    let (keys, stale, folder) = (randomKeys(&random), randomKeys(&random), TemporaryFolder())
    let comment: Comment = "\(keys.map { Quoting.quoted($0) + "=" + Quoting.quoted($1) }.sorted())"
    let stored =
      keys.map { ("/app/".data + $0, $1) } + stale.map { ("/copy/".data + $0, $1) } + Self.bystanders.map { ($0, $0) }
    for (key, value) in stored { _ = try await etcd.put(.with { ($0.key, $0.value) = (key, value) }) }
    let before = try await contents(etcd)

    try FileManager.default.createDirectory(atPath: folder.file("a"), withIntermediateDirectories: true)
    let path = folder.file("a/out")
    let exported = await run("export /app/ \(path) --strip /app --format \(layout)", on: etcd)
    let written = try FileManager.default.subpathsOfDirectory(atPath: folder.path)
    #expect(
      written.allSatisfy { $0 == "a" || exported.error == nil && ($0 + "/").utf8.starts(with: "a/out/".utf8) }, comment)
    if let error = exported.error {
      let isText = keys.allSatisfy { String(validating: $0 + [0x20] + $1, as: UTF8.self) != nil }
      let mayRefuse = ["env", "folder"].contains(layout) || layout.hasPrefix("json") && !isText
      #expect(mayRefuse && error is ShellError, "\(error) \(comment)")
      return false
    }

    let flags =
      "\(path) --into /copy --prune --max-delete 100% --allow-empty --format \(layout.replacing(" --nested", with: ""))"
    let victim = stale.keys.sorted { $0.lexicographicallyPrecedes($1) }.randomElement(using: &random)!
    let puts = ["/copy/".data + victim, "/copy0".data].map { key in
      PutRequest.with { ($0.key, $0.value) = (key, "other".data) }
    }
    var others = before.others
    if Bool.random(using: &random) {
      let raced = RacedEtcd(etcd, by: puts)
      let failure = await run("import \(flags)", on: raced).error
      if raced.hasRaced {
        others["/copy0".data] = "other".data
        let after = try await contents(etcd).target
        #expect(after[victim] == "other".data, "the other write is lost: \(comment)")
        if failure != nil { #expect(after == stale.merging([victim: "other".data]) { $1 }, comment) }
      }
    }

    let (revision, listed) = (
      try await etcd.currentRevision(), await run("diff --keys-only --with \(flags)", on: etcd).output
    )
    let preview = await run("import \(flags) --dry-run", on: etcd).output
    #expect(
      preview.utf8.starts(with: listed.utf8) && preview.utf8.dropFirst(listed.utf8.count).count { $0 == 0x0a } == 1,
      comment)
    let failure = await run("import \(flags)", on: etcd).error
    #expect(failure == nil, comment)
    let after = try await contents(etcd)
    // Only a depth may change a value, and only its spacing.
    let compact = { (value: Data) in layout.contains("depth") ? value.filter { !" \t\r\n".utf8.contains($0) } : value }
    #expect(after.target.mapValues(compact) == keys.mapValues(compact), comment)
    #expect(after.others == others, comment)

    let again = await run("diff --exit-code --with \(flags)\nimport \(flags)", on: etcd)
    #expect(again.error == nil && again.output.contains(": 0 new, 0 changed"), comment)
    #expect(try await etcd.currentRevision() == revision + (listed.isEmpty ? 0 : 1), comment)
    return true
  }
}
