import EtcdAPI
import GoText

/// The notation of a flag's value.
struct FlagFormat<Value: Sendable>: Sendable {
  let kind: ServerFlag.Kind
  let write: @Sendable (Value) -> String
  /// Reads a valid text. If it returns nil, the setting keeps its default.
  let read: @Sendable (String, FlagValues.Source) throws -> Value?
}

extension FlagFormat {
  static func text(_ kind: ServerFlag.Kind = .text) -> Self where Value == String {
    Self(kind: kind, write: { $0 }) { text, _ in text }
  }

  static func unsigned(upTo limit: Int = .max) -> Self where Value == Int {
    Self(kind: .unsigned, write: { "\($0)" }) { text, _ in min(Int(clamping: try GoValue.unsigned(text)), limit) }
  }

  static func integer() -> Self where Value: BinaryInteger {
    Self(kind: .integer, write: { "\($0)" }) { text, _ in Value(clamping: try GoValue.integer(text)) }
  }

  static func list() -> Self where Value == [String] {
    Self(kind: .list, write: { $0.joined(separator: ",") }) { text, _ in words(in: text) }
  }

  static func set(_ kind: ServerFlag.Kind = .list) -> Self where Value == Set<String> {
    Self(kind: kind, write: { $0.sorted().joined(separator: ",") }) { text, _ in Set(words(in: text)) }
  }

  private static func words(in text: String) -> [String] {
    text.split(separator: ",").map { String($0.trimmingWhitespace()) }.filter { !$0.isEmpty }
  }
}

extension FlagFormat where Value: AdditiveArithmetic & Comparable {
  /// This format, except that a value of 0 or less leaves the default, as it does for most of etcd's flags.
  var positive: Self {
    Self(kind: kind, write: write) { text, source in
      if let value = try read(text, source), value > .zero { value } else { nil }
    }
  }

  /// This format for an optional setting: 0 reads as `.some(nil)`, which replaces the default with "off".
  fileprivate var zeroMeansOff: FlagFormat<Value?> {
    .init(kind: kind, write: { write($0 ?? .zero) }) { text, source in .some(try positive.read(text, source)) }
  }
}

extension FlagFormat<Duration> {
  static let duration = Self(kind: .duration, write: { GoValue.text($0) }) { text, _ in try GoValue.duration(text) }
  static let milliseconds = number(of: .milliseconds(1))
  static let seconds = number(of: .seconds(1))

  private static func number(of unit: Duration) -> Self {
    Self(kind: .unsigned, write: { "\(Int($0 / unit))" }) { text, _ in
      unit * Int(clamping: try GoValue.unsigned(text))
    }
  }
}

extension FlagFormat<Duration?> { static let interval = FlagFormat<Duration>.duration.zeroMeansOff }

extension FlagFormat<Int?> {
  static let count = FlagFormat<Int>.unsigned().zeroMeansOff
  /// For a flag whose absence doesn't mean the same as 0.
  static let countIfGiven = Self(kind: .unsigned, write: { $0?.description ?? "" }) { text, _ in
    Int(clamping: try GoValue.unsigned(text))
  }
}

extension FlagFormat<Bool> {
  static let bool = Self(kind: .bool, write: { "\($0)" }) { text, _ in GoValue.bool(text) }
}

extension FlagFormat<String?> {
  static let path = Self(kind: .text, write: { $0 ?? "" }) { text, _ in text.isEmpty ? nil : text }
}

extension FlagFormat<[EtcdURL]> {
  /// As in etcd, an empty list stands for the default.
  static let urls = Self(kind: .urls, write: { $0.map(\.text).joined(separator: ",") }) { text, _ in
    text.isEmpty ? nil : try EtcdURL.list(text)
  }
}

extension FlagFormat<[String]?> {
  /// Names in certificates. As in etcd, spaces are kept, and an empty value is ignored except on the command line.
  /// The list in a config file arrives joined by line breaks, so that its names may contain commas.
  static let names = Self(kind: .names, write: { _ in "" }) { text, source in
    if text.isEmpty && source != .commandLine { return nil }
    return text.split(separator: source == .configFile ? "\n" : ",").map(String.init)
  }
}
