import Essentials
import Keyspace
import ShellCore
import ShellLanguage
import ShellSyntax

/// The words of a line that use the result of a `let` or the item of an `each`, which a check can only make up.
struct Placeholders {
  private let line: Line
  private let words: [Word]

  init(in line: Line, _ variables: Variables) {
    self.line = line
    words = line.call.commands.flatMap { $0.words + $0.redirections.words }.filter { word in
      guard word.mayHaveVariables else { return false }
      var word = word
      word.enableTemplateVariables()
      return word.references.contains { variables.values[$0.name] != nil && !variables.parameters.contains($0.name) }
    }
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

extension Session {
  /// Applies a `let` or `cd` that isn't run. The variable becomes `1`, which is valid as a number, a duration and a
  /// lease ID.
  func imitate(_ line: Line) {
    for name in line.namesMeantToBeSet {
      changeVariables { variables in
        variables.keep(Array("1".utf8), revision: 1, as: name)
        variables.hasPlaceholders = true
      }
    }
    guard let parsed = try? line.command.get(), parsed.command.name == "cd" else { return }
    let directory = parsed.words.first.map { DirectoryPath.prefix(of: Data(viewpoint.directory($0.bytes))) }
    changeDirectory(to: Array(directory ?? Data()))
  }
}

extension Line {
  /// The variable of each `let`, and that of a refused line such as `NAME=VALUE`, `export NAME=VALUE` or `for NAME in`.
  fileprivate var namesMeantToBeSet: [String] {
    var names = [assignedName].compactMap(\.self)
    for command in call.commands where command.command?.syntax == .assignment && command.arguments.count > 1 {
      names.append(command.words[command.nameCount].text)
    }
    guard (try? validCommand()) == nil, let first = statement.words.first else { return names }
    let second = statement.words.dropFirst().first
    if first.isKeyword("for") { return names + [second?.text].compactMap(\.self) }
    let assignment = first.isKeyword("export") || first.isKeyword("let") ? second : first
    return names + [assignment?.assignment?.name].compactMap(\.self)
  }
}
