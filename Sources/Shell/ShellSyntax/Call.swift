import ShellLanguage
import SystemShell

/// The syntax tree of a statement. Its aliases are replaced, and its variables are not.
///
///     time ll /app | sort | each k put $k/seen 1        with `alias ll ls -l`
///
///     wrapper  time
///       pipe
///         command  ls -l /app        with the output `| sort`
///         wrapper  each k
///           command  put $k/seen 1
package indirect enum Call: Sendable {
  /// A command that runs no other, or words that name no command.
  case command(SimpleCommand)
  /// A command such as `time`, `let` or `each`, with the words before its inner command.
  case wrapper(SimpleCommand, around: Call)
  /// A command whose output goes to `each` or `put`, directly or through programs.
  case pipe(SimpleCommand, into: Consumer)

  /// The command that the words begin with.
  package var first: SimpleCommand {
    switch self {
    case .command(let command), .wrapper(let command, _), .pipe(let command, _): command
    }
  }

  /// All commands, from left to right.
  package var commands: [SimpleCommand] {
    switch self {
    case .command(let command): [command]
    case .wrapper(let command, let inner): [command] + inner.commands
    case .pipe(let source, let consumer): [source] + consumer.call.commands
    }
  }

  /// The variables that the words use, also in `${NAME:-…}` and `$(…)`.
  package var variableNames: [String] {
    (commands + substitutions.flatMap(\.call.commands)).flatMap { command in
      let modified = command.expansions.values.joined().compactMap {
        if case .parameter(let name, _, _, _) = $0 { name } else { nil }
      }
      return command.words.flatMap(\.references).map(\.name) + modified
    }
  }

  /// The commands of every `$(…)`, at any depth.
  package var substitutions: [Substitution] {
    commands.flatMap(\.substitutions).flatMap { [$0] + $0.call.substitutions }
  }

  /// The words up to the first pipe or redirection.
  package var leadingWords: [Word] {
    guard case .wrapper(let command, let inner) = self else { return first.words }
    return command.words + inner.leadingWords
  }

  /// The call within all wrappers.
  package var innermost: Call { if case .wrapper(_, let inner) = self { inner.innermost } else { self } }

  /// The first `| each` or `| put`.
  package var consumer: Consumer? { if case .pipe(_, let consumer) = innermost { consumer } else { nil } }

  /// True if the line has no pipe or redirection.
  package var hasOnlyArguments: Bool { consumer == nil && innermost.first.redirections.isEmpty }

  /// The parts of the line between each `| each` and `| put`.
  package var parts: [Part] {
    let last = innermost.first
    let part = Part(leadingWords: leadingWords, command: last, consumer: consumer?.kind)
    return [part] + (consumer?.call.parts ?? [])
  }

  package struct Part {
    /// The words of the command and its wrappers.
    package let leadingWords: [Word]
    /// The command within the wrappers.
    package let command: SimpleCommand
    /// What reads the part's output; nil for the last part.
    package let consumer: Consumer.Kind?

    /// All words, including those for the system shell.
    package var words: [Word] { leadingWords + command.redirections.words }
  }
}

/// One command with its arguments and redirections.
package struct SimpleCommand: Sendable {
  /// Nil if the words name no command.
  package let command: (any CommandSyntax)?
  /// The name with any flags before it, and then the arguments.
  package var words: [Word]
  /// The number of words before the arguments. If there is no such command, the last of them is to blame.
  package let nameCount: Int
  let earlyFlags: [Word]
  package internal(set) var redirections = Redirections([])
  package internal(set) var streams = Streams()
  /// An operator among the arguments that can't begin a pipe or redirection where it stands.
  var strayOperator: StrayOperator?
  /// The trees of the words' ``Word/expansions``, by the positions in ``ownWords``. A word with an error has none.
  package internal(set) var expansions: [Int: [Expansion]] = [:]
  package internal(set) var substitutions: [Substitution] = []
  /// What the ``TextRule``s have found, in their order.
  package internal(set) var problems: [Problem] = []

  /// - Parameter nameCount: by default, the name is the first word.
  package init(_ command: (any CommandSyntax)?, words: [Word], nameCount: Int = 1, earlyFlags: [Word] = []) {
    self.command = command
    self.words = words
    self.nameCount = nameCount
    self.earlyFlags = earlyFlags
  }

  package var arguments: ArraySlice<Word> { words[nameCount...] }

  /// The words that etch expands, which include the file after `<`. The system shell reads its line itself, and an alias
  /// is read when it is used.
  var ownWords: [Word] {
    let skipsArguments = command?.runsSystemLine == true || command?.syntax == .definition
    let own = skipsArguments ? Array(words[..<nameCount]) : words
    return redirections.input?.file.map { own + [$0] } ?? own
  }

  /// The line that the system shell runs for `!`, a pipe or a redirection; nil if there is none.
  package var systemLine: SystemLine? {
    command?.runsSystemLine == true ? arguments.first.map { SystemLine($0.text) } : redirections.output?.line
  }
}

struct StrayOperator: Sendable {
  enum Reason {
    /// The command takes its words as they are, as `test` does.
    case isAmongLiteralWords
    /// It stands among a program's arguments, after `--`.
    case followsDashes
    case lacksTarget
  }

  /// The position among the command's words.
  let index: Int
  let reason: Reason
}

/// The `each NAME COMMAND` or `put KEY` after a pipe, which etch runs although text for the system shell may precede it.
package struct Consumer: Sendable {
  package enum Kind: String, Sendable { case each, put }

  /// A valid line has at most an `each` and then a `put`.
  package static let limitPerLine = 2

  package let kind: Kind
  /// The statement from the keyword on.
  package let statement: Statement
  package var call: Call
  /// The offsets of the `|` and of the keyword in the input; nil if they come from an alias.
  package let offsets: (pipe: Int, keyword: Int)?
  /// The number of bytes from the keyword to the end of the statement's last word.
  let length: Int
  /// True if the programs before it are joined by `;`, `&&` or `||`, and so are not a single pipeline.
  let followsList: Bool

  /// The offset of the `|`, and the range from the keyword on, in an input of `count` bytes.
  package func place(within count: Int) -> (pipe: Int, range: Range<Int>)? {
    guard let (pipe, keyword) = offsets, keyword < count else { return nil }
    return (pipe, keyword..<min(count, keyword + length))
  }
}
