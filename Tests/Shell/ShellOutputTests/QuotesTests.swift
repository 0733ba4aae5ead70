import Documents
import Foundation
import GoText
import TestSupport
import Testing

@testable import ShellOutput

@Suite("Bytes between quotes")
struct QuotesTests {
  @Test("Copying runs gives the text of the function on strings, or nothing where that has none")
  func sameAsStrings() {
    var random = SeededGenerator(seed: TestSeed.make())
    let pieces =
      ["plain", "\"", "\\", "\n", "\0", "\u{7f}", "<", "é", "😀", "\u{2028}", "\u{9b}"].map { Array($0.utf8) } + [
        [0xff], [0xc3],
      ]
    for _ in 0..<500 {
      let bytes = (0..<Int.random(in: 0...6, using: &random)).flatMap { _ in pieces.randomElement(using: &random)! }
      let text = String(validating: bytes, as: UTF8.self)
      let forms: [(Quotes, String?)] = [
        (.goJSON, text.map(GoValue.json)), (.json, text.map(GoValue.readableJSON)), (.go, GoValue.quoted(bytes)),
      ]
      for (quotes, expected) in forms {
        var out = ByteWriter()
        out.text("before")
        let isWritten = out.text(Data(bytes), in: quotes)
        #expect(isWritten == (expected != nil))
        #expect(out.bytes == Array(("before" + (expected ?? "")).utf8))
      }
    }
  }
}
