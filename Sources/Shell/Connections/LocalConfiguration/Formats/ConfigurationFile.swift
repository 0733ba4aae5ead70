import Documents
import GoText
import ShellInput

/// The flags and environment variables that a file sets, whatever its format.
struct ConfigurationFile {
  /// The flag values, keyed by flag name without the dashes.
  var flags: [String: String] = [:]
  var variables: [String: String] = [:]
  var mounts: [ConfigurationLocation.Mount] = []
  var isPod = false
  var isYAML = false
  /// The systemd unit, if the file is one. Its settings are incomplete until its environment files have been read.
  var unit: SystemdUnit?
  /// The files that were read for these settings, in order.
  var sources: [String] = []
  /// The file in `sources` that the user has to edit to change `--initial-cluster`.
  var settingsPath: String?

  /// The value of one of etcd's flags, which can also come from an environment variable.
  subscript(etcdFlag name: String) -> String? {
    [flags[name], flagsFromVariables[name]].compactMap(\.self).first { !$0.isEmpty }
  }

  /// etcd's environment variables, by the name of their flag.
  var flagsFromVariables: [String: String] {
    var flags: [String: String] = [:]
    for (name, value) in variables where name.hasPrefix("ETCD_") && name == name.uppercased() && !value.isEmpty {
      flags[name.trimmingPrefix("ETCD_").lowercased().replacing("_", with: "-")] = value
    }
    return flags
  }

  /// The value of the first of these environment variables of etcdctl that is set.
  subscript(etcdctl names: String...) -> String? {
    names.compactMap { variables["ETCDCTL_\($0)"] }.first { !$0.isEmpty }
  }

  var mentionsEtcd: Bool {
    let names = [
      "etcd-servers", "listen-client-urls", "advertise-client-urls", "listen-peer-urls", "data-dir", "config-file",
    ]
    return names.contains { flags[$0] != nil }
      || variables.keys.contains { $0.hasPrefix("ETCD_") || $0.hasPrefix("ETCDCTL_") }
  }

  mutating func addFlags(in words: [String]) { flags.merge(GoValue.flags(in: words)) { _, new in new } }
}

extension ConfigurationFile {
  /// Parses a systemd unit, a YAML file or an environment file. YAML starts with `---`, `%YAML`, `{` or `key:`.
  init(_ contents: [UInt8]) throws(Document.Flaw) {
    self.init()
    guard let bytes = try? TextFileReader.text(of: contents, name: "the file") else {
      throw Document.Flaw("the file isn't UTF-8 or UTF-16 text")
    }
    let text = String(decoding: bytes, as: UTF8.self)
    let lines = text.split(whereSeparator: \.isNewline).map { $0.drop(while: \.isWhitespace) }
    guard let first = lines.first(where: { !$0.isEmpty && !$0.hasPrefix("#") }) else { return }
    if lines.contains(where: { $0.hasPrefix("[Service]") }) {
      self = try SystemdUnit(text).configuration(with: [])
    } else if first.starts(with: /---(\s|$)|%YAML|\{|["']?\w[\w.-]*["']?\s*:/) {
      try readYAML(text)
    } else {
      try readEnvironment(text)
    }
  }
}
