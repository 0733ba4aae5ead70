import ShellCore
import ShellLanguage

extension SecretDetector {
  /// True if a line has a secret as it was typed, or in any of the commands that the prompt makes of it.
  func holdsSecret(atPrompt line: String, settings: Settings, in currentDirectory: [UInt8]) -> Bool {
    var directory = currentDirectory
    func isSecret(_ text: String) -> Bool {
      holdsSecret(text, settings: settings) || holdsSecretValue(text, settings: settings, in: directory)
    }
    if isSecret(line) { return true }
    let spellings = FamiliarSpellings(table: table, settings: settings)
    for statement in (try? Tokenizer.statements(in: line)) ?? [] {
      let commands = CommandList(statement, table, settings).commands
      for command in commands {
        if commands.count > 1, isSecret(command.text) { return true }
        if let translation = spellings.translation(of: command), isSecret(translation.text) { return true }
        // In `cd /secrets && put db x`, the directory makes the value a secret.
        if command.words[0].text == "cd" { directory += command.words.dropFirst().flatMap(\.bytes) }
      }
    }
    return false
  }
}
