import ShellLanguage

extension Line {
  /// The line as `--echo` prints it. Variables keep their names, and passwords are hidden.
  func echo(_ table: CommandTable, _ settings: Settings) -> String {
    let words = statement.words
    let mask = PasswordMask(settings.expanded(words).map(\.bytes), table: table)
    var shown = words.indices.map { index in
      let word = words[index]
      if word.origin == .variable || word.references.first?.place == word.bytes.indices { return word.text }
      // `put /db/password x`
      let isValue =
        index > 1 && !word.looksLikeFlag && word.sign == nil && word.text != "="
        && table.family(words[index - 2].text).isEmpty
      let followsName = isValue && !words[index - 1].looksLikeFlag && SecretDetector.isSecretName(words[index - 1].text)
      if followsName || mask.isPassword(word) { return PasswordMask.mask }
      if word.origin == .hereDocument { return "<<… (\(word.bytes.count) bytes)" }
      return mask.applied(toWord: word) ?? (word.template == nil ? Quoting.quoted(word) : word.text)
    }
    if words.count > 1, words[words.count - 2].isKeyword("!") {
      let line = "!" + words[words.count - 1].text
      let isSecret = SecretDetector(table: table).holdsSecret(line) || SecretDetector.isSecretName(line)
      shown.replaceSubrange((words.count - 2)..., with: [isSecret ? "!" + PasswordMask.mask : line])
    }
    return "+ " + shown.joined(separator: " ") + (statement.isBackground ? " &" : "")
  }
}
