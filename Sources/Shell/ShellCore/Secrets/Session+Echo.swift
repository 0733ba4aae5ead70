import ShellLanguage
import ShellOutput
import ShellSyntax

extension Session {
  /// A line as `--echo` and `undo` show it. Aliases are replaced, variables keep their names, and secrets are masked.
  package func maskedText(of call: Call, isBackground: Bool) -> String {
    var finder = secretFinder
    finder.showsValues = settings.showsSecrets
    return finder.secrets(in: call).map(Self.text).joined(separator: " | ") + (isBackground ? " &" : "")
  }

  private static func text(of part: Call.Part, masking found: [SecretFinder.Secret]) -> String {
    let words = part.words
    let secrets = Dictionary(grouping: found, by: \.index)
    let isDefinition = part.command.command?.syntax == .definition
    let redirections = isDefinition ? Statement(words: words).redirections : part.command.redirections
    let programStart = words.count - (redirections.output?.words.count ?? 0)
    var shown = words.enumerated().map { index, word in
      if word.isVariable || word.isKeyword("["), index < programStart { return word.text }
      if words[0].text == "export", word.isClientVariable, let name = word.assignment?.name {
        return "\(name)=\(Secrets.mask)"
      }
      if let found = secrets[index] { return word.masking(found.map(\.range)) }
      if word.origin == .hereDocument { return "<<… (\(word.bytes.count) bytes)" }
      // The system shell needs its own quotes, which etch's would not replace.
      if index >= programStart { return String(decoding: [word][...].typedText, as: UTF8.self) }
      return word.template == nil ? Quoting.quoted(word) : word.text
    }
    // Show a system shell line as `!LINE`, without quotes.
    if part.command.command?.runsSystemLine == true, part.command.arguments.count == 1 {
      let index = part.leadingWords.count - 1
      let line = part.consumer == nil ? words[index].text : String(decoding: words[index].bytes.trimmed, as: UTF8.self)
      shown.replaceSubrange((index - 1)...index, with: ["!" + (secrets[index] == nil ? line : Secrets.mask)])
    }
    // One mask stands for several hidden words in a row.
    let kept = shown.indices.filter { $0 <= programStart || shown[$0] != Secrets.mask || shown[$0 - 1] != Secrets.mask }
    return kept.map { shown[$0] }.joined(separator: " ")
  }
}
