import ShellCore
import ShellLanguage

/// An etch command in the part of a line that the system shell runs. In `get k > f && rm k`, `rm` would delete a file.
struct MisplacedCommand {
  let name: String
  private let separator: Substring

  /// These mean the same in etch and in the system shell.
  private static let equivalents: Set = ["echo", "sleep", "clear"]
  /// After a pipe, these can only mean the system's programs.
  private static let filters: Set = ["grep", "diff", "tree"]
  /// The words that can come before a program's name, besides flags and numbers.
  private static let leadingWords: Set<Substring> = [
    "if", "while", "until", "do", "then", "else", "!", "time", "sudo", "xargs",
  ]

  /// - Parameter systemText: the system shell line that receives a command's output.
  init?(in systemText: String, _ table: CommandTable, _ settings: Settings) {
    // Blank out quoted text, escapes and comments, so that only real separators remain.
    let unquoted = systemText.replacing(/'[^']*'|"(?:\\.|[^"\\])*"|\\.|\s#.*/, with: " _")
    let pipeline = "|" + unquoted  // The first program reads a pipe from etch.
    for match in pipeline.matches(of: /(?<separator>[|;&]+)(?<command>[^|;&]*)/) {
      let words = match.command.split { $0.isWhitespace || "(){}".contains($0) }
      let program = words.first { !Self.leadingWords.contains($0) && !$0.hasPrefix("-") && Int($0) == nil }
      guard let name = program.map(String.init), !Self.equivalents.contains(name) else { continue }
      let readsPipe = match.separator == "|"
      if readsPipe, Self.filters.contains(name) { continue }
      guard table.beginsCommand(name) || (!readsPipe && settings.aliases[name] != nil) else { continue }
      self.name = name
      separator = match.separator
      return
    }
    return nil
  }

  var error: ShellError {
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
