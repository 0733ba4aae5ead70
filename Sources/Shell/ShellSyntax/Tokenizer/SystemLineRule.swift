import ShellLanguage

/// Tells the tokenizer whether a `!` after a statement's first word gives the rest of the line to the system shell.
///
/// That depends on the commands, which the tokenizer doesn't know: `time !ls` runs a program, and `put key !ls` stores
/// text.
public struct SystemLineRule: Sendable {
  /// For text that contains no nested commands.
  public static let firstWordOnly = SystemLineRule { _ in false }

  public let applies: @Sendable (_ precedingWords: [Word]) -> Bool

  public init(_ applies: @escaping @Sendable (_ precedingWords: [Word]) -> Bool) { self.applies = applies }
}
