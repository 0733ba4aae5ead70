import Essentials
import ShellCore
import ShellLanguage
import ShellOutput

extension Translator {
  /// True if a line has a secret as it was typed, or in any of the commands that the prompt makes of it.
  func holdsSecret(_ typed: String, in currentDirectory: [UInt8]) -> Bool {
    let line = PastedCommand.withoutRootPrompts(typed)
    let detector = SecretDetector(table: table)
    var directory = currentDirectory
    func isSecret(_ text: String) -> Bool {
      detector.holdsSecret(text, settings: settings)
        || detector.holdsSecretValue(text, settings: settings, variables: variables, in: directory)
    }
    if isSecret(line) { return true }
    for command in ((try? Tokenizer.statements(in: line)) ?? []).flatMap(translate) {
      if isSecret(command.typed.text) || isSecret(command.statement.text) { return true }
      // The value is somewhere in the arguments of a program.
      let runsPut = command.statement.text.contains(/(etcdctl|etch)\s(.*\s)?(put|set|txn)\b/)
      if command.pipedPut != nil || runsPut, Secrets.mayBeSecret(Data(command.statement.text.utf8), named: directory) {
        return true
      }
      // In `cd /secrets && put db x`, the directory makes the value a secret.
      if command.typed.words[0].text == "cd" {
        directory += command.typed.words.dropFirst().flatMap { $0.bytes + "/".utf8 }
      }
    }
    return false
  }
}
