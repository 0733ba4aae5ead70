import ShellLanguage

/// What the parser needs to know about the commands. The command table provides it.
package protocol Grammar: Sendable {
  /// Reads the name with which the words begin, and any flags before it. There is at least one word.
  func name(in words: ArraySlice<Word>) -> CommandName
  /// True if the word is a command's name, or the first of its two words.
  func beginsCommand(_ word: String) -> Bool
  /// True if the word needs or accepts a subcommand, as `lease` does.
  func hasSubcommands(_ word: String) -> Bool
  /// The commands that have no name: `NAME=VALUE`, and a program in `$(…)`.
  var variableCommand: any CommandSyntax { get }
  var programCommand: any CommandSyntax { get }
  /// The command's arguments that are neither flags nor their values.
  func operands(of command: SimpleCommand) -> [Operand]
}

/// What the parser needs to know about one command.
package protocol CommandSyntax: AnyObject, Sendable {
  var name: String { get }
  var syntax: ArgumentSyntax { get }
  var runsPrograms: Bool { get }
  /// True for `watch`, which outlasts its program, so that a script's next line would not run.
  var keepsRunning: Bool { get }
  /// True if a `|` between arguments separates groups of nodes.
  var takesNodeGroups: Bool { get }
  /// The position among the arguments at which an inner command begins, as after `repeat 3`; nil if there is none.
  func startOfCommand(in arguments: ArraySlice<Word>) -> Int?
}

extension CommandSyntax {
  /// True for `!`, whose argument is a line for the system shell.
  package var runsSystemLine: Bool { syntax == .literal && runsPrograms }

  package var readsFlags: Bool {
    syntax == .usual || syntax == .programAfterDashes || syntax == .requests || syntax == .comparisons
  }
}

package struct CommandName {
  /// Nil if the words name no command.
  let command: (any CommandSyntax)?
  /// The position after the name, or after the word that should have been the name.
  let end: Int
  /// The command's own flags that stand before its name, or between its two words.
  let earlyFlags: [Word]

  package init(_ command: (any CommandSyntax)?, end: Int, earlyFlags: [Word] = []) {
    self.command = command
    self.end = end
    self.earlyFlags = earlyFlags
  }
}

package struct Operand {
  /// `program` is a program's name or one of its arguments.
  package enum Kind { case key, optionalKey, directory, file, program, other }

  let word: Word
  let kind: Kind

  package init(_ word: Word, _ kind: Kind) {
    self.word = word
    self.kind = kind
  }
}

/// How the words after a command's name are read.
package enum ArgumentSyntax: Sendable {
  /// Flags may stand anywhere.
  case usual
  /// `watch KEY -- PROGRAM`
  case programAfterDashes
  /// Flags, and then requests with their own flags: `txn`.
  case requests
  /// Comparisons, or a flag and then a command that this one runs: `assert`.
  case comparisons
  /// The words are taken as they are.
  case literal
  /// The last words are a command that this one runs: `time`.
  case wrapper
  /// A wrapper that also takes the pipe after its command: `let`.
  case assignment
  /// The last words are a command that this one only describes: `explain`.
  case quotation
  /// The whole line is kept for later, with its variables and operators: `alias`.
  case definition
  /// Follows a pipe, and its last words are a command that it runs for each item: `each`.
  case loop
  /// The single word `NAME=VALUE`.
  case variable
  /// A program and its arguments, which etch expands: `date +%F` in `$(date +%F)`.
  case program

  package var takesCommand: Bool {
    switch self {
    case .wrapper, .assignment, .quotation, .comparisons, .loop: true
    case .usual, .programAfterDashes, .requests, .literal, .definition, .variable, .program: false
    }
  }
}
