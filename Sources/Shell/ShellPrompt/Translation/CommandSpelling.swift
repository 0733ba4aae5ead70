import ShellLanguage

/// A command from another tool, and its meaning in etch.
///
/// A pattern matches the first words of a command, ignoring case except in flags. `a|b` matches either word, and a
/// placeholder such as `<key>` matches one argument. The remaining words are appended to the translation. If the pattern
/// has placeholders, only flags may remain: a second argument would turn `get KEY` into a range. A final `<end>` has the
/// same effect.
struct CommandSpelling: Sendable {
  enum Result {
    case command(template: String, pipe: String?)
    case other(FamiliarSpellings.Meaning)
  }

  struct Match {
    var arguments: [Substring: Word] = [:]
    var remainder: [Word]

    func words(for template: String) -> [Word] {
      template.split(separator: " ").map { arguments[$0] ?? Word($0 == "''" ? "" : String($0)) } + remainder
    }

    /// The arguments are quoted, because the system shell runs the text.
    func text(for pipe: String) -> String {
      pipe.split(separator: " ").map { part in
        guard let text = arguments[part]?.text else { return String(part) }
        return Int(text) == nil ? "'" + text.replacing("'", with: #"'\''"#) + "'" : text
      }.joined(separator: " ")
    }
  }

  /// No name in a pattern is this long, but a pasted value may be megabytes.
  private static let nameLimit = 32

  private let pattern: [[Substring]]
  private let acceptsMoreArguments: Bool
  let result: Result

  init(_ pattern: String, _ template: String, pipe: String? = nil) {
    self.init(pattern, result: .command(template: template, pipe: pipe))
  }

  init(_ pattern: String, advice: String) { self.init(pattern, result: .other(.advice(advice))) }

  init(_ pattern: String, result: Result) {
    self.pattern = pattern.split(separator: " ").filter { $0 != "<end>" }.map { $0.split(separator: "|") }
    acceptsMoreArguments = !pattern.contains("<")
    self.result = result
  }

  /// The alternatives for the pattern's first word. Empty if the spelling only leads to advice.
  var firstWords: [String] {
    if case .other(.advice) = result { return [] }
    return pattern[0].map(String.init)
  }

  func match(_ words: [Word]) -> Match? {
    guard words.count >= pattern.count else { return nil }
    var arguments: [Substring: Word] = [:]
    for (names, word) in zip(pattern, words) {
      if names[0].hasPrefix("<") {
        guard Self.accepts(word, as: names[0]) else { return nil }
        arguments[names[0]] = names[0] == "<commit>" ? Self.revision(forCommit: word) : word
      } else {
        // The tokenizer removes the backslash from psql's `\q`.
        let typed = String(decoding: (word.verbatim ?? word.bytes).prefix(Self.nameLimit), as: UTF8.self)
        let name = word.looksLikeFlag ? typed : typed.lowercased()
        guard names.contains(name[...]) else { return nil }
      }
    }
    let remainder = Array(words.dropFirst(pattern.count))
    if !acceptsMoreArguments, remainder.first?.looksLikeFlag == false { return nil }
    return Match(arguments: arguments, remainder: remainder)
  }

  /// git's `HEAD~2` is the revision -2.
  private static func revision(forCommit word: Word) -> Word? {
    if word.text == "HEAD^" || word.text == "HEAD~" { return Word("-1") }
    return word.text.wholeMatch(of: /HEAD~([1-9][0-9]*)/).map { Word("-\($0.1)") }
  }

  private static func accepts(_ word: Word, as placeholder: Substring) -> Bool {
    switch placeholder {
    case "<n>": UInt(word.text) != nil
    case "<-n>": word.looksLikeFlag && Int(word.text) != nil
    case "<path>": word.bytes.first == UInt8(ascii: "/")
    case "<file>": !word.looksLikeFlag && word.bytes.contains(UInt8(ascii: "."))
    case "<commit>": revision(forCommit: word) != nil
    case "<endpoint>": word.looksLikeEndpoint
    default: !word.looksLikeFlag
    }
  }
}
