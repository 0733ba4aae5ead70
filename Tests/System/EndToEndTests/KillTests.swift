import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(5))) struct KillTests {
  @Test("Acknowledged writes survive repeated kill -9")
  func killing() async throws {
    var generator = SeededGenerator(seed: TestSeed.make())
    let folder = TemporaryFolder()
    var answered = 0
    for _ in 0..<TestTier.count(everyday: 2, merge: 4) {
      let stopAfter = answered + Int.random(in: 1..<300, using: &generator)
      answered = try run(on: folder.file("data"), from: answered, killedAfter: stopAfter)
      #expect(answered >= stopAfter)
      let node = try EtcdNode.boot(NodeConfiguration(.folder(folder.file("data"))))
      let keys = Set(try await node.range(RangeRequest("k", "l")).kvs.map { String(decoding: $0.key, as: UTF8.self) })
      for number in 0..<answered { #expect(keys.contains("k\(number)")) }
      await node.close()
    }
  }

  /// Puts keys through a shell, and kills it after a number of acknowledged writes.
  ///
  /// - Returns: the number of all acknowledged writes.
  private func run(on dataDirectory: String, from first: Int, killedAfter count: Int) throws -> Int {
    let shell = try Conversation(Program.etch, ["--data-dir", dataDirectory])
    let lines = (first..<first + 1000).map { "put k\($0) \(String(repeating: "v", count: 100))\n" }.joined()
    try shell.write(String(lines.prefix(60_000)))
    var answered = first
    while answered < count {
      answered += try shell.answer { !$0.isEmpty }.count { $0 == UInt8(ascii: "\n") }
    }
    let rest = try shell.end(by: SIGKILL).stdout
    return answered + rest.count { $0 == UInt8(ascii: "\n") }
  }
}
