import Essentials

/// One word of a typed line: the bytes that its quotes and escapes stand for, and its position.
///
/// A word consists of bytes because keys and values do. A name or a number is read from its text.
public struct Word: Sendable, Equatable {
  public var bytes: [UInt8]
  /// The start of the word, counted from 1. The column counts bytes, as compilers do.
  public var line: Int
  public var column: Int
  /// The bytes of the input that the word was read from, with its quotes. Empty for a word that etch has made.
  package var span = 0..<0
  public var origin: Origin
  /// True for a word of an alias's definition. It has the position and the span of the alias's name.
  package var isFromAlias = false
  /// True if the last byte is outside quotes, like the `;` in `'a b';`.
  public var endsBare: Bool
  /// The rarely used properties. They are boxed, and nil for most words, which makes words cheaper to copy.
  private var marks: Marks.Box?

  struct Marks: Sendable, Equatable {
    indirect enum Box: Equatable { case of(Marks) }

    var quotedSource: [UInt8]?
    var losesCharacters = false
    var tracedValues: [TracedValue] = []
    var variableName: String?
    var variableParts: [Range<Int>] = []
    var expansions: [ExpansionPlace] = []
    var flaw: InsertedValue.Flaw?
    var revision: Int64?
    var valueParts: [Range<Int>] = []
    var itemParts: [ItemPart] = []
    var bareSymbols: [Bool]?
    var followingText: FollowingText.Box?
  }

  /// The source text after an operator, which may be for the system shell.
  package struct FollowingText: Sendable, Equatable {
    /// Keeps the marks small, which are copied for each word with a quote or a variable.
    indirect enum Box: Equatable { case of(FollowingText) }

    /// Up to the end of the statement's last word.
    package var words: ArraySlice<UInt8>
    /// A comment, and the lines of here-documents. Only a statement's first operator has them.
    package var rest: ArraySlice<UInt8>

    package init(words: ArraySlice<UInt8>, rest: ArraySlice<UInt8> = []) {
      self.words = words
      self.rest = rest
    }
  }

  /// Set for `|`, `>`, `>>` and `<`.
  package var followingText: FollowingText? {
    get { if case .of(let marks)? = marks, case .of(let text)? = marks.followingText { text } else { nil } }
    set { unboxedMarks.followingText = newValue.map(FollowingText.Box.of) }
  }

  var unboxedMarks: Marks {
    get { if case .of(let marks)? = marks { marks } else { Marks() } }
    set { marks = newValue == Marks() ? nil : .of(newValue) }
  }

  /// The word as typed, if it has quotes or backslashes, or begins with JSON.
  public var quotedSource: [UInt8]? {
    get { if case .of(let marks)? = marks { marks.quotedSource } else { nil } }
    set { unboxedMarks.quotedSource = newValue }
  }

  /// The word as typed, if reading it dropped quotes or backslashes that were probably meant to stay: `C:\temp`.
  public var sourceIfLossy: [UInt8]? {
    if case .of(let marks)? = marks, marks.losesCharacters { marks.quotedSource } else { nil }
  }

  package mutating func markLostCharacters() { unboxedMarks.losesCharacters = true }

  /// The ranges of ``bytes`` in which `$NAME` can stand for a variable.
  public var variableParts: [Range<Int>] {
    get { if case .of(let marks)? = marks { marks.variableParts } else { [] } }
    set { unboxedMarks.variableParts = newValue }
  }

  /// A `$(…)`, `$((…))` or `${NAME:-…}`, whose source text is a part of ``bytes`` until it is replaced.
  package struct ExpansionPlace: Sendable, Equatable {
    package var range: Range<Int>
    /// True inside double quotes.
    package let isQuoted: Bool
    /// The position of the `$` in the input.
    package var line: Int
    package var column: Int

    package init(range: Range<Int>, isQuoted: Bool, line: Int, column: Int) {
      self.range = range
      self.isQuoted = isQuoted
      self.line = line
      self.column = column
    }
  }

  /// They are no part of the ``variableParts``.
  package var expansions: [ExpansionPlace] {
    get { if case .of(let marks)? = marks { marks.expansions } else { [] } }
    set { unboxedMarks.expansions = newValue }
  }

  /// The flaw of a value that is the whole word, or a segment of it.
  package var flaw: InsertedValue.Flaw? { if case .of(let marks)? = marks { marks.flaw } else { nil } }

  /// The revision of the command whose result is the whole word.
  package var revision: Int64? { if case .of(let marks)? = marks { marks.revision } else { nil } }

  /// The ranges of ``bytes`` that variables have filled. They are data, whatever characters they contain.
  public var valueParts: [Range<Int>] {
    get { if case .of(let marks)? = marks { marks.valueParts } else { [] } }
    set { unboxedMarks.valueParts = newValue }
  }

  /// Those of the ``valueParts`` that hold an item of `each`.
  package var itemParts: [ItemPart] {
    get { if case .of(let marks)? = marks { marks.itemParts } else { [] } }
    set { unboxedMarks.itemParts = newValue }
  }

  /// The values that were inserted from variables and are secret or were read from keys, once for each use.
  package var tracedValues: [TracedValue] {
    get { if case .of(let marks)? = marks { marks.tracedValues } else { [] } }
    set { unboxedMarks.tracedValues = newValue }
  }

  /// The name of the variable that has supplied the whole word; otherwise nil.
  package var variableName: String? {
    get { if case .of(let marks)? = marks { marks.variableName } else { nil } }
    set { unboxedMarks.variableName = newValue }
  }

  public var hasSecretVariable: Bool { tracedValues.contains { $0.isSecret(in: bytes) } }

  /// For each typed wildcard or `@`, whether it was outside quotes. If nil, ``isBare`` applies to all of them.
  var bareSymbols: [Bool]? {
    get { if case .of(let marks)? = marks { marks.bareSymbols } else { nil } }
    set { unboxedMarks.bareSymbols = newValue }
  }

  /// Set for a text with a `$` that has its own rules for variables, such as JSON or a here-document.
  public var template: Template?

  /// False if no `$` in the word can stand for a variable or an expansion.
  public var mayHaveVariables: Bool {
    if template != nil { return true }
    guard case .of(let marks)? = marks else { return false }
    return !marks.variableParts.isEmpty || !marks.expansions.isEmpty
  }

  public enum Template: Sendable {
    case json
    /// JSON with a variable in the place of a value: `{"port": $port}`.
    case jsonWithBareVariables
    /// A here-document, or an unquoted word in the lines that a command reads.
    case text
    /// A string in double quotes in the lines of a transaction. Its ``variableParts`` are already known.
    case string
  }

  /// How the word was written. Quotes don't keep a word from being a flag. A here-document, and a word that
  /// begins with the value of a variable, is never a flag, even if it starts with a dash.
  public enum Origin: Sendable, Equatable { case bare, quoted, hereDocument, variable }

  public init(_ bytes: [UInt8], line: Int = 1, column: Int = 1, origin: Origin = .bare, endsBare: Bool? = nil) {
    self.bytes = bytes
    self.line = line
    self.column = column
    self.origin = origin
    self.endsBare = endsBare ?? (origin == .bare)
  }

  public init(_ text: String, line: Int = 1, column: Int = 1) {
    self.init(Array(text.utf8), line: line, column: column)
  }

  public var data: Data { bytes.withUnsafeBytes { Data($0) } }

  /// The word as text, with U+FFFD for bytes that are not UTF-8.
  public var text: String { String(decoding: bytes, as: UTF8.self) }

  /// The word for an error message: escaped where it would disturb a terminal, and shortened.
  public var shown: String { Quoting.shown(bytes) }

  /// True if the word comes from etch's command line, so that the calling shell has already removed its quotes.
  /// Such a word is marked by being `bare` without `endsBare`, a combination that the tokenizer never produces.
  public var isFromCommandLine: Bool { origin == .bare && !endsBare }

  /// True if the word is this keyword. A quoted word never is.
  package func isKeyword(_ name: String) -> Bool { origin == .bare && bytes.elementsEqual(name.utf8) }

  /// True if both come from the same typed word, even if one has been expanded since.
  public func hasPosition(of other: Word) -> Bool { line == other.line && column == other.column }

  public var looksLikeFlag: Bool {
    bytes.count > 1 && bytes[0] == UInt8(ascii: "-") && (origin == .bare || origin == .quoted)
  }
}
