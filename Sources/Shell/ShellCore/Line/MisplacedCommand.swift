import ShellLanguage

/// An etch command in the part of a line that the system shell runs. In `get k > f && rm k`, `rm` would delete a file.
package struct MisplacedCommand {
  package let name: String
  private let separator: String

  /// These mean the same in etch and in the system shell.
  private static let equivalents: Set = ["echo", "sleep", "clear"]
  /// After a pipe, these can only mean the system's programs.
  private static let filters: Set = ["grep", "diff", "tree"]

  /// - Parameter line: receives a command's output.
  package init?(in line: SystemLine, _ table: CommandTable, _ settings: Settings) {
    for command in line.commands {
      let programs = command.nestedCalls.compactMap(\.first)
      guard let name = programs.last?.bareWord, !Self.equivalents.contains(name),
        !programs.contains(where: { ["env", "command"].contains($0.programName) })
      else { continue }
      let separator = command.separator.isEmpty ? "|" : command.separator  // The first program reads etch's pipe.
      if separator == "|", Self.filters.contains(name) { continue }
      guard table.beginsCommand(name) || (separator != "|" && settings.aliases[name] != nil) else { continue }
      self.name = name
      self.separator = separator
      return
    }
    return nil
  }

  package var error: ShellError {
    ShellError(
      "the line was not run, because etch's `\(name)` cannot follow a pipe or redirection",
      cause: "everything after | or > goes to the system shell", remedy: remedy)
  }

  private var remedy: String {
    let systemProgram = "for a system program of that name, put `env` before it"
    switch separator {
    case "|": break
    case "&&": return "enter `\(name)` on its own line if the first command has succeeded; \(systemProgram)"
    case "||": return "enter `\(name)` on its own line if the first command has failed; \(systemProgram)"
    default: return "enter `\(name)` on its own line; \(systemProgram)"
    }
    switch name {
    case "put", "set": return "end the line with ` | put KEY`, without a value, as in `get KEY | jq .port=81 | put KEY`"
    case "import": return "end the pipeline with `> FILE`, and then run `import FILE`"
    case "rm", "del": return "delete keys with a pattern, as in `rm /tmp/lock*`; \(systemProgram)"
    default: return "store the output with `let NAME = COMMAND`, and pass $NAME to `\(name)`; \(systemProgram)"
    }
  }
}
