import Documents

extension ConfigurationFile {
  private static let variablesWithFlags = ["DAEMON_ARGS", "ETCD_ARGS", "ETCD_OPTS", "ExecStart"]

  /// Reads an environment file for a shell or for systemd, or a list of flags.
  mutating func readEnvironment(_ text: String) throws(Document.Flaw) {
    var reader = ShellWordReader(text)
    var arguments: [String] = []
    while true {
      let place = Document.Place(line: reader.line, column: 1)
      guard let command = try reader.nextCommand(variables: variables) else { break }
      let words = Array(command.drop { $0 == "export" || $0 == "exec" })
      guard let first = words.first, first != "set" else { continue }  // Skips empty lines, and `set -a` or the like.
      let isSectionHeader = first.hasPrefix("[") && first.hasSuffix("]")
      if isSectionHeader { continue }
      let hasAssignments = addAssignments(words)
      if hasAssignments || command.first == "export" { continue }
      let previous = arguments.last ?? ""
      let isFlagValue = words.count == 1 && previous.hasPrefix("-") && !previous.contains("=")
      guard first.hasPrefix("-") || isFlagValue || first.split(separator: "/").last == "etcd" else {
        // Skipping a line such as `if` or `source` could select the wrong cluster.
        throw Document.Flaw("expected NAME=VALUE or a flag; etch does not run shell commands", at: place)
      }
      arguments += words
    }
    for name in Self.variablesWithFlags {
      arguments += try ShellWordReader.words(in: variables[name] ?? "", variables: variables)
    }
    addFlags(in: arguments)
  }

  /// Stores the `NAME=VALUE` assignments in a line. Returns false if the line doesn't begin with an assignment.
  private mutating func addAssignments(_ line: [String]) -> Bool {
    var words = line
    // Unlike a shell, systemd allows spaces around the equals sign and in an unquoted value.
    if words.count > 1, words[1].hasPrefix("=") { words.replaceSubrange(0...1, with: [words[0] + words[1]]) }
    words[0].trimPrefix("Environment=")  // As in a line of a systemd unit.
    var currentName: String?  // A word that is not an assignment continues this variable's value.
    for word in words {
      let name = String(word.prefix { $0.isLetter || $0.isNumber || $0 == "_" })
      if !name.isEmpty, word.dropFirst(name.count).hasPrefix("="), !holdsFlags(currentName) {
        variables[name] = String(word.dropFirst(name.count + 1))
        currentName = name
      } else if let currentName {
        let separator = variables[currentName] == "" ? "" : " "
        variables[currentName]?.append(separator + word)
      } else {
        return false
      }
    }
    return true
  }

  /// Whether the variable holds a command line, in which a word such as `a=URL` is an argument and not an assignment.
  private func holdsFlags(_ name: String?) -> Bool {
    Self.variablesWithFlags.contains { $0 == name }
  }
}
