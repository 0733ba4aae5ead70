import ShellCore

/// Lets the check of a script find a malformed `assert` or one-line `txn`, whatever its variables hold.
struct ComparisonForms: CommandOptions {
  init(_ arguments: borrowing some Arguments) throws {
    let words = arguments.words
    let isAssertion = arguments.command.syntax == .comparisons
    let takesCommand = arguments.command.flags.filter { $0.role == .command }.contains(where: arguments.flags.isGiven)
    guard let first = words.first, first.origin != .hereDocument, !takesCommand else { return }
    let comparisons =
      isAssertion
      ? try OneLineTransaction.comparisons(in: words[...], after: first) : try OneLineTransaction(words).comparisons
    for words in comparisons { try Comparison.checkForm(of: words, takesNumbers: isAssertion) }
  }
}
