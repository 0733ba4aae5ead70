import ShellCore
import ShellLanguage

extension Translator {
  /// True if any of the commands that the prompt makes of a line has a secret.
  func holdsSecret(_ typed: String, in directory: [UInt8]) -> Bool {
    let line = PastedCommand.withoutRootPrompts(typed)
    var finder = SecretFinder(table: table, settings: settings, variables: variables, directory: directory)
    let rule = table.systemLineRule(settings)
    let statements = try? Tokenizer.statements(in: line, rule: rule) { awaitsNextLine(after: $0) }
    let commands = statements?.flatMap(translate) ?? []
    // The typed words may have connection flags, but `cat user:1` is no mistyped login.
    finder.suspectsTypos = commands.isEmpty || commands.contains { !$0.isValid || $0.makesChanges }
    if finder.holdsSecret(line) { return true }
    for command in commands {
      if !finder.secrets(in: command.statement.words).isEmpty { return true }
      // The new value is somewhere in the arguments of a program.
      if command.pipedPut != nil, finder.holdsSecret("!" + command.statement.text) { return true }
      // In `cd /secrets && put db x`, the directory makes the value a secret.
      if command.typed.words[0].text == "cd" {
        finder.directory += command.typed.words.dropFirst().flatMap { $0.bytes + "/".utf8 }
      }
    }
    return false
  }
}
