import ShellLanguage

/// The words of a line as they were typed, and whether a trailing `&` sends it to the background.
public struct Statement: Sendable, Equatable {
  /// Where a command stands, which decides how strictly its words are read.
  package enum Position: Sendable {
    case line
    /// In the body of `if`, a loop or braces.
    case block
    /// After `if`, `elif`, `while` or `until`, where a name that etch doesn't know is a program.
    case condition
  }

  public var words: [Word]
  public var isBackground: Bool
  /// True for the command in a line that was written for Bash, whose quotes insert a variable without escapes.
  package var isForBash = false
  /// True if a program may have written the line, with data in double quotes. A `$(…)` in that data must not run, and a
  /// `$NAME` must not read the environment.
  package var mayBeGenerated = false
  package var position = Position.line
  /// The first line of the statement, counted from 1.
  public var line: Int
  /// True if a comment follows whose `#` has no space after it, as in `put /color #ff0000`.
  public var hasGluedComment = false

  public init(words: [Word], isBackground: Bool = false, line: Int = 1) {
    self.words = words
    self.isBackground = isBackground
    self.line = line
  }

  /// The `&&`, `||` or `|` at the end, after which a system shell would read another line.
  public var trailingOperator: Word? {
    guard words.count > 1, let last = words.last, last.joinsCommands else { return nil }
    return last
  }

  /// The words before the first `|`, `>`, `>>` or `<`, where a system shell would end the command.
  package var commandWords: [Word] { Array(words[..<commandEnd]) }

  /// The pipe and the redirections as a system shell would read them. The command may take the operators as text.
  package var redirections: Redirections { Redirections(words[commandEnd...]) }

  var commandEnd: Int { words.dropFirst().firstIndex { $0.sign != nil } ?? words.count }

  /// True if no word has a variable, or anything that a ``TextRule`` examines. The words are then all that there is to
  /// know about a command that runs no other.
  package var isPlain: Bool {
    guard !isBackground, position == .line, !words.mayHaveVariables else { return false }
    return words.indices.allSatisfy { Word.hasPlainEdges(words[$0].bytes) || words[$0].isPlain }
  }
}

/// Decides whether the next line belongs to a statement that has a ``Statement/trailingOperator``.
public typealias LineContinuation = @Sendable (Statement) -> Bool

extension Word {
  /// A quick test that spares most words a copy.
  fileprivate static func hasPlainEdges(_ bytes: [UInt8]) -> Bool {
    func isPlain(_ byte: UInt8) -> Bool { byte == UInt8(ascii: "/") || isNameCharacter(byte) }
    return bytes.count > 1 && isPlain(bytes[0]) && isPlain(bytes[1]) && isPlain(bytes[bytes.count - 1])
  }

  fileprivate var isPlain: Bool {
    if mayBeShellSyntax { return false }
    guard endsBare, let last = bytes.last else { return !endsInEscapedBlank }
    return !last.isOperatorSign && last != UInt8(ascii: ";") && last != UInt8(ascii: "&")
  }
}
