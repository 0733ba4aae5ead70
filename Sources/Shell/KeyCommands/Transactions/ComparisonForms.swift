import ShellCore
import ShellLanguage

/// Lets the check of a script find a malformed `assert` or one-line `txn`, whatever its variables hold.
struct ComparisonForms: CommandOptions {
  init(_ arguments: borrowing some Arguments) throws {
    let words = arguments.words
    let isAssertion = arguments.command.syntax == .comparisons
    let takesCommand = arguments.command.flags.filter { $0.role == .command }.contains(where: arguments.flags.isGiven)
    guard let first = words.first, first.origin != .hereDocument, !takesCommand else { return }
    let comparisons: [ArraySlice<Word>]
    do throws(ShellError) {
      comparisons =
        isAssertion
        ? try OneLineTransaction.comparisons(in: words[...], after: first) : try OneLineTransaction(words).comparisons
    } catch {
      if words.contains(where: { !$0.valueParts.isEmpty && error.mayBeAt($0) }) { return }
      throw error
    }
    for words in comparisons { try Comparison.checkForm(of: words, isAssertion: isAssertion) }
  }
}
