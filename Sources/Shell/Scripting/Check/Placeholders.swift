import Essentials
import Keyspace
import ShellCore
import ShellLanguage
import ShellSyntax

/// The words of a line that use the result of a command or the item of an `each`, which a check can only make up.
struct Placeholders {
  private let line: Line
  private let words: [Word]

  init(in line: Line, _ variables: Variables) {
    self.line = line
    words = variables.wordsWithPlaceholders(in: line.call)
  }

  var isEmpty: Bool { words.isEmpty }

  func contains(_ word: Word) -> Bool { words.contains { $0.hasPosition(of: word) } }

  /// True if one of the words is in the name of a file that the command writes.
  func nameOutput(of parsed: CommandTable.Parsed) -> Bool {
    let redirected = line.call.commands.flatMap { $0.redirections.output?.words ?? [] }
    return (redirected + (parsed.effects.contains(.writesFiles) ? parsed.files : [])).contains(where: contains)
  }

  /// True for an error at one of the words, or without a position, unless it would occur with any values.
  func mayCause(_ error: ShellError) -> Bool {
    !line.failsForAnyValues(with: error)
      && words.contains(where: error.mayBeAt)
  }
}

extension Variables {
  fileprivate func wordsWithPlaceholders(in call: Call) -> [Word] {
    var words: [Word] = []
    for command in call.commands {
      words += command.words.filter(hasPlaceholder)
      if !command.redirections.isEmpty { words += command.redirections.words.filter(hasPlaceholder) }
      for substitution in command.substitutions { words += wordsWithPlaceholders(in: substitution.call) }
    }
    return words
  }

  /// True if the word uses a value that only the real run knows.
  func hasPlaceholder(in word: Word) -> Bool {
    guard word.mayHaveVariables else { return false }
    guard word.expansions.isEmpty else { return true }
    var word = word
    word.enableTemplateVariables()
    return word.references.contains { values[$0.name] != nil && !parameters.contains($0.name) }
  }

  /// Gives the variables made-up values.
  package mutating func imitate(_ names: [String]) {
    var result = InsertedValue.placeholder
    result.revision = 1
    for name in names {
      hasPlaceholders = true
      // An assignment examines the name and the value for secrets, which would give the same result again.
      let isUnchanged = [name, name + "_revision"].allSatisfy { values[$0] == result.bytes && isOrdinary($0) }
      if !isUnchanged { try? assign(result, to: name) }  // It is too small to be refused.
    }
  }
}

extension Session {
  func imitate(_ names: [String]) {
    if !names.isEmpty { changeVariables { $0.imitate(names) } }
  }

  /// Applies an assignment or `cd` that isn't run.
  func imitate(_ line: Line) {
    imitate(line.namesMeantToBeSet)
    guard let parsed = try? line.command.get(), parsed.command.name == "cd" else { return }
    let directory = parsed.words.first.map { DirectoryPath.prefix(of: Data(viewpoint.directory($0.bytes))) }
    changeDirectory(to: Array(directory ?? Data()))
  }
}

extension Line {
  /// The variable of each assignment, and that of a refused line such as `export NAME=VALUE`.
  package var namesMeantToBeSet: [String] {
    var names = assignedName.map { [$0] } ?? []
    for command in call.commands {
      switch command.command?.syntax {
      case .assignment where command.arguments.count > 1: names.append(command.words[command.nameCount].text)
      case .variable: names += command.words.prefix(1).compactMap(\.assignment?.name)
      default: break
      }
    }
    if case .success = command, mistake == nil { return names }
    guard let first = statement.words.first else { return names }
    let second = statement.words.dropFirst().first
    guard first.isKeyword("export") || first.isKeyword("let") else { return names }
    return names + [second?.assignment?.name].compactMap(\.self)
  }
}
