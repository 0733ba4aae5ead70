import GoText
import ShellLanguage
import ShellOutput

/// The flags that the user specified for one command, with their parsed values.
package struct FlagValues: Sendable {
  package enum Value: Sendable {
    case bool(Bool)
    case integer(Int64)
    case duration(Duration)
    case bytes([UInt8])
    /// A key as typed. The full key depends on the session's directory; see ``resolvingKeys(by:)``.
    case key([UInt8])
    /// A revision such as `now` or `5m`, with the error to throw where only numbers are allowed.
    case revision(TypedRevision, refusal: ShellError)
  }

  private struct Entry {
    let name: String
    var value: Value
    /// The value as typed. Nil for a Boolean flag without `=VALUE`.
    let text: [UInt8]?
    let word: Word
  }

  /// In the order typed. If a flag is repeated, its last value wins.
  private var entries: [Entry] = []

  package init() {}

  package var isEmpty: Bool { entries.isEmpty }

  package subscript<Value>(flag: TypedFlag<Value>) -> Value { given(flag) ?? flag.fallback }

  // A faster, non-generic overload: across modules, the generic subscript looks up type metadata on every call.
  package subscript(flag: TypedFlag<Bool>) -> Bool { given(flag) ?? flag.fallback }

  @_specialize(where Value == Bool)
  @_specialize(where Value == Duration)
  package func given<Value>(_ flag: TypedFlag<Value>) -> Value? {
    guard !entries.isEmpty, let position = position(of: flag.flag.name) else { return nil }
    return flag.read(entries[position].value)
  }

  /// The index of the flag's last entry. Avoids copying entries, since a command may call this for every key.
  private func position(of name: String) -> Int? { entries.indices.last { entries[$0].name == name } }

  package func isGiven(_ flag: any CommandFlag) -> Bool { word(of: flag) != nil }

  /// The word that the flag's value was typed in.
  package func word(of flag: any CommandFlag) -> Word? {
    if entries.isEmpty { return nil }
    return position(of: flag.flag.name).map { entries[$0].word }
  }

  /// The flag's value if it is a time or `now`, otherwise nil. Call this before the subscript, which traps for those.
  package func revision(of flag: TypedFlag<Int64>, isAllowed: (TypedRevision) -> Bool) throws(ShellError)
    -> TypedRevision?
  {
    guard case .revision(let typed, let refusal)? = entries.last(where: { $0.name == flag.flag.name })?.value else {
      return nil
    }
    guard isAllowed(typed) else { throw refusal }
    return typed
  }

  /// Every value of a flag that may be repeated.
  package func all<Value>(_ flag: TypedFlag<Value>) -> [Value] {
    entries.filter { $0.name == flag.flag.name }.map { flag.read($0.value) }
  }

  /// The values of some flags, in the order in which they were typed.
  package func inOrder(_ flags: [Flag]) -> [(name: String, value: Value)] {
    entries.filter { entry in flags.contains { $0.name == entry.name } }.map { ($0.name, $0.value) }
  }

  /// All flags in their order, each with the text of its value, which is nil for a switch that was given alone.
  package var typed: [(name: String, text: [UInt8]?, word: Word)] { entries.map { ($0.name, $0.text, $0.word) } }

  /// Returns the values with each flag replaced by `newFlag(name)`. Drops the flags for which that is nil.
  func renamed(_ newFlag: (_ name: String) -> (any CommandFlag)?) -> FlagValues {
    var values = FlagValues()
    values.entries = entries.compactMap { entry in
      newFlag(entry.name).map { Entry(name: $0.flag.name, value: entry.value, text: entry.text, word: entry.word) }
    }
    return values
  }

  /// Returns the values with each key-valued flag resolved to a full key.
  package func resolvingKeys(by resolve: ([UInt8]) -> [UInt8]) -> FlagValues {
    if entries.isEmpty { return self }
    var values = self
    for index in entries.indices {
      guard case .key(let typed) = entries[index].value else { continue }
      let word = entries[index].word
      let isFullName = word.hasListedName(at: word.bytes.count - typed.count)
      values.entries[index].value = .bytes(isFullName ? typed : resolve(typed))
    }
    return values
  }

  package mutating func set(_ flag: Flag, to text: [UInt8], word: Word) throws(ShellError) {
    let value = try Self.read(text, for: flag, at: word)
    // Keep a path's expanded form, because a suggested command would quote the `~`.
    entries.append(Entry(name: flag.name, value: value, text: flag.kind == .file ? value.bytes : text, word: word))
  }

  /// Sets a flag and removes its earlier values, which ``set(_:to:word:)`` would keep.
  package mutating func replace(_ flag: Flag, with text: [UInt8], word: Word) throws(ShellError) {
    entries.removeAll { $0.name == flag.name }
    try set(flag, to: text, word: word)
  }

  package mutating func switchOn(_ flag: Flag, word: Word) {
    entries.append(Entry(name: flag.name, value: .bool(true), text: nil, word: word))
  }

  private static func read(_ bytes: [UInt8], for flag: Flag, at word: Word) throws(ShellError) -> Value {
    let shown = Quoting.shown(bytes)
    // Uses the wording of Go's pflag library, as etcdctl does.
    func refuse(_ reason: String, remedy: String) -> ShellError {
      let short = flag.shorthand.map { "-\($0), " } ?? ""
      return ShellError(
        "invalid value \"\(shown)\" for --\(flag.name)", remedy: remedy, at: word
      ).copyingEtcdctl("invalid argument \"\(shown)\" for \"\(short)--\(flag.name)\" flag: \(reason)")
    }
    let text = String(decoding: bytes, as: UTF8.self)
    func notAnInteger(remedy: String) -> ShellError {
      refuse("strconv.ParseInt: parsing \"\(shown)\": invalid syntax", remedy: remedy)
    }
    switch flag.kind {
    case .bool:
      guard let value = GoValue.bool(text) else {
        throw refuse("strconv.ParseBool: parsing \"\(shown)\": invalid syntax", remedy: "expected true or false")
      }
      return .bool(value)
    case .duration where flag.role == .seconds:
      if let duration = Numbers.duration(text) { return .integer(duration.wholeSeconds) }
      let seconds = try Numbers.integer(text) { _ in notAnInteger(remedy: "expected a duration such as 10 or 1m30s") }
      return .integer(seconds)
    case .integer:
      if flag.role == .revision, Int64(text) == nil, let typed = TypedRevision(bytes, withTimes: true) {
        let remedy = "specify a revision number; times such as 5m work only at the interactive prompt"
        return .revision(typed, refusal: notAnInteger(remedy: remedy))
      }
      return .integer(
        try Numbers.integer(text) { problem in
          let isTooLarge = problem == .outOfRange
          return refuse(
            "strconv.ParseInt: parsing \"\(shown)\": \(isTooLarge ? "value out of range" : "invalid syntax")",
            remedy: problem.rawValue)
        })
    case .duration:
      guard let value = Numbers.duration(text) else {
        throw refuse("time: invalid duration \"\(shown)\"", remedy: "expected a duration such as 5s, 1m30s or 500ms")
      }
      return .duration(value)
    case .lease:
      guard let value = Numbers.hexID(text) else {
        throw .badLease("bad lease ID", word, shown)
      }
      return .integer(value)
    case .choice(let words):
      let folded = text.lowercased()
      guard let match = words.first(where: { $0.lowercased() == folded }) else {
        if let message = flag.refusal?(shown) {
          throw ShellError(
            message, remedy: "expected one of \(words.joined(separator: ", "))", status: ExitStatus.unsupported,
            at: word
          )
        }
        throw refuse("no such choice", remedy: "expected one of \(words.joined(separator: ", "))")
      }
      return .bytes(Array(match.utf8))
    case .key: return .key(bytes)
    case .file: return .bytes(HomePath.expanded(bytes, in: word))
    case .text: return .bytes(bytes)
    }
  }
}

extension Duration {
  /// A lease's time to live: etcd counts whole seconds, so a fraction is rounded up.
  package var wholeSeconds: Int64 { components.seconds + (components.attoseconds > 0 ? 1 : 0) }
}

/// The payloads, as ``TypedFlag`` reads them. ``FlagValues`` makes only values of the flag's own kind.
extension FlagValues.Value {
  package var bool: Bool {
    if case .bool(let value) = self { value } else { preconditionFailure("not a bool: \(self)") }
  }

  package var integer: Int64 {
    if case .integer(let value) = self { value } else { preconditionFailure("not a number: \(self)") }
  }

  package var duration: Duration {
    if case .duration(let value) = self { value } else { preconditionFailure("not a duration: \(self)") }
  }

  package var bytes: [UInt8] {
    switch self {
    case .bytes(let value), .key(let value): value
    default: preconditionFailure("not a text: \(self)")
    }
  }
}

extension ShellError {
  package static func badLease(_ messagePrefix: String, _ word: Word, _ shown: String) -> ShellError {
    .badArguments(
      "\(shown) is not a valid lease ID; use `lease list` to see the IDs",
      remedy: Int64(shown).map { "JSON shows lease IDs in decimal; in hexadecimal, this one is \(leaseText($0))" },
      at: word
    ).copyingEtcdctl("\(messagePrefix) (strconv.ParseInt: parsing \"\(shown)\": invalid syntax), expecting ID in Hex")
  }
}
