/// The valid values of the flags that were set, each with its source.
struct FlagValues: Sendable, Equatable {
  enum Source: Sendable, Equatable {
    case commandLine, environment, configFile
  }

  private struct Entry: Equatable {
    var text: String
    var source: Source
  }

  private var entries: [String: Entry] = [:]

  /// - Precondition: the text is a valid value of the flag.
  mutating func set(_ flag: ServerFlag, to text: String, from source: Source) {
    precondition(flag.problem(with: text) == nil)
    entries[flag.name] = Entry(text: text, source: source)
    if flag.kind == .features {  // A feature gate also sets its equivalent experimental flag.
      for (flag, text) in FeatureGates.flags(in: text) { entries[flag.name] = Entry(text: text, source: source) }
    }
  }

  mutating func remove(_ flag: ServerFlag) { entries[flag.name] = nil }

  /// The flag's value, or nil if it isn't set.
  subscript(flag: ServerFlag) -> String? { entries[flag.name]?.text }
  func source(of flag: ServerFlag) -> Source? { entries[flag.name]?.source }

  /// The flags that were set, in the order of ``FlagTable``.
  var flags: [(flag: ServerFlag, text: String)] {
    FlagTable.all.compactMap { flag in entries[flag.name].map { (flag, $0.text) } }
  }

  /// The settings with these values, not yet checked against each other.
  var uncheckedSettings: ServerSettings {
    var settings = ServerSettings.standard
    for (flag, text) in flags { flag.assign(text, source(of: flag)!, &settings) }
    return settings
  }
}
