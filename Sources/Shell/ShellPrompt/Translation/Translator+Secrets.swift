import ShellCore
import ShellLanguage

extension Translator {
  /// True if a line contains a secret, either as typed or after its translation to etch commands.
  func holdsSecret(_ typed: String, in directory: [UInt8]) -> Bool {
    let line = PastedCommand.withoutRootPrompts(typed)
    var finder = SecretFinder(table: table, settings: settings, variables: variables, directory: directory)
    let rule = table.systemLineRule(settings)
    let statements = try? Tokenizer.statements(in: line, rule: rule) { awaitsNextLine(after: $0) }
    let commands = statements?.flatMap(translate) ?? []
    // Look for mistyped logins, unless the line translates to valid reads only, as `cat user:1` does.
    finder.suspectsTypos = commands.isEmpty || commands.contains { !$0.isValid || $0.makesChanges }
    if finder.holdsSecret(line) { return true }
    for command in commands {
      if !finder.secrets(in: command.statement.words).isEmpty { return true }
      // In `get K | jq … | put K`, the new value is in the program's arguments, so check it as a system shell line.
      if command.pipedPut != nil, finder.holdsSecret("!" + command.statement.text) { return true }
      // Follow `cd`, because in `cd /secrets && put db x` the directory makes the value a secret.
      if command.typed.words[0].text == "cd" {
        finder.directory += command.typed.words.dropFirst().flatMap { $0.bytes + "/".utf8 }
      }
    }
    return false
  }
}
