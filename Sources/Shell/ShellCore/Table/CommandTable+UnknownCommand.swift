import EtcdAPI
import ShellFlags
import ShellLanguage
import ShellOutput
import Vocabulary

extension CommandTable {
  /// True if a word that is no command was probably meant as one.
  package func resemblesCommand(_ word: Word) -> Bool {
    name(similarTo: word) != nil || CommandSpelling.first(matching: [word]) != nil
      || !HelpTopics.commands(for: word.text).isEmpty || ProgramName(rawValue: word.text) != nil
      || word.assignment?.value.bytes.contains { $0 != UInt8(ascii: "=") } == true  // Base64 ends in `=`.
  }

  private func name(similarTo word: Word) -> String? {
    NearMiss.best(for: word.text, among: commands.flatMap { [$0.name] + $0.aliases } + firstWords)
  }

  package func unknownCommand(_ word: Word, before arguments: [Word] = []) -> ShellError {
    let similar = name(similarTo: word)
    if program != .etch {
      let name = program.rawValue
      return ShellError(
        "unknown command \"\(word.shown)\" for \"\(name)\"",
        remedy: similar.map { "did you mean \($0)?" } ?? "run '\(name) --help' for usage", at: word)
    }
    if let equals = word.bytes.firstIndex(of: UInt8(ascii: "=")), Word.isVariableName(word.bytes[..<equals]) {
      let name = String(decoding: word.bytes[..<equals], as: UTF8.self)
      let value = Quoting.quoted(word.bytes[(equals + 1)...])
      return unknownCommand(word, assigning: value, to: name)
    }
    func unknown(remedy: String) -> ShellError {
      ShellError("unknown command \"\(word.shown)\"", remedy: remedy, at: word)
    }
    if ProgramName(rawValue: word.text) != nil {
      return unknown(remedy: "type the command without the leading `\(word.text)`")
    }
    if word.text == ">" || word.text.hasPrefix("etch:") {  // Parts of etch's prompt.
      return unknown(remedy: "if you copied this line, leave out the prompt")
    }
    if word.looksLikeEndpoint {
      let way = word.isFromCommandLine ? "put --endpoints before the address" : "use `connect ENDPOINTS`"
      return unknown(remedy: "to connect to a cluster, \(way)")
    }
    // Look for etch's equivalent, in case the word is another tool's command, such as `cat` or `ping`.
    if let remedy = CommandSpelling.first(matching: [word] + arguments)?.remedy { return unknown(remedy: remedy) }
    var names = HelpTopics.commands(for: word.text)
    if names.isEmpty, let similar { names = [similar] }
    let list = names.dropLast().joined(separator: ", ") + (names.count > 1 ? " or " : "") + (names.last ?? "")
    return unknown(remedy: names.isEmpty ? "use `help` to list the commands" : "did you mean \(list)?")
  }

  /// The error for an assignment in the style of other shells: `port=8080`, `let port = 8080`.
  ///
  /// - Parameter value: already quoted.
  func unknownCommand(_ word: Word, assigning value: String, to name: String) -> ShellError {
    var error = ShellError("unknown command \"\(word.shown)\"", at: word)
    if !word.isFromCommandLine, GlobalFlags.remote.contains(where: { $0.variable == name }) {
      error.remedy = "a variable does not change the cluster; use `connect ENDPOINTS` or `use CONTEXT`"
    } else if !word.isFromCommandLine, ["$(", "`"].contains(where: value.trimmingPrefix("'").hasPrefix) {
      // The value is a command substitution, perhaps inside the quotes that were added to it.
      error.remedy = "to store the result of a command, use `let NAME = COMMAND`, or `let NAME = !PROGRAM`"
    } else if word.isFromCommandLine || Secrets.isSecretName(name.utf8) {
      // Suggest no ready-made command: `let` is unavailable on the command line, and a secret must not be printed.
      error.remedy = "to set a variable at the prompt or in a script, use `let NAME = echo VALUE`"
    } else {
      error.remedy = "to set a variable to a literal value, use `let` with `echo`"
      error.commands = ["let \(name) = echo \(syntax: value)"]
    }
    return error
  }

  package static func unknownSubcommand(_ name: String, _ family: [Command], _ first: Word, _ rest: [Word])
    -> ShellError
  {
    let names = family.map { String($0.name.dropFirst(name.count + 1)) }
    guard let second = rest.first else {
      return ShellError(
        "\(name) needs a subcommand: \(names.joined(separator: ", "))", at: first)
    }
    let advice = CommandSpelling.first(matching: [first] + rest)?.remedy
    let similar = NearMiss.best(for: second.text, among: names)
    let correction = similar.map { "did you mean \(name) \($0)?" }
    let remedy = advice ?? correction ?? "the subcommands of \(name) are: \(names.joined(separator: ", "))"
    return ShellError("unknown command \"\(name) \(second.shown)\"", remedy: remedy, at: second)
  }
}
