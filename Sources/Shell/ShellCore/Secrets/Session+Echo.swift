import ShellLanguage
import ShellOutput

extension Session {
  /// The statement as `--echo` and `undo` show it. Variables keep their names, and secrets are masked.
  func maskedText(of statement: Statement) -> String {
    let words = statement.words
    var finder = secretFinder
    finder.showsValues = settings.showsSecrets
    let secrets = Dictionary(grouping: finder.secrets(in: words), by: \.index)
    var shown = words.enumerated().map { index, word in
      if word.isVariable { return word.text }
      if words[0].text == "export", word.isClientVariable, let name = word.assignment?.name {
        return "\(name)=\(Secrets.mask)"
      }
      if let found = secrets[index] { return word.masking(found.map(\.range)) }
      if word.origin == .hereDocument { return "<<… (\(word.bytes.count) bytes)" }
      return word.template == nil ? Quoting.quoted(word) : word.text
    }
    // Show a system shell line as `!LINE`, without quotes.
    if let line = words.last, let marker = words.dropLast().last, marker.isKeyword("!") {
      let hasSecret = secrets[words.count - 1] != nil
      shown = shown.dropLast(2) + ["!" + (hasSecret ? Secrets.mask : line.text)]
    }
    return shown.joined(separator: " ") + (statement.isBackground ? " &" : "")
  }
}
