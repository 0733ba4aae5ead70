import ShellFlags
import ShellLanguage

/// A positional word of a command.
package struct Parameter: Sendable {
  package let name: String
  package let kind: Kind
  package let use: KeyUse
  package private(set) var subject = Subject.keys
  /// The advice to show for an argument of the wrong kind.
  private let remedy: String?
  package let isOptional: Bool
  /// Takes all remaining words, at least one unless it is optional. Only the last parameter may be repeated.
  package let isRepeated: Bool
  /// True for a user name that may be followed by a password, which must then be hidden.
  private(set) var isAccount = false
  /// True for the starting revision that ``start`` creates.
  private(set) var isStart = false
  /// True if the argument is a prefix even without `--prefix`.
  private(set) var isPrefix = false
  private(set) var isRepeatedAtPrompt = false
  /// True if the command reads the argument as a pattern, even in quotes and in a script.
  private(set) var isPattern = false
  /// True if the prompt skips its check for a mistyped name. The command first requests the key exactly as typed, and
  /// looks for similar names only if that key is missing.
  private(set) var isTriedAsTyped = false
  /// True if the command itself calls `refuseIfMissedKeys()`, so that a script needs no lookup before it runs.
  private(set) var isCheckedAfterMiss = false

  /// The kind of word, which decides how it is checked and completed.
  package enum Kind: Sendable, Equatable {
    /// A key, completed by the path's next segment.
    case key
    /// A prefix that ends with a slash, which may be left out. Completed like a key.
    case directory
    /// A key, or a key at a revision, also in a script: `/app/port@812`.
    case pastKey
    /// A revision (`812`, `-3`, `now`), or a key at a revision.
    case revision
    /// Any bytes.
    case value
    /// A member's name or hexadecimal ID.
    case member
    /// The name of an embedded node.
    case node
    /// Names of embedded nodes in groups: `a,b|c,d,e`.
    case nodeGroups
    /// A lease's hexadecimal ID.
    case lease
    case user
    case role
    /// The number of a background watch.
    case watch
    case file
    case integer
    /// Go's notation, such as `1m30s`, or plain seconds.
    case duration
    case choice([String])
    case url
    case endpoint
    /// A name defined by `context`.
    case context
    /// The name of a command, with one or two words.
    case command
    case text
  }

  /// What an argument names, beyond its kind. It decides what Tab offers, and what a final slash means.
  package enum Subject: Sendable {
    case keys
    /// A lock or an election, whose keys are in the directory of that name.
    case lock
    /// The range of a permission, which is a single key unless a flag or another argument extends it.
    case permission
    /// The type of a permission, such as read or write.
    case access
    /// A pattern that the command matches against keys.
    case keyPattern
    /// Text in which spaces are usual, such as the pattern of `grep`.
    case phrase
  }

  /// What a command does with the keys that an argument names. It decides how the prompt treats inexact names.
  package enum KeyUse: Sendable {
    /// Reads or watches any number of keys.
    case reads
    /// Reads one key or directory, so a pattern must have a single match.
    case readsOne
    /// Changes any number of existing keys, after a confirmation.
    case changes
    /// Writes one key, which may be new.
    case creates
    /// The new name of a key, or with a final slash its new directory.
    case receives
    /// Any other use, which needs the exact name.
    case names
    /// The command interprets the argument itself.
    case literal
  }

  package init(
    _ name: String, _ kind: Kind, _ use: KeyUse = .names, optional: Bool = false, repeated: Bool = false,
    remedy: String? = nil
  ) {
    self.use = use
    self.name = name
    self.kind = kind
    self.isOptional = optional
    self.isRepeated = repeated
    self.remedy = remedy
  }

  package static func account(_ name: String) -> Parameter {
    var parameter = Parameter(name, .user)
    parameter.isAccount = true
    return parameter
  }

  /// The optional starting revision, as in `log KEY 3`. It can also be given as `KEY@3` or `--rev 3`.
  package static var start: Parameter {
    var parameter = Parameter("revision", .revision, .literal, optional: true)
    parameter.isStart = true
    return parameter
  }

  package static func prefix(optional: Bool = false) -> Parameter {
    var parameter = Parameter("prefix", .key, .reads, optional: optional)
    parameter.isPrefix = true
    return parameter
  }

  package var checkedAfterMiss: Parameter {
    var parameter = self
    parameter.isCheckedAfterMiss = true
    return parameter
  }

  /// The same parameter, which takes several names at the prompt. In a script, a second name is still an error.
  package var repeatedAtPrompt: Parameter {
    var parameter = self
    parameter.isRepeatedAtPrompt = true
    return parameter
  }

  package func naming(_ subject: Subject) -> Parameter {
    var parameter = self
    parameter.subject = subject
    return parameter
  }

  package var asPattern: Parameter {
    var parameter = self
    parameter.isPattern = true
    return parameter
  }

  package var triedAsTyped: Parameter {
    var parameter = self
    parameter.isTriedAsTyped = true
    return parameter
  }

  /// True if the word names a key, perhaps at a revision.
  package var isKey: Bool { kind == .key || kind == .pastKey }

  var mayContainSpaces: Bool {
    switch kind {
    case .key, .directory, .pastKey, .value, .user, .role, .file: true
    case .text: subject == .keyPattern || subject == .phrase
    case .revision, .member, .node, .nodeGroups, .lease, .watch, .integer, .duration, .choice, .url, .endpoint,
      .context, .command:
      false
    }
  }

  /// `<key>`, `[range-end]`, `<endpoint>...`
  package var usage: String {
    if case .choice(let words) = kind, words.count == 1 { return words[0] }
    return (isOptional ? "[\(name)]" : "<\(name)>") + (isRepeated ? "..." : "")
  }
}

extension ShellError {
  package static func badRevision(_ word: Word, withTimes: Bool) -> ShellError {
    ShellError(
      "bad revision \"\(word.shown)\"",
      remedy: withTimes
        ? "specify a revision number (1 or higher), -N to go back N revisions, `now`, or a time such as 5m or 10:00"
        : "specify a revision number (1 or higher), -N to go back N revisions, or `now`",
      at: word)
  }
}

extension Parameter {
  package func check(_ word: Word) throws(ShellError) {
    func refuse(_ reason: String) -> ShellError {
      ShellError("bad \(name) \"\(word.shown)\": \(reason)", remedy: remedy, at: word)
    }
    switch kind {
    case .integer:
      _ = try Numbers.integer(word.text) { refuse($0.rawValue) }
    case .watch:
      guard let number = Int64(word.text), number > 0 else {
        throw refuse("expected the number of a watch")
      }
    case .lease:
      guard Numbers.hexID(word.text) != nil else {
        throw .badLease("bad lease ID arg", word, word.shown)
      }
    case .duration:
      guard Numbers.duration(word.text) != nil else { throw refuse("expected a duration such as 5s, 1m30s or 500ms") }
    case .file where word.bytes.isEmpty && !word.isFromCommandLine:
      throw .badArguments("the file name is empty", at: word)
    case .revision where isStart:
      guard TypedRevision(word.bytes, withTimes: true) != nil else { throw .badRevision(word, withTimes: false) }
    // Skip a single choice, because it is a keyword that is checked elsewhere, such as the `=` of `let`.
    case .choice(let choices) where choices.count > 1:
      guard choices.contains(word.text) else { throw refuse("expected one of \(choices.joined(separator: ", "))") }
    case .key, .directory, .pastKey, .revision, .value, .member, .node, .nodeGroups, .user, .role, .file, .url,
      .endpoint, .context, .command, .text, .choice:
      break
    }
  }
}
