import EtcdAPI
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellSyntax
import Vocabulary

extension CommandTable {
  /// True if a word that is no command was probably meant as one.
  package func resemblesCommand(_ word: Word) -> Bool {
    name(similarTo: word) != nil || CommandSpelling.first(matching: [word]) != nil
      || !HelpTopics.commands(for: word.text).isEmpty || ProgramName(rawValue: word.text) != nil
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
    func unknown(remedy: String) -> ShellError {
      ShellError("unknown command \"\(word.shown)\"", remedy: remedy, at: word)
    }
    if let error = word.errorOfArithmeticCommand { return error }
    if ["()", "(){"].contains(where: { word.text.hasSuffix($0) || arguments.first?.isKeyword($0) == true }),
      let remedy = CommandSpelling.advice(for: [Word("function")])
    {
      return unknown(remedy: remedy)
    }
    if word.assignment != nil {
      return unknown(remedy: "an assignment works at the prompt and in scripts, and has no quotes around its name")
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
