import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellSyntax

@Suite("Words are split as by a POSIX shell")
struct TokenizerTests {
  /// Splits `input`, which arrives in pieces of `size` bytes.
  static func statements(_ input: [UInt8], piece size: Int = .max) throws -> [Statement] {
    var tokenizer = Tokenizer()
    var found: [Statement] = []
    var start = 0
    while start < input.count {
      let end = size < input.count - start ? start + size : input.count
      let piece = Array(input[start..<end])
      var position = 0
      try piece.withUnsafeBufferPointer { buffer in
        while let statement = try tokenizer.next(buffer, &position) { found.append(statement) }
      }
      start = end
    }
    if let last = try tokenizer.finish() { found.append(last) }
    return found
  }

  @Test("A quote that is never closed doesn't take more than 64 MiB")
  func statementLimit() {
    let input = Array("put a '".utf8) + [UInt8](repeating: UInt8(ascii: "x"), count: 65 << 20)
    let error = #expect(throws: ShellError.self) { try Self.statements(input, piece: 1 << 19) }
    #expect(error?.message == "a statement cannot be longer than 64 MiB")
  }

  @Test(
    "The text after a pipe or a redirection is kept as typed, in pieces of any size",
    arguments: [
      ("get a | jq '.b' > 'c d'", 2, "jq '.b' > 'c d'"), ("put a <\n", 2, ""), ("put a '|' b", nil, ""),
      ("echo a|b |c", nil, ""), ("ls >> \"$HOME/x\" # as typed\nls", 1, "\"$HOME/x\" # as typed"),
      ("put a {x | cat {\n", 3, "cat {"), ("put {\"a\": \"b | c\"} | cat {\"d\":1}", 2, "cat {\"d\":1}"),
      ("> a", nil, ""), ("put k <<E > f\ntouch x\nE\n", 3, "f\n"), ("get a | tr a\rb c\r\nls\r\n", 2, "tr a\rb c"),
      ("get a | cat\r", 2, "cat"), ("put <<A | cat <<B\r\n1\r\nA\r\n2\r\nB\r\n", 2, "cat <<B\n2\nB"),
    ])
  func tails(text: String, index: Int?, tail: String) throws {
    for size in [1, 3, Int.max] {
      let words = try Self.statements(Array(text.utf8), piece: size)[0].words
      #expect(words.firstIndex { $0.followingText != nil } == index)
      let found = index.flatMap { words[$0].followingText }.map { ($0.words + $0.rest).withLineFeeds } ?? []
      #expect(String(decoding: found.trimmingPrefix(" ".utf8), as: UTF8.self) == tail)
    }
  }

  @Test(
    "A final carriage return ends the line, as `$(cat FILE)` leaves it of a CRLF",
    arguments: [
      ("put b 2\r", "2"), ("put b '2'\r", "2"), ("put b 2 \r", "2"), ("put b '2\r'", "2\r"), ("put b [2]\r", "[2]"),
    ])
  func finalCarriageReturn(text: String, value: String) throws {
    #expect(try Self.words(text) == [["put", "b", value]])
  }

  static func words(_ text: String) throws -> [[String]] {
    try statements(Array(text.utf8)).map { $0.words.map(\.text) }
  }

  private static let splitLines: [(text: String, words: [[String]])] = [
    (#"put a b"#, [["put", "a", "b"]]),
    ("  put\ta   b  \n\n\nget a\n", [["put", "a", "b"], ["get", "a"]]),
    (#"put 'a b' "c d""#, [["put", "a b", "c d"]]),
    (#"put a"b"'c'd"#, [["put", "abcd"]]),
    (#"put '' """#, [["put", "", ""]]),
    (#"put "say \"hi\" \\ \n $x""#, [["put", #"say "hi" \ \n $x"#]]),
    (#"put 'back\slash' it\'s a\ b"#, [["put", #"back\slash"#, "it's", "a b"]]),
    (
      #"put $'tab\tquote\'nul-free\x41\101\u00e9\U0001F600\\' $x $"#, [["put", "tab\tquote'nul-freeAAé😀\\", "$x", "$"]]
    ),
    ("get a # a comment 'with a quote\nget b#c", [["get", "a"], ["get", "b#c"]]),
    ("# only a comment", []),
    ("put a \\\n  b\nget a", [["put", "a", "b"], ["get", "a"]]),
    ("put a\\\nb c", [["put", "ab", "c"]]),
    ("put a \\\r\n  b\\\r\nc\r\nget a", [["put", "a", "bc"], ["get", "a"]]),
    ("put \"one\\\r\nline\" \"\\\r\" \\\ra", [["put", "oneline", "\\\r", "\ra"]]),
    ("put a 'two\nlines'", [["put", "a", "two\nlines"]]),
    ("put a \"one\\\nline\"", [["put", "a", "oneline"]]),
    ("put a <<EOF\none\n  two # no comment\nEOF\nget a", [["put", "a", "one\n  two # no comment\n"], ["get", "a"]]),
    ("put a <<-'E F'\n\t\tone\n\tE F\n", [["put", "a", "one\n"]]),
    ("put a <<-EOF\n\tone\n\tEOF", [["put", "a", "one\n"]]),
    ("put <<A <<B\nkey\nA\nvalue\nB", [["put", "key\n", "value\n"]]),
    ("put a <<EOF\nEOF\n", [["put", "a", ""]]),
    ("put a b\r\nget a\r\n", [["put", "a", "b"], ["get", "a"]]),
    ("!ls 'a | wc # -l &\nget !a\n  !\n", [["!", "ls 'a | wc # -l &"], ["get", "!a"], ["!"]]),
    ("!ls \\\r\n!x", [["!", "ls !x"]]),
    ("put a <<EOF\r\nx\r\nEOF\r\n", [["put", "a", "x\n"]]),
    ("put a <<EOF\r\nx\r\nEOF\r", [["put", "a", "x\n"]]),
    ("put a\rb c\r", [["put", "a\rb", "c"]]),
    (#"put /a {"port":8080} {"a b": [1, "}"]}"#, [["put", "/a", #"{"port":8080}"#, #"{"a b": [1, "}"]}"#]]),
    (#"txn put a {"x": "C:\\t"}; put b ["y"]"#, [["txn", "put", "a", #"{"x": "C:\\t"};"#, "put", "b", #"["y"]"#]]),
    (
      "put a {b c}\nput [ {\nput [ -f 'x' ]\n",
      [["put", "a", "{b", "c}"], ["put", "[", "{"], ["put", "[", "-f", "x", "]"]]
    ),
    ("put a {\n  \"x\": [1,\n2]} b", [["put", "a", "{\n  \"x\": [1,\n2]}", "b"]]),
    ("put c {\nget d", [["put", "c", "{"], ["get", "d"]]),
    ("put a [\n true,\nfalse\n]\nget b", [["put", "a", "[\n true,\nfalse\n]"], ["get", "b"]]),
    (
      "put a [\n -1,\n 2\n] [null,\ntrue] [1,\nnull ]",
      [["put", "a", "[\n -1,\n 2\n]", "[null,\ntrue]", "[1,\nnull ]"]]
    ),
    ("put a {\n\"ports\": [\n80,\ntrue\n]\n}", [["put", "a", "{\n\"ports\": [\n80,\ntrue\n]\n}"]]),
    (
      "put a [\n  txn get b\nput a [\ntruex\nput a {\nnodes\n",
      [["put", "a", "["], ["txn", "get", "b"], ["put", "a", "["], ["truex"], ["put", "a", "{"], ["nodes"]]
    ),
    ("put {'x\ny'} [\\\n1]", [["put", "{x\ny}", "[1]"]]),
    ("put 'a' '<<EOF' \\<<EOF", [["put", "a", "<<EOF", "<<EOF"]]),
  ]

  @Test(arguments: splitLines)
  func splits(_ input: String, into expected: [[String]]) throws {
    #expect(try Self.words(input) == expected)
  }

  @Test("The result does not depend on how the input is cut into pieces", arguments: [1, 2, 3, 7])
  func inPieces(size: Int) throws {
    let text = """
      put 'a b' "c \\"d\\"" $'\\x00\\101\\u00e9' \\
        e\\ f <<EOF # comment
      one
      two
      EOF
      put [
        trace
      put {"a": "b c"} {d 'e f} [1
      g' [h]{"i": 1} {
        "j": [
      1]
      } k
      watch /a/ \\\r
        --prefix &\r
      get caf\u{e9}

      """
    let whole = try Self.statements(Array(text.utf8))
    #expect(whole.count == 6)
    #expect(try Self.statements(Array(text.utf8), piece: size) == whole)
  }

  @Test(
    "A word that would lose quotes or backslashes is kept as typed, unless a shell user would have written it so",
    arguments: [
      (#"C:\temp\new"#, #"C:\temp\new"#), (#"\\server\share"#, #"\\server\share"#),
      (#"{port:"x y"}"#, #"{port:"x y"}"#),
      (#"{"a";1}"#, #"{"a";1}"#), (#"--value={"a":1}"#, #"--value={"a":1}"#), (#"<a>"x"</a>"#, #"<a>"x"</a>"#),
      (#"{"a":1}{"b":2}"#, #"{"a":1}{"b":2}"#), (#"$'x'\t"#, #"$'x'\t"#),
      (#"a"b c"d"#, nil), (#"--key="a b""#, nil), (#"it\'s\ \$5"#, nil), (#"'{"a":"'"80"'"}'"#, nil),
      (#"C:\\temp"#, nil),
      (#"{"a":1}"#, nil), (#""host":"port""#, nil), ("<<'E'\nE", nil),
    ])
  func verbatim(_ word: String, _ expected: String?) throws {
    let words = try Self.statements(Array("x \(word)\n".utf8))[0].words
    #expect(words.count == 2)
    #expect(words[1].sourceIfLossy.map { String(decoding: $0, as: UTF8.self) } == expected)
  }

  @Test func wordsAreBytes() throws {
    let found = try Self.statements(Array("put k $'a\\x00\\xff'".utf8) + [0xFE])
    #expect(found[0].words[2].bytes == [0x61, 0, 0xFF, 0xFE])
  }

  @Test func wordsKnowWhereTheyWereTyped() throws {
    let found = try Self.statements(Array("\n  put 'a b' \\\n   c\nget d".utf8))
    #expect(found[0].words.map(\.line) == [2, 2, 3])
    #expect(found[0].words.map(\.column) == [3, 7, 4])
    #expect(found[1].words.map(\.line) == [4, 4])
    #expect(found[0].line == 2)
  }

  @Test func aTrailingAmpersandSendsToTheBackground() throws {
    let found = try Self.statements(Array("watch a &\nput a &b\nput a '&'\n&".utf8))
    #expect(found.map(\.isBackground) == [true, false, false, false])
    #expect(found.map(\.words.count) == [2, 3, 3, 1])
  }

  @Test(
    "The tokenizer reports an open quote or here-document",
    arguments: [
      ("put 'a", Tokenizer.Opening.quote("'")), ("put \"a", .quote("\"")), ("put a \\\n", .continuation),
      ("put a <<EOF\nx\n", .hereDocument("EOF")), ("put $'a", .quote("'")),
    ])
  func opening(_ input: String, _ expected: Tokenizer.Opening) throws {
    var tokenizer = Tokenizer()
    var position = 0
    let statement = try Array(input.utf8).withUnsafeBufferPointer { try tokenizer.next($0, &position) }
    #expect(statement == nil)
    #expect(tokenizer.opening == expected)
  }

  @Test("After an error, the next line is read", arguments: ["put $'\\q' 'x", "put a <<", "put a <<\r", "put $'x\\"])
  func readsOn(wrongLine: String) throws {
    var tokenizer = Tokenizer()
    var position = 0
    Array("\(wrongLine)\nget a\n".utf8).withUnsafeBufferPointer { buffer in
      #expect(throws: ShellError.self) { try tokenizer.next(buffer, &position) }
      #expect((try? tokenizer.next(buffer, &position))??.words.map(\.text) == ["get", "a"])
    }
  }

  @Test("At a prompt, a row after an open bracket doesn't run as a command", arguments: ["{\na: 1,\n", "[1,\ntx\n"])
  func openBracket(text: String) throws {
    var tokenizer = Tokenizer(isTyped: true)
    var position = 0
    Array("put a \(text)".utf8).withUnsafeBufferPointer { buffer in
      let error = #expect(throws: ShellError.self) { try tokenizer.next(buffer, &position) }
      #expect(error?.message.hasPrefix("the opening bracket is never closed") == true)
    }
  }

  @Test(
    "The last word of a line keeps its variables",
    arguments: [
      ("put /a $v", "$v"), ("put /a /x/$v/$w ", "/x/$v/$w"), ("put /a \"a $v\"", "\"a $v\""), ("put /a '$v'", "'$v'"),
      ("put /a \"$v\"x", "\"$v\"x"), ("put /a '$x '\"$v\\\"\"", "'$x '\"$v\"'\"'"), ("put /a b # $v", "b"),
    ])
  func lastWord(line: String, expected: String) {
    #expect(CommandTable.standard.parser.lastWord(of: line) == expected)
  }

  @Test(
    "Quoted words are read back unchanged",
    arguments: [
      "# it's ' #", "<<it's",
      "a", "", "a b", "it's", "it's $x", "say \"it's\"", "a\nb", "#x", "&", "<<EOF", "$x", "back\\slash", "caf\u{e9}",
      "a\u{0}b",
      "\u{7f}",
      "a\u{200b}b", "-x", "`", "日本", "{", "[1", "[1]", "{}x", "–x", "“x", "it’s",
    ])
  func quotes(_ text: String) throws {
    let line = "put " + Quoting.quoted(Array(text.utf8))
    #expect(!line.contains("\n"))
    #expect(try Self.words(line) == [["put", text]])
  }

  @Test(
    "JSON with a typo that leaves its end clear stays as it was typed",
    arguments: [#"{"a": 10.0.0.1}"#, #"{"a": "\d+"}"#, #"{"a": 1,}"#, #"["a", ]"#, "{\"a\": \"x\ty\"}"])
  func slips(_ text: String) throws {
    #expect(try Self.words("put k " + text) == [["put", "k", text]])
  }

  @Test func bytesThatAreNoTextAreQuotedToo() throws {
    let bytes: [UInt8] = [0xFF, 0x27, 0x5C, 0x00, 0x41]
    #expect(try Self.statements(Array(Quoting.quoted(bytes).utf8))[0].words[0].bytes == bytes)
  }
}
