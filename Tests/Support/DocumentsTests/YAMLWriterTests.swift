import Documents
import TestSupport
import Testing

@Suite("Writing YAML")
struct YAMLWriterTests {
  private var random = SeededGenerator(seed: TestSeed.make())

  private static let words =
    "--- ... null No false y off ~ << = 0x 0o7 1e3 12:30 2024- .inf é 😀 \u{85} \u{9f} \u{a0} \u{301} \u{2028} \u{2029} "
    + "\u{d7ff} \u{e000} \u{feff} \u{fffd} \u{fffe} \u{10ffff}"
  private static let pieces: [[[UInt8]]] = [
    "aa  \n\n:#-?'1_.".utf8.map { [$0] }, "ab \n".utf8.map { [$0] }, (0...0x88).map { [$0] },
    words.utf8.split(separator: 0x20).map(Array.init),
  ]

  private mutating func number(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }

  private mutating func text() -> [UInt8] {
    // Around the longest simple key, as text and in Base64.
    let padding = [UInt8](repeating: 0x61, count: number(0...9) == 0 ? number(85...130) : 0)
    return padding + (0..<number(0...4)).flatMap { _ in Self.pieces[number(0...3)].randomElement(using: &random)! }
  }

  private mutating func document(depth: Int) -> Document {
    switch number(0...(depth == 0 ? 2 : 6)) {
    case 0: .plain(String(decoding: text(), as: UTF8.self))
    case 1, 2: .text(text())
    case 3, 4: .list((0..<number(0...3)).map { _ in document(depth: depth - 1) })
    default: .map((0..<number(0...3)).map { _ in Document.Member(text(), document(depth: depth - 1)) })
    }
  }

  @Test("The text is that of libyaml, byte for byte")
  mutating func likeLibYAML() throws {
    for _ in 0..<TestTier.count(everyday: 2000, merge: 20_000) {
      let document = document(depth: 3)
      let expected = LibYAMLWriter().text(of: document)
      try #require(document.yaml == expected, "\(String(decoding: expected, as: UTF8.self).debugDescription)")
      try #require(document.sortedYAML == document.sorted.yaml)
    }
  }
}
