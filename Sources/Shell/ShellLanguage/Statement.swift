/// A command as typed: its words, and whether a trailing `&` sends it to the background.
public struct Statement: Sendable, Equatable {
  public var words: [Word]
  public var isBackground: Bool
  /// True for the command in a line that was written for Bash, whose quotes insert a variable without escapes.
  package var isForBash = false
  /// The first line of the statement, counted from 1.
  public var line: Int
  /// The part from the first pipe or redirection on; nil if there is none.
  public var tail: Tail?
  /// True if a comment follows whose `#` has no space after it, as in `put /color #ff0000`.
  public var hasGluedComment = false
  /// True if the prompt has joined lines after a ``trailingOperator``.
  public var isJoined = false

  public init(words: [Word], isBackground: Bool = false, line: Int = 1, tail: Tail? = nil) {
    self.words = words
    self.isBackground = isBackground
    self.line = line
    self.tail = tail
  }

  /// The `&&`, `||` or `|` at the end, after which a system shell would read another line.
  public var trailingOperator: Word? {
    guard words.count > 1, let last = words.last, last.joinsCommands else { return nil }
    return last
  }

  /// The part of a statement that begins with an unquoted `|`, `>`, `>>` or `<`.
  ///
  ///     get /app | jq '.port' > port        words  [get] [/app] [|] [jq] [.port] [>] [port]
  ///                                         tail   from word 2 on, "jq '.port' > port"
  ///
  /// The tail's words also remain in ``Statement/words``, because a command may treat them as ordinary arguments.
  public struct Tail: Sendable, Equatable {
    public enum Operator: String, Sendable { case pipe = "|", write = ">", append = ">>", read = "<" }

    public var kind: Operator
    /// The position of the operator among the words.
    public var index: Int
    /// The text after the operator as typed, for the system shell.
    public var text: [UInt8] = []

    public init(kind: Operator, index: Int) {
      self.kind = kind
      self.index = index
    }
  }
}

extension Word {
  /// True for `&&`, `||` and `|` outside quotes.
  public var joinsCommands: Bool {
    bytes.count <= 2 && isBare && valueParts.isEmpty && ["&&", "||", "|"].contains(text)
  }
}

extension UInt8 {
  /// True for `|`, `<` and `>`. This runs for every byte of a script's keys, where a search in a string is too slow.
  package var isOperatorSign: Bool {
    self == UInt8(ascii: "|") || self == UInt8(ascii: "<") || self == UInt8(ascii: ">")
  }
}
