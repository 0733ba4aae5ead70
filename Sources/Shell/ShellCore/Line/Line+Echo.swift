import ShellLanguage
import ShellOutput

extension Line {
  /// The line as `--echo` prints it. Variables keep their names, and passwords are hidden.
  func echo(_ table: CommandTable, _ settings: Settings, in directory: [UInt8]) -> String {
    let words = statement.words
    let mask = PasswordMask(settings.expanded(words).map(\.bytes), table: table)
    let secrets = SecretDetector(table: table)
    let secretValues = secrets.secretValues(in: self, directory: directory)
    var shown = words.indices.map { index in
      let word = words[index]
      if word.isVariable { return word.text }
      if secretValues.contains(index) || mask.isPassword(word) { return Secrets.mask }
      if word.origin == .hereDocument { return "<<… (\(word.bytes.count) bytes)" }
      if let masked = mask.applied(toWord: word) { return masked }
      return word.template == nil ? Quoting.quoted(word) : word.text
    }
    if words.count > 1, words[words.count - 2].isKeyword("!") {
      let line = "!" + words[words.count - 1].text
      let isSecret = secrets.holdsSecret(line) || SecretDetector.namesPassword(line)
      shown.replaceSubrange((words.count - 2)..., with: [isSecret ? "!" + Secrets.mask : line])
    }
    return "+ " + shown.joined(separator: " ") + (statement.isBackground ? " &" : "")
  }
}
