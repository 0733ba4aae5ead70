import Testing

@testable import ShellLanguage

@Suite("Variables in words")
struct VariableTests {
  private static let values = ["a": "1", "ab": "2", "a_revision": "7", "dash": "--prefix", "two": "x y"]

  /// The words with their variables replaced, after reading the line in pieces of `size` bytes.
  private static func words(_ line: String, piece size: Int = .max) throws -> [Word] {
    try TokenizerTests.statements(Array(line.utf8), piece: size)[0].words.map { word in
      var word = word
      let insertions = word.references.map { name, place in
        Word.Insertion(InsertedValue(Array((values[name] ?? "").utf8)), of: name, at: place)
      }
      try word.insert(insertions)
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

  @Test(
    "An expansion ends at its own bracket, and stays in its word as it was typed",
    arguments: [
      "$(get /a)", "$(get \"a )\" ')' $'\\')' \\))", "$(a $(b \"$(c)\") (d))", "$((1 + (2)))", "${a:-b c}",
      "${a#\"}\"}",
      "${a:-${b:-$(c })}}", "$(a |\n b)",
    ])
  func expansion(source: String) throws {
    for (before, after) in [("", ""), ("x", "$b"), ("\"", "\""), ("'y'\"$a ", " z\"")] {
      for size in [1, 2, Int.max] {
        let typed = before + source + after
        let words = try TokenizerTests.statements(Array("put \(typed) end".utf8), piece: size)[0].words
        try #require(words.count == 3, "\(typed)")
        #expect(words[1].expansions.map { Array(words[1].bytes[$0.range]) } == [Array(source.utf8)])
        #expect(words[1].expansions.map(\.isQuoted) == [before.contains("\"")])
        #expect(words[1].expansions.map(\.column) == [5 + before.count])
        #expect(words[1].quotedSource == Array(typed.utf8))
        #expect(words[1].references.map(\.name).joined() == (before + after).filter("ab".contains))
      }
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
