import ShellFlags
import ShellLanguage

// A line that ends in `&&`, `||` or `|` is rejected, unless that word is a value. Otherwise `get /a &&` would succeed
// with `&&` as the end of a range, and the next line would run unconditionally.
extension CommandTable {
  /// True if the command's last word is a value, a pattern or other text, which may look like an operator.
  func takesAsText(_ last: Word, in parsed: Parsed) -> Bool {
    let command = parsed.command
    if let flag = command.flags.first(where: { parsed.flags.word(of: $0) == last }) { return flag.kind == .text }
    guard parsed.words.last == last else { return false }
    switch command.syntax {
    case .literal, .definition:
      return true
    case .programAfterDashes:
      return parsed.wordsBeforeDashes != nil
    case .comparisons:
      guard let sign = parsed.words.dropLast().last?.bytes.last else { return false }
      return "=<>".utf8.contains(sign)
    case .requests:
      // Only the transaction's last request matters.
      let separator = parsed.words.lastIndex { $0.endsInSemicolon || $0.isKeyword("then") || $0.isKeyword("else") }
      var words = parsed.words
      if let separator { words.removeSubrange(...separator) }
      guard let request = try? parse(words, globals: []), request.command.syntax == .usual else { return false }
      return takesAsText(last, in: request)
    case .usual, .wrapper, .assignment, .quotation:
      let parameter = command.parameter(at: parsed.words.count - 1)
      return parameter.kind == .value || parameter.kind == .text || parameter.isPattern
    }
  }
}
