import EtcdAPI
import GoText

/// One of etcd's flags, such as `--data-dir`. It is also a variable, `ETCD_DATA_DIR`, and a key in the config file.
package struct ServerFlag: Sendable {
  package enum Kind: Sendable, Equatable {
    case text
    case bool
    case unsigned
    case integer
    /// A duration in Go's notation, such as `1h30m` or `250ms`.
    case duration
    /// URLs separated by commas, each `scheme://host:port`.
    case urls
    /// URLs separated by commas, or `*` for all.
    case origins
    /// Words separated by commas.
    case list
    /// Names in certificates, separated by commas. In a config file they form a list, and may contain commas.
    case names
    case oneOf([String])
    /// See ``FeatureGates``.
    case features
    /// A flag of etcd 0.4. It accepts any value, but only after `=`.
    case obsolete

    /// Whether the flag may appear without a value. If so, a value must follow `=`, and is never the next word.
    var hasOptionalValue: Bool { self == .bool || self == .obsolete }
  }

  enum Effect: Sendable, Equatable {
    case used
    /// The flag is accepted so that a command line for etcd works. The log says that it has no effect, and why.
    case ignored(because: String)
    /// etch lacks the feature, so the server refuses to start unless the flag has its default value.
    case refused(because: String, remedy: String)
  }

  package var name: String
  /// The flag's new name, if etcd 3.6 renamed it. Both names are accepted, also as variables and in a config file.
  var newName: String?
  package var kind: Kind
  /// The default value, as it would be typed.
  var defaultValue: String
  package var summary: String
  var effect: Effect
  /// Stores a valid value in the settings.
  private(set) var assign: @Sendable (String, FlagValues.Source, inout ServerSettings) -> Void = { _, _, _ in }

  /// The flags that are neither refused nor without effect.
  package static var effective: [ServerFlag] {
    ([FlagTable.configFile, FlagTable.version] + FlagTable.all).filter { $0.effect == .used }
  }

  /// Creates a flag that sets `property`. Values are validated before they are assigned, so reading them can't fail.
  init<Value>(
    _ name: String, since36 newName: String? = nil, _ property: any WritableKeyPath<ServerSettings, Value> & Sendable,
    _ format: FlagFormat<Value>, _ summary: String, _ effect: Effect = .used
  ) {
    self.init(
      name, since36: newName, format.kind, format.write(ServerSettings.standard[keyPath: property]), summary, effect)
    assign = { text, source, settings in
      if let value = try! format.read(text, source) { settings[keyPath: property] = value }
    }
  }

  init(
    _ name: String, since36 newName: String? = nil, _ kind: Kind, _ defaultValue: String, _ summary: String,
    _ effect: Effect = .used
  ) {
    self.name = name
    self.newName = newName
    self.kind = kind
    self.defaultValue = defaultValue
    self.summary = summary
    self.effect = effect
  }

  /// The summary, with a note if the flag has no effect here or is refused.
  var explanation: String {
    switch effect {
    case .used: summary
    case .ignored(let reason): "\(summary) (accepted but ignored: \(reason))"
    case .refused(let reason, _): "\(summary) (not supported: \(reason))"
    }
  }

  /// The flag's names. The name from etcd 3.6, if there is one, comes first.
  var names: [String] { [newName, name].compactMap { $0 } }

  var variable: String { Self.variable(of: name) }

  static func variable(of name: String) -> String { "ETCD_" + String(name.uppercased().map { $0 == "-" ? "_" : $0 }) }

  /// True if a valid value is empty or means the same as the default.
  func isDefault(_ text: String) -> Bool {
    if text.isEmpty || text == defaultValue { return true }
    switch kind {
    case .bool: return GoValue.bool(text) == GoValue.bool(defaultValue)
    case .duration: return (try? GoValue.duration(text)) == (try? GoValue.duration(defaultValue))
    default: return false
    }
  }

  /// The error in a value, in the words of Go's flag package and of etcd; nil if it is valid.
  func problem(with text: String) -> String? {
    switch kind {
    case .text, .list, .names, .obsolete: return nil
    case .bool: return GoValue.bool(text) == nil ? "parse error" : nil
    case .unsigned: return GoValue.problem { () throws(GoValue.Problem) in _ = try GoValue.unsigned(text) }
    case .integer: return GoValue.problem { () throws(GoValue.Problem) in _ = try GoValue.integer(text) }
    case .duration: return (try? GoValue.duration(text)) == nil ? "parse error" : nil
    case .oneOf(let words): return words.contains(text) ? nil : "invalid value"
    case .features: return FeatureGates.problem(with: text)
    case .urls, .origins:
      if text.isEmpty || (kind == .origins && text == "*") { return nil }
      do throws(EtcdError) {
        _ = try EtcdURL.list(text)
        return nil
      } catch { return error.message }
    }
  }
}
