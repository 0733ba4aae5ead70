import ShellLanguage

/// A command from another tool, and its meaning in etch.
///
/// A pattern matches the first words of a command, ignoring case except in flags. `a|b` matches either word, and a
/// placeholder such as `<key>` matches one argument. The remaining words are appended to the translation. If the
/// pattern has placeholders, only flags may remain: a second argument would turn `get KEY` into a range. A pattern
/// without placeholders can end in `<end>` to get the same restriction.
package struct CommandSpelling: Sendable {
  package enum Meaning: Sendable {
    /// An etch command with the pattern's placeholders, and optionally a system command to pipe its output to.
    case command(template: String, pipe: String?)
    /// etch has no equivalent command.
    case advice(String)
    /// A question about the session's user and endpoints.
    case identity
  }

  package struct Match {
    var arguments: [Substring: Word]  // By placeholder, such as `<key>`.
    var remainder: [Word]  // The words after those that the pattern matched.
    /// The pattern with the alternatives that were typed, and without the arguments: `setex KEY N VALUE`.
    package let form: String

    /// Fills in the placeholders of a command's template and appends the remainder. `''` stands for an empty word.
    package func words(for template: String) -> [Word] {
      template.split(separator: " ").map { arguments[$0] ?? Word($0 == "''" ? "" : String($0)) } + remainder
    }

    /// Fills in the placeholders of a pipe's template, and quotes all arguments but integers for the system shell.
    package func text(for pipe: String) -> String {
      pipe.split(separator: " ").map { part in
        guard let text = arguments[part]?.text else { return String(part) }
        return Int(text) == nil ? "'" + text.replacing("'", with: #"'\''"#) + "'" : text
      }.joined(separator: " ")
    }
  }

  /// The number of bytes of a word to compare. No name in a pattern is this long, but a pasted value may be megabytes.
  private static let nameLimit = 32

  private let pattern: [[Substring]]  // The alternatives for each word.
  private let acceptsMoreArguments: Bool
  package let meaning: Meaning
  /// How the etch command differs from what the user may expect.
  private var caveat: String?

  init(_ pattern: String, _ template: String, pipe: String? = nil, caveat: String? = nil) {
    self.init(pattern, meaning: .command(template: template, pipe: pipe))
    self.caveat = caveat
  }

  init(_ pattern: String, advice: String) { self.init(pattern, meaning: .advice(advice)) }

  init(_ pattern: String, meaning: Meaning) {
    self.pattern = pattern.split(separator: " ").filter { $0 != "<end>" }.map { $0.split(separator: "|") }
    acceptsMoreArguments = !pattern.contains("<")
    self.meaning = meaning
  }

  /// The alternatives for the pattern's first word. Empty if the spelling only leads to advice.
  package var firstWords: [String] {
    if case .advice = meaning { return [] }
    return pattern[0].map(String.init)
  }

  /// The etch command with placeholders, such as `get KEY | head`; nil if there is none.
  package var usage: String? {
    guard case .command(let template, let pipe) = meaning else { return nil }
    return Self.uppercasingPlaceholders(template + (pipe.map { " | \($0)" } ?? ""))
  }

  /// Finds the spelling for a command that etch has rejected, so that the error can suggest the etch equivalent.
  package static func first(matching words: [Word]) -> CommandSpelling? {
    // Skip the patterns that start with a placeholder. A bare path is more likely a script or program than a key.
    all.first { !$0.pattern[0][0].hasPrefix("<") && $0.match(words) != nil }
  }

  /// The advice for a command that etch has no equivalent of.
  package static func advice(for words: [Word]) -> String? {
    all.first { $0.usage == nil && $0.match(words) != nil }?.remedy
  }

  /// The advice to show with an error. It has placeholders instead of the typed arguments, which may be secret.
  package var remedy: String? {
    if case .advice(let advice) = meaning { return advice }
    guard let usage else { return nil }
    let question = usage.contains(" ") ? "did you mean `\(usage)`?" : "did you mean \(usage)?"
    return caveat.map { "\(question) \($0)" } ?? question
  }

  private static func uppercasingPlaceholders(_ text: String) -> String {
    text.split(separator: " ").map { $0.hasPrefix("<") ? $0.dropFirst().dropLast().uppercased() : String($0) }
      .joined(separator: " ")
  }

  package func match(_ words: [Word]) -> Match? {
    guard words.count >= pattern.count else { return nil }
    var arguments: [Substring: Word] = [:]
    for (names, word) in zip(pattern, words) {
      if names[0].hasPrefix("<") {
        guard Self.accepts(word, as: names[0]) else { return nil }
        arguments[names[0]] = names[0] == "<commit>" ? Self.revision(forCommit: word) : word
      } else {
        // Prefer the verbatim spelling, because the tokenizer removes the backslash from psql's `\q`.
        let typed = String(decoding: (word.sourceIfLossy ?? word.bytes).prefix(Self.nameLimit), as: UTF8.self)
        let name = word.looksLikeFlag ? typed : typed.lowercased()
        guard names.contains(name[...]) else { return nil }
      }
    }
    let remainder = Array(words.dropFirst(pattern.count))
    if !acceptsMoreArguments, let next = remainder.first, !next.looksLikeFlag { return nil }
    let form = zip(pattern, words).map { names, word in names[0].hasPrefix("<") ? String(names[0]) : word.shown }
      .joined(separator: " ")
    return Match(arguments: arguments, remainder: remainder, form: Self.uppercasingPlaceholders(form))
  }

  /// Converts git's `HEAD~2` to the relative revision `-2`. Returns nil if the word doesn't name an ancestor of `HEAD`.
  private static func revision(forCommit word: Word) -> Word? {
    if word.text == "HEAD^" || word.text == "HEAD~" { return Word("-1") }
    return word.text.wholeMatch(of: /HEAD~([1-9][0-9]*)/).map { Word("-\($0.1)") }
  }

  private static func accepts(_ word: Word, as placeholder: Substring) -> Bool {
    switch placeholder {
    case "<n>": UInt(word.text) != nil
    case "<-n>": word.looksLikeFlag && Int(word.text) != nil
    case "<path>": word.bytes.first == UInt8(ascii: "/")
    // Several keys: a wildcard pattern, or a directory that ends in an unquoted slash.
    case "<keys>": word.hasActiveWildcard || (word.endsBare && word.bytes.last == UInt8(ascii: "/"))
    case "<file>": !word.looksLikeFlag && word.bytes.contains(UInt8(ascii: "."))
    case "<commit>": revision(forCommit: word) != nil
    case "<endpoint>": word.looksLikeEndpoint
    default: !word.looksLikeFlag
    }
  }
}
