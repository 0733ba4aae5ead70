/// Tells the tokenizer what a `!` means at the start of a word other than a statement's first.
///
/// That depends on the commands, which the tokenizer doesn't know: `time !ls` runs a program, and `put key !ls` stores
/// text.
public struct SystemLineRule: Sendable {
  public enum Meaning: Sendable {
    case text
    /// The rest of the line is for the system shell.
    case systemLine
    /// Like `systemLine`, except that a `!` followed by a space and exactly one argument is two ordinary words.
    case systemLineIfAttached
  }

  /// For text that contains no nested commands.
  public static let firstWordOnly = SystemLineRule { _ in .text }

  public let meaning: @Sendable (_ precedingWords: [Word]) -> Meaning

  public init(_ meaning: @escaping @Sendable (_ precedingWords: [Word]) -> Meaning) { self.meaning = meaning }
}
