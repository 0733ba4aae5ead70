import Essentials
import GoText
import ShellOutput

/// One flag, as the parser, help, hints and completion know it. Commands read its value by a ``TypedFlag``.
package struct Flag: Sendable {
  package let name: String
  /// A single ASCII letter, for `-w`.
  package let shorthand: Character?
  package let kind: Kind
  /// The default as help shows it; empty if there is none worth showing.
  package let fallback: String
  package let summary: String
  /// Builds etcdctl's message for a value that is not one of the choices. If set, that error has exit status 4.
  package let refusal: (@Sendable (_ typed: String) -> String)?

  package var role: Role?
  /// True if the command takes its keys exactly as they were typed when the flag is given.
  package var makesKeysLiteral = false
  /// True if the flag is accepted only for compatibility.
  package var isIgnored = false
  package var effects: Effects = []
  /// Overrides the ``placeholder`` that the flag's name and kind suggest.
  var valueName: String?
  /// The value that a bare `--flag` stands for. If this is set, an explicit value must be written as `--flag=VALUE`.
  package var valueIfOmitted: String?

  /// True if the next word is the flag's value, unless the value is in the flag's own word.
  package var needsValue: Bool { kind != .bool && valueIfOmitted == nil }

  /// Marks a flag that the shell itself treats specially.
  package enum Role: Sendable {
    /// A secret, which is hidden in the history, in errors and in the process list.
    case password
    /// `name:password`
    case account
    /// Makes the command's first key select many keys, as `--prefix` does.
    case scope
    /// A revision. At the prompt, it may also be a time.
    case revision
    /// A duration that etcd takes in whole seconds.
    case seconds
    /// The words after it are a command that this one runs.
    case command
    /// Takes the place of the command's first argument, as in `grep -e PATTERN`.
    case firstArgument
  }

  package enum Kind: Sendable, Equatable {
    /// Given alone, or as `--flag=false`.
    case bool
    case integer
    case duration
    /// A lease's hexadecimal ID.
    case lease
    case key
    case file
    case choice([String])
    case text

    /// The generic name for a value of this kind.
    package var placeholder: String {
      switch self {
      case .bool: ""
      case .integer: "N"
      case .duration: "DURATION"
      case .lease: "LEASE"
      case .key: "KEY"
      case .file: "FILE"
      case .choice(let words): words.joined(separator: "|")
      case .text: "TEXT"
      }
    }
  }

  /// The name of the flag's value in help and hints. The last word of the flag's name often gives it: `--wal-dir=DIR`.
  package var placeholder: String {
    if let valueName { return valueName }
    let nouns: [Substring] = ["dir", "endpoints", "name", "password", "token", "urls", "user", "value", "version"]
    guard kind == .text || kind == .file, let noun = name.split(separator: "-").last, nouns.contains(noun) else {
      return kind.placeholder
    }
    return noun.uppercased()
  }

  /// The environment variable for a global flag: `command-timeout` is `ETCDCTL_COMMAND_TIMEOUT`.
  package var variable: String {
    "ETCDCTL_"
      + String(decoding: name.uppercased().utf8.map { $0 == UInt8(ascii: "-") ? UInt8(ascii: "_") : $0 }, as: UTF8.self)
  }

  /// `-w, --write-out=simple|fields|json`
  package var usage: String {
    let names = (shorthand.map { "-\($0), " } ?? "") + "--\(name)"
    if kind == .bool { return names }
    return needsValue ? "\(names)=\(placeholder)" : "\(names)[=\(placeholder)]"
  }

  package var explanation: String { summary + (fallback.isEmpty ? "" : " (default \(fallback))") }
}

/// An entry in a command's list of flags: a ``Flag``, or a ``TypedFlag`` of any type.
package protocol CommandFlag: Sendable {
  var flag: Flag { get }
}

extension Flag: CommandFlag {
  package var flag: Flag { self }

  package static func list(_ flags: any CommandFlag...) -> [Flag] { flags.map(\.flag) }
}

/// A flag with the type of its value. Declare it once beside its command, which lists and reads it:
///
///     private static let depth = Flag.integer("depth", short: "L", "descend at most this many levels")
///
///     static let tree = Command("tree", …, flags: [depth]) { invocation in … invocation[depth] … }
package final class TypedFlag<Value: Sendable>: CommandFlag {
  package let flag: Flag
  /// The value when the flag is not given: its default, or else zero or empty, as in pflag.
  package let fallback: Value
  package let read: @Sendable (FlagValues.Value) -> Value

  fileprivate init(flag: Flag, fallback: Value, read: @escaping @Sendable (FlagValues.Value) -> Value) {
    self.flag = flag
    self.fallback = fallback
    self.read = read
  }

  fileprivate func with(_ role: Flag.Role) -> TypedFlag { changed { $0.role = role } }

  package func adding(_ effects: Effects) -> TypedFlag { changed { $0.effects.formUnion(effects) } }

  package var asFirstArgument: TypedFlag { with(.firstArgument) }

  package var withLiteralKeys: TypedFlag { changed { $0.makesKeysLiteral = true } }

  package func withPlaceholder(_ name: String) -> TypedFlag { changed { $0.valueName = name } }

  package func withValueIfOmitted(_ value: String) -> TypedFlag { changed { $0.valueIfOmitted = value } }

  fileprivate func changed(_ change: (inout Flag) -> Void) -> TypedFlag {
    var flag = flag
    change(&flag)
    return TypedFlag(flag: flag, fallback: fallback, read: read)
  }
}

extension Flag {
  package static func bool(
    _ name: String, short shorthand: Character? = nil, default fallback: Bool = false, _ summary: String
  ) -> TypedFlag<Bool> {
    typed(name, shorthand, .bool, fallback ? "true" : "", summary, fallback, nil) { $0.bool }
  }

  package static func integer(
    _ name: String, short shorthand: Character? = nil, default fallback: Int64 = 0, _ summary: String
  ) -> TypedFlag<Int64> {
    typed(name, shorthand, .integer, fallback == 0 ? "" : "\(fallback)", summary, fallback, nil) { $0.integer }
  }

  package static func duration(_ name: String, default fallback: Duration = .zero, _ summary: String)
    -> TypedFlag<Duration>
  {
    typed(name, nil, .duration, fallback == .zero ? "" : GoValue.text(fallback), summary, fallback, nil) { $0.duration }
  }

  package static func scope(_ name: String, short shorthand: Character? = nil, _ summary: String) -> TypedFlag<Bool> {
    bool(name, short: shorthand, summary).with(.scope)
  }

  package static func beforeCommand(_ name: String, _ summary: String) -> TypedFlag<Bool> {
    bool(name, summary).with(.command)
  }

  package static func textBeforeCommand(_ name: String, _ summary: String) -> TypedFlag<String> {
    text(name, summary).with(.command)
  }

  package static func secret(_ role: Role, _ name: String, short shorthand: Character? = nil, _ summary: String)
    -> TypedFlag<String>
  {
    text(name, short: shorthand, summary).with(role)
  }

  /// A lease's time to live: a number of seconds as in etcdctl, or any duration.
  package static func seconds(_ name: String, default fallback: Int64, _ summary: String) -> TypedFlag<Int64> {
    typed(name, nil, .duration, "\(fallback)", summary, fallback, nil) { $0.integer }.with(.seconds)
  }

  /// A flag for a revision. Forms such as `-3` and `now` are resolved to a number before the command runs.
  package static func revision(_ name: String, _ summary: String) -> TypedFlag<Int64> {
    integer(name, summary).with(.revision)
  }

  /// An integer flag that is accepted only for compatibility with `program`.
  package static func ignored(_ name: String, of program: String) -> TypedFlag<Int64> {
    integer(name, "ignored (accepted for compatibility with \(program))").changed { $0.isIgnored = true }
  }

  /// The ID of a lease; 0 is none.
  package static func lease(_ name: String, _ summary: String) -> TypedFlag<Int64> {
    typed(name, nil, .lease, "0", summary, 0, nil) { $0.integer }
  }

  /// A key, relative to the session's directory. The default is not relative.
  package static func key(_ name: String, default fallback: String = "", _ summary: String) -> TypedFlag<Data> {
    typed(name, nil, .key, fallback, summary, Data(fallback.utf8), nil) { Data($0.bytes) }
  }

  package static func file(_ name: String, short shorthand: Character? = nil, _ summary: String) -> TypedFlag<String> {
    typed(name, shorthand, .file, "", summary, "", nil) { String(decoding: $0.bytes, as: UTF8.self) }
      .adding(.readsFiles)
  }

  package static func text(
    _ name: String, short shorthand: Character? = nil, default fallback: String = "", _ summary: String
  ) -> TypedFlag<String> {
    typed(name, shorthand, .text, fallback, summary, fallback, nil) { String(decoding: $0.bytes, as: UTF8.self) }
  }

  /// Any bytes, such as a key's value.
  package static func bytes(_ name: String, short shorthand: Character? = nil, _ summary: String) -> TypedFlag<[UInt8]>
  {
    typed(name, shorthand, .text, "", summary, [], nil) { $0.bytes }
  }

  /// One of an enumeration's raw values, which can be typed in lower and upper case.
  package static func choice<Choice: FlagChoice>(
    _ name: String, short shorthand: Character? = nil, default fallback: Choice, _ summary: String,
    refusal: (@Sendable (_ typed: String) -> String)? = nil
  ) -> TypedFlag<Choice> {
    typed(name, shorthand, .choice(Choice.words), fallback.rawValue, summary, fallback, refusal) {
      Choice(rawValue: String(decoding: $0.bytes, as: UTF8.self))!
    }
  }

  /// A choice without a default: nil if the flag is not given.
  package static func choice<Choice: FlagChoice>(
    _ name: String, of choices: Choice.Type, _ summary: String, refusal: (@Sendable (_ typed: String) -> String)? = nil
  ) -> TypedFlag<Choice?> {
    typed(name, nil, .choice(Choice.words), "", summary, nil, refusal) {
      Choice(rawValue: String(decoding: $0.bytes, as: UTF8.self))
    }
  }

  private static func typed<Value: Sendable>(
    _ name: String, _ shorthand: Character?, _ kind: Kind, _ shownFallback: String, _ summary: String,
    _ fallback: Value, _ refusal: (@Sendable (_ typed: String) -> String)?,
    _ read: @escaping @Sendable (FlagValues.Value) -> Value
  ) -> TypedFlag<Value> {
    TypedFlag(
      flag: Flag(
        name: name, shorthand: shorthand, kind: kind, fallback: shownFallback, summary: summary, refusal: refusal),
      fallback: fallback, read: read)
  }
}

/// An enumeration whose raw values are the words that a flag accepts.
package protocol FlagChoice: RawRepresentable<String>, CaseIterable, Sendable {}

extension FlagChoice {
  fileprivate static var words: [String] { allCases.map(\.rawValue) }
}

extension OutputFormat: FlagChoice {}
