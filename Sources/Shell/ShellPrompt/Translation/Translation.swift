import Scripting
import ShellCore
import ShellFlags
import ShellLanguage
import ShellSyntax

/// A command as it was typed at the prompt, and what it stands for.
struct Translation {
  enum Meaning: Equatable {
    case command
    /// etch has no equivalent command.
    case advice(String)
    /// A question about the session's user and endpoints.
    case identity
  }

  let typed: Statement
  let kind: LineKind  // Whether the line is in etch's syntax, or was pasted from a shell script.
  var meaning = Meaning.command
  /// What to run. It may still be invalid, in which case its error is more helpful than "unknown command".
  var line: Line
  /// Why ``line`` differs from ``original``.
  var reasons: [String] = []
  /// True if the typed words leave no doubt about what they change, so the user need not approve the translation.
  var isCertain = false

  var pasted: PastedCommand? { kind.pasted }
  var statement: Statement { line.statement }
  /// The typed command without a pasted program name and connection flags.
  var original: Statement { kind.unwrapped ?? typed }
  var isChanged: Bool { meaning != .command || statement != original }
  var isValid: Bool { meaning == .command && (try? line.validCommand()) != nil }
  /// The parsed command and those nested in it, as in `time get K`. Empty if the line does not parse.
  var layers: [CommandTable.Parsed] { (try? line.command.get().layers) ?? [] }
  var needsApproval: Bool { isChanged && !isCertain && makesChanges }

  /// The words that the translation has removed or added. They are the same for `cat /a` and `cat /b`.
  var changedWords: String {
    Set(original.words.map(\.text)).symmetricDifference(statement.words.map(\.text)).sorted().joined(separator: " ")
  }

  /// True if the command sets `--yes`. If it doesn't parse, perhaps only until a variable is set, its words decide.
  var skipsConfirmation: Bool {
    guard layers.isEmpty else { return layers.contains { $0.flags[Confirmation.yes] } }
    return statement.commandWords.contains {
      $0.looksLikeFlag && $0.text.wholeMatch(of: /--yes(=.*)?|-[^-w]*y.*/) != nil
    }
  }

  /// True if the command may change the cluster, a file or the session's connection.
  var makesChanges: Bool {
    guard meaning == .command, let parsed = layers.first else { return false }
    return parsed.allEffects.contains(.writesFiles) || layers.contains(where: Self.makesChanges)
  }

  private static func makesChanges(_ parsed: CommandTable.Parsed) -> Bool {
    switch parsed.command.name {
    case "lab status", "lab timeline": return false  // The other `lab` commands change the embedded cluster.
    case "connect", "login", "unwatch": return true
    case "use": return !parsed.words.isEmpty  // Without an argument, it only lists the contexts.
    default:
      let effects = parsed.effects
      return parsed.command.place == .lab || effects.writes || !effects.isDisjoint(with: [.runsLines, .runsPrograms])
    }
  }
}

/// The etch command that one translation rule makes of the typed words, with the reason to show to the user.
struct Rewrite {
  var words: [Word]
  /// A system shell command to insert at the start of the pipeline.
  var pipe: String?
  var reason: String
  var isCertain = false
}
