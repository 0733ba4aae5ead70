import Documents
import Foundation
import TestSupport
import Testing

@testable import KeyCommands
@testable import ShellLanguage

@Suite("A value on its way through the editor")
struct EditedValueTests {
  @Test(
    "JSON is laid out, and stored with the spacing and the digits that it had",
    arguments: [
      #"{"a":1.10,"b":[1,{"c":"x, y: \u00e9"}],"d":{}}"#, #"{"a": 1.10, "b": [1, {"c": "x"}]}"#,
      #"{ "a": 1.10, "b": [ 1, 2 ] }"#, "{\"a\":1.10}\n", "[1.10]",
    ])
  func spacing(stored: String) throws {
    let value = try EditedValue(stored.data, of: Word("k"), decodes: true)
    let text = String(decoding: value.text, as: UTF8.self)
    #expect(text.contains("\n  ") && value.suffix == ".json")
    #expect(
      try value.value(afterEdit: text.replacing("1.10", with: "2.20").data)
        == stored.replacing("1.10", with: "2.20").data)
    #expect(try value.value(afterEdit: text.replacing("\n", with: "\n\n").data) == stored.data)
    #expect(throws: Document.Flaw.self) { try value.value(afterEdit: text.replacing("1.10", with: "1.10,,").data) }
    #expect(try EditedValue(stored.data, of: Word("k"), decodes: false).text == stored.data)
  }

  @Test(
    "Two edits are merged, and marked where they meet",
    arguments: [
      ("a b c d", "A b c d", "a b c D", "A b c D"), ("a b", "A b", "a B", "A B"), ("a b c", "b c", "a b c d", "b c d"),
      ("a b", "a B", "a B", "a B"), ("a b c", "a X c", "a Y c", "a <<<<<<<_yours X ======= Y >>>>>>>_theirs c"),
    ])
  func merge(base: String, yours: String, theirs: String, merged: String) {
    func text(_ words: String) -> Data { words.replacing(" ", with: "\n").replacing("_", with: " ").data }
    let result = LineMerge.merged(text(yours), text(theirs), from: text(base))
    #expect(result == text(merged))
    #expect(LineMerge.firstMarkerLine(in: result) == (merged.contains("<") ? 2 : nil))
  }
}
