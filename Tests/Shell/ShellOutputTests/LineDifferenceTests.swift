import Foundation
import TestSupport
import Testing

@testable import ShellOutput

@Suite(.timeLimit(.minutes(5)))
struct LineDifferenceTests {
  @Test("Applying a difference to the old text gives the new one")
  func lines() {
    var random = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<500 {
      func text() -> [Data] {
        (0..<Int.random(in: 1...30, using: &random)).map { _ in Data([UInt8.random(in: 97...100, using: &random)]) }
      }
      let old = text()
      var new = Bool.random(using: &random) ? text() : old
      new[Int.random(in: new.indices, using: &random)] = "new".data
      let newline = "\n".data
      let difference = LineDifference.lines(
        from: Data(old.joined(separator: newline)), to: Data(new.joined(separator: newline)))
      var rebuilt: [Data] = []
      var position = 0
      for line in difference {
        switch line {
        case .kept(let text):
          #expect(old[position] == text)
          rebuilt.append(text)
          position += 1
        case .removed(let text):
          #expect(old[position] == text)
          position += 1
        case .added(let text): rebuilt.append(text)
        case .skipped(let toOld, let toNew):
          rebuilt += old[position..<(toOld - 1)]
          position = toOld - 1
          #expect(rebuilt.count == toNew - 1)
        case .notCompared: Issue.record("short texts were not compared")
        }
      }
      rebuilt += old[position...]
      #expect(rebuilt == new)
    }
  }

  private func text(_ lines: [Int]) -> Data { lines.map(String.init).joined(separator: "\n").data }

  private func changeCount(_ lines: [LineDifference.Line]) -> Int {
    lines.count { line in
      switch line {
      case .removed, .added: true
      default: false
      }
    }
  }

  @Test("The edits are counted as the standard library counts them")
  func editCount() {
    var random = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<2000 {
      func lines() -> [Data] {
        let count = Int.random(in: 1...(Bool.random(using: &random) ? 4 : 30), using: &random)
        return (0..<count).map { _ in Data([UInt8.random(in: 0..<4, using: &random)]) }
      }
      let (old, new) = (lines(), lines())
      #expect(LineDifference.editCount(from: old[...], to: new[...]) == new.difference(from: old).count)
    }
  }

  @Test(
    "Long texts get as many marks as from diff --minimal",
    .enabled(if: FileManager.default.isExecutableFile(atPath: "/usr/bin/diff"), "needs diff"),
    arguments: [(2001, 1 << 30), (20_000, 1 << 30), (20_000, 5)])
  func minimal(length: Int, distinctLines: Int) async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    func line() -> Int { Int.random(in: 0..<distinctLines, using: &random) }
    let old = (0..<length).map { _ in line() }
    var new = [-1] + old.dropFirst().dropLast() + [-2]
    for _ in 0..<198 {
      let index = Int.random(in: new.indices, using: &random)
      if Bool.random(using: &random) { new.remove(at: index) } else { new.insert(line(), at: index) }
    }
    let folder = TemporaryFolder()
    for (name, lines) in [("old", old), ("new", new)] {
      try (text(lines) + "\n".data).write(to: URL(fileURLWithPath: folder.file(name)))
    }
    let expected = try await folder.bash("diff --minimal old new | grep -c '^[<>]'").text
    #expect("\(changeCount(LineDifference.lines(from: text(old), to: text(new))))\n" == expected)
  }

  @Test("Texts without a common line need no comparison")
  func unrelated() {
    let lines = LineDifference.lines(from: text([-1, -2]), to: text(Array(0..<100_000)))
    #expect(changeCount(lines) == 100_002 && !lines.contains(.notCompared))
  }

  @Test("Giving up is reported")
  func givingUp() {
    let lines = LineDifference.lines(from: text([-1, 7, -2]), to: text(Array(0..<100_000)))
    #expect(lines.first == .notCompared && changeCount(lines) == 100_003)
  }
}
