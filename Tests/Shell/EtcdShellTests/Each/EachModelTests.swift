import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("each changes exactly the keys that a model predicts", .timeLimit(.minutes(5)))
struct EachModelTests {
  private typealias Store = [[UInt8]: [UInt8]]

  private static let slash = UInt8(ascii: "/")
  /// A name that reached a shell would make it create this file.
  private static func pieces(marker: String) -> [[UInt8]] {
    let texts = [
      "a", "b", " ", "'", "\"", "$k", "*", "?", "[a]", "\n", "\r", "-", "--prefix", "@2", ".", "..", "\\", "|", ";",
      "#",
      "~", "$(touch \(marker))", "`touch \(marker)`", "\ntouch \(marker)\n",
    ]
    return texts.map { Array($0.utf8) } + [[0xFF], [0xC3], [0]]
  }

  @Test("Any name stays data", arguments: [Session.Mode.script, .prompt])
  func names(mode: Session.Mode) async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let folder = TemporaryFolder()
    let pieces = Self.pieces(marker: folder.file("started"))
    for _ in 0..<TestTier.count(everyday: 60, merge: 300) {
      // Without a root, a name may begin with a dash. No name begins with `=`, which is kept for the bystanders.
      let root = ["/d/", "d/", ""].randomElement(using: &random)!
      func segment() -> [UInt8] {
        (0...Int.random(in: 0...2, using: &random)).flatMap { _ in pieces.randomElement(using: &random)! }
      }
      var store: Store = [Array("=other".utf8): Array("keep".utf8)]
      for _ in 0..<6 {
        let name = Array(root.utf8) + segment() + (Bool.random(using: &random) ? [] : [Self.slash] + segment())
        store[name] = Array((Bool.random(using: &random) ? "done" : "busy").utf8)
      }
      let etcd = try EtcdNode.boot()
      for (key, value) in store { _ = try await etcd.put(.with { ($0.key, $0.value) = (Data(key), Data(value)) }) }

      let entersDirectory = !root.isEmpty && Bool.random(using: &random)
      let directory = entersDirectory ? "." : "'\(root)'"
      let (source, items) = Self.sources(in: directory, root: Array(root.utf8), store).randomElement(using: &random)!
      let (command, change) = Self.commands.randomElement(using: &random)!
      let before = store
      for item in items { change(item, before, &store) }

      let person = SameAnswerPerson(answer: "y")
      let captured = CapturedSession(etcd, mode: mode, input: mode == .prompt ? person : CapturedSession.NoInput())
      if Bool.random(using: &random) { captured.session.change { $0.format = .json } }
      let lines = (entersDirectory ? "cd '\(root)'\n" : "") + "\(source) | each k \(command)"
      try await captured.run(lines)
      #expect(try await Self.contents(of: etcd) == store, "\(lines) on \(before.keys.map { Quoting.quoted($0) })")
      if mode == .prompt, store != before {
        #expect(person.questions.count == 1, "\(lines)")
        try await captured.run("undo -y")
        #expect(try await Self.contents(of: etcd) == before, "undo of \(lines)")
      }
      await captured.session.end()
    }
    #expect(!FileManager.default.fileExists(atPath: folder.file("started")))
  }

  /// Each listing, with the keys that it gives.
  private static func sources(in directory: String, root: [UInt8], _ store: Store) -> [(String, [[UInt8]])] {
    let keys = store.keys.filter { $0.starts(with: root) }.sorted { $0.lexicographicallyPrecedes($1) }
    return [
      ("ls -r \(directory)", keys), ("keys \(directory)", keys), ("get --prefix --keys-only \(directory)", keys),
      ("grep -l done \(directory)", keys.filter { store[$0] == Array("done".utf8) }),
    ]
  }

  private static var commands: [(String, ([UInt8], _ before: Store, inout Store) -> Void)] {
    [
      ("del $k", { key, _, store in store[key] = nil }),
      ("put $k $k", { key, _, store in store[key] = key }),
      ("put ${k}=new 1", { key, _, store in store[key + "=new".utf8] = Array("1".utf8) }),
      ("cp $k ${k}=copy", { key, before, store in store[key + "=copy".utf8] = before[key] }),
      ("txn if version($k) > 0 then put $k seen", { key, _, store in store[key] = Array("seen".utf8) }),
    ]
  }

  @Test("A listed directory is that directory, whatever its name", arguments: ["/d/", "d/"])
  func directories(root: String) async throws {
    let names = ["*", "..", ".", "a b", "-x", "a@2", "a\nb", "[a]"].map { "\(root)\($0)/" }
    let prompt = try await AnsweredPrompt(keys: names.map { $0 + "old" })
    try await prompt.type("cd \(root)\nls | each t put $t/new 2", answering: "y")
    #expect(Set(try await prompt.contents) == Set(names.flatMap { [$0 + "old=1", $0 + "new=2"] }))
    try await prompt.type("ls | each t assert count($t) = 2\nls | each t del -r $t", answering: "y")
    #expect(try await prompt.contents == [])
  }

  private static func contents(of etcd: EtcdNode) async throws -> Store {
    Dictionary(
      uniqueKeysWithValues: try await etcd.range(RangeRequest(.all)).kvs.map { (Array($0.key), Array($0.value)) })
  }
}
