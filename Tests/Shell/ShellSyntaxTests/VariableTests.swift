import Testing

@testable import ShellLanguage

@Suite("Variables in words")
struct VariableTests {
  private static let values = ["a": "1", "ab": "2", "a_revision": "7", "dash": "--prefix", "two": "x y"]

  /// The words with their variables replaced, after reading the line in pieces of `size` bytes.
  private static func words(_ line: String, piece size: Int = .max) throws -> [Word] {
    try TokenizerTests.statements(Array(line.utf8), piece: size)[0].words.map { word in
      var word = word
      try word.replace(word.references) { Array((values[$0] ?? "").utf8) }
      return word
    }
  }

  @Test(
    "They are replaced outside quotes and in double quotes, and end where a name or a quote ends",
    arguments: [
      ("$a", "1"), ("/x/$a/y", "/x/1/y"), ("$a$ab", "12"), ("${a}b", "1b"), ("\"$a\"b", "1b"), ("$a\"b\"", "1b"),
      ("\"x $a y\"", "x 1 y"), ("--lease=$a", "--lease=1"), ("mod(/k)=$a_revision", "mod(/k)=7"), ("$two", "x y"),
      ("'$a'", "$a"), ("'$a'$ab", "$a2"), ("\\$a", "$a"), ("\"\\$a\"", "$a"), ("$'$a'", "$a"), ("a$", "a$"),
      ("$1", "$1"), ("$", "$"),
      ("$\"a\"", "$a"), ("${a", "${a"), ("${a:-b}", "${a:-b}"), ("$-a", "$-a"), ("\"a\\\n$a\"", "a1"),
      ("{\"x\":\"$a\"}", "{\"x\":\"$a\"}"), ("{x$a", "{x1"), ("'\"'$a'\"'", "\"1\""),
    ])
  func replaced(typed: String, expected: String) throws {
    for size in [1, 2, Int.max] {
      #expect(try Self.words("put \(typed) end", piece: size).map(\.text) == ["put", expected, "end"])
    }
  }

  @Test("A value is never a flag")
  func values() throws {
    #expect(try Self.words("get $dash")[1].looksLikeFlag == false)
    #expect(try Self.words("get --lease=$a")[1].looksLikeFlag)
  }

  @Test("The lines of a here-document stay as they are")
  func hereDocument() throws {
    #expect(try Self.words("put $a <<$E\n$a\n$E\n").map(\.text) == ["put", "1", "$a\n"])
  }
}
