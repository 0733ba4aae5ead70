import Scripting
import ShellCore
import ShellLanguage
import ShellSyntax
import Synchronization

/// The text that one Enter submits, read once for the history and for running it.
struct Entry: Sendable {
  let text: String
  /// The first command as typed, and what it stands for. Later ones are read when they run, since this one may set a variable.
  let first: (statement: Statement, commands: [Translation])?
  /// True if the text contains a secret, either as typed or after its translation to etch commands.
  let holdsSecret: Bool

  init(_ text: String, _ translator: Translator, directory: [UInt8]) {
    self.text = text
    let line = PastedCommand.withoutRootPrompts(text)
    let statements = try? translator.parser.statements(in: line) { translator.awaitsNextLine(after: $0) }
    let outline = Outline(statements ?? [], translator.parser)
    let translated = outline.commands.map { (statement: $0, commands: translator.translate(single: $0)) }
    first = translated.first
    let commands = translated.flatMap(\.commands)

    var finder = SecretFinder(
      table: translator.table, settings: translator.settings, variables: translator.variables, directory: directory)
    // Look for mistyped logins, unless the line translates to valid reads only, as `cat user:1` does.
    finder.suspectsTypos = commands.isEmpty || commands.contains { !$0.isValid || $0.makesChanges }
    let isRunAsTyped = statements == commands.map(\.statement)
    let lists = outline.loopHeaders.compactMap { words in words.first.map { ($0.text, Array(words.dropFirst(2))) } }
    let assignments = outline.commands.compactMap { $0.words[0].assignment.map { ($0.name, [$0.value]) } }
    let passesSecret = (lists + assignments).contains {
      finder.holdsSecret(in: $1, givenTo: $0, usedBy: outline.commands)
    }
    // People put # before a line to keep it for later.
    let comments = line.split(separator: "\n").flatMap {
      " \($0)".split(separator: " #", omittingEmptySubsequences: false).dropFirst()
    }
    let hasSecretComment = comments.contains { finder.holdsSecret(String($0)) }
    // `cd /db;put password x` fails, but was meant as two commands.
    let hasGluedSecret = line.matches(of: /(;|&&|\|\|)(?=[A-Za-z])/).prefix(8).contains {
      finder.holdsSecret(String(line[$0.range.upperBound...]))
    }
    if passesSecret || hasSecretComment || hasGluedSecret
      || (isRunAsTyped ? SecretFinder.announcesPassword(line) : finder.holdsSecret(line))
    {
      holdsSecret = true
      return
    }
    holdsSecret = commands.contains { command in
      if finder.holdsSecret(command.line.call) { return true }
      // Follow `cd`, because in `cd /secrets && put db x` the directory makes the value a secret.
      if command.typed.words[0].text == "cd" {
        finder.directory += command.typed.words.dropFirst().flatMap { $0.bytes + "/".utf8 }
      }
      return false
    }
  }
}

/// Hands an entry from the line editor, which asks whether to save it, to the loop that runs it.
final class LatestEntry: Sendable {
  private let entry = Mutex<Entry?>(nil)

  func read(_ text: String, in session: Session) -> Entry {
    if let known = entry.withLock({ $0 }), known.text == text { return known }
    let new = Entry(text, session.translator, directory: session.viewpoint.directory)
    entry.withLock { $0 = new }
    return new
  }

  /// Call this whenever the session may have changed.
  func forget() { entry.withLock { $0 = nil } }
}
