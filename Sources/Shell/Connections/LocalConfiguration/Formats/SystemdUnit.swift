import Documents

/// The settings in a systemd unit that make up etcd's command line and environment.
struct SystemdUnit {
  struct EnvironmentFile {
    let path: String
    let isOptional: Bool
  }

  private var settings: [Substring: [String]] = [:]

  init(_ text: String) { add(text) }

  /// Adds the lines of the unit, or of a drop-in file. An empty value discards the earlier ones.
  mutating func add(_ text: String) {
    let lines = text.split(whereSeparator: \.isNewline).map { $0.trimmingWhitespace() }
    let withoutComments = lines.filter { !$0.hasPrefix("#") && !$0.hasPrefix(";") }.joined(separator: "\n")
    for line in withoutComments.replacing("\\\n", with: " ").split(separator: "\n") {
      guard let (_, name, value) = line.wholeMatch(of: /(\w+)\s*=\s*(.*)/)?.output else { continue }
      if value.isEmpty { settings[name] = nil } else { settings[name, default: []].append(String(value)) }
    }
  }

  var environmentFiles: [EnvironmentFile] {
    settings["EnvironmentFile", default: []].map {
      EnvironmentFile(path: String($0.trimmingPrefix("-")), isOptional: $0.hasPrefix("-"))
    }
  }

  /// - Parameter environments: the contents of the environment files, which override the unit's own variables.
  func configuration(with environments: [ConfigurationFile]) throws(Document.Flaw) -> ConfigurationFile {
    var file = ConfigurationFile()
    for line in settings["Environment", default: []] {
      for assignment in try ShellWordReader.words(in: line, variables: [:]) {
        let parts = assignment.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        if parts.count == 2 { file.variables[String(parts[0])] = String(parts[1]) }
      }
    }
    for environment in environments { file.variables.merge(environment.variables) { _, new in new } }
    let words = try ShellWordReader.words(in: settings["ExecStart"]?.last ?? "", variables: file.variables)
    // The command may be an argument of `sh -c`, and a variable may hold several flags.
    file.addFlags(in: words.flatMap { $0.contains(" -") ? $0.split(separator: " ").map(String.init) : [$0] })
    return file
  }
}
