import Documents
import Testing

@Suite("Documents of YAML, JSON and CBOR")
struct DocumentTests {
  private func flaw(_ text: String) -> String? {
    #expect(throws: Document.Flaw.self) { try Document.all(inYAML: Array(text.utf8)) }?.text
  }

  @Test("Aliases can't make a small file huge", arguments: ["last: *a29", "? *a29\n: key"])
  func aliases(end: String) {
    let lines = (1..<30).map { "a\($0): &a\($0) [*a\($0 - 1), *a\($0 - 1), *a\($0 - 1)]\n" }
    #expect(flaw("a0: &a0 x\n" + lines.joined() + end) == "the aliases stand for more than 8 MiB")
  }

  @Test("Nesting is limited, also through aliases")
  func nesting() {
    let chain = "a0: &a0 x\n" + (1..<200).map { "a\($0): &a\($0) [*a\($0 - 1)]\n" }.joined()
    let closed = String(repeating: "[", count: 101) + String(repeating: "]", count: 101)
    for text in [chain, closed, String(repeating: "- ", count: 100_000)] {
      #expect(flaw(text) == "more than 100 mappings and lists are nested here")
    }
    #expect(flaw("a: &a [*a]") == "no value above has the anchor &a")
  }

  @Test(
    "A word without quotes means what it means to kubectl",
    arguments: [
      ("0644", .integer(420)), ("-0x10", .integer(-16)), ("1_000", .integer(1000)), ("08", .integer(8)),
      ("1e3", .real(1000)),
      ("Off", .bool(false)), ("~", .null), ("1.2.3", .text), ("-", .text), ("0x-1", .text), ("500m", .text),
      ("nan", .text),
    ] as [(String, Document.Meaning)])
  func meaning(word: String, expected: Document.Meaning) { #expect(Document.plain(word).meaning == expected) }

  @Test(
    "A text that another reader could take for something else gets quotes",
    arguments: ["", "no", "y", "null", "007", "1.10", "1e3", "12:30", "2024-01-02", "<<", "0xffffffffffffffffff"])
  func quotes(text: String) { #expect(Document.text(text.utf8).yaml == Array("\"\(text)\"\n".utf8)) }

  @Test("CBOR is read and written")
  func cbor() throws {
    let bytes = Document.cborMark + [0xa1, 0x41, 0x61, 0x85, 0x20, 0x19, 0x01, 0x00, 0xf9, 0x3e, 0x00, 0xf5, 0xf6]
    let document = try #require(Document(cbor: bytes[...]))
    #expect(try document.json() == #"{"a":[-1,256,1.5,true,null]}"#)
    #expect(try Document(cbor: document.cbor[...])?.json() == document.json())
    for size in bytes.indices { #expect(Document(cbor: bytes[..<size]) == nil) }
    #expect(Document(cbor: (Document.cborMark + repeatElement(0x81, count: 100_000))[...]) == nil)
  }
}
