import Documents

/// The settings in a systemd unit that make up etcd's command line and environment; see systemd.exec(5).
struct SystemdUnit {
  struct EnvironmentFile {
    /// May contain wildcards.
    let path: String
    let isOptional: Bool  // True if the unit writes a `-` before the path.
  }

  /// Where systemd looks for units and their drop-ins, in order of precedence; see systemd.unit(5).
  static let searchPath = [
    "/etc/systemd/system.control", "/run/systemd/system.control", "/run/systemd/transient",
    "/run/systemd/generator.early", "/etc/systemd/system", "/etc/systemd/system.attached", "/run/systemd/system",
    "/run/systemd/system.attached", "/run/systemd/generator", "/usr/local/lib/systemd/system", "/lib/systemd/system",
    "/usr/lib/systemd/system", "/run/systemd/generator.late",
  ]

  var name = "etcd.service"
  var hostName: String?
  private var settings: [Substring: [String]] = [:]

  init(_ text: String) { add(text) }

  /// Adds the lines of the unit, or of a drop-in file. An empty value resets its setting.
  mutating func add(_ text: String) {
    // Keep the empty lines, because one ends a line that a backslash continues.
    let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map {
      $0.trimmingWhitespace()
    }
    let withoutComments = lines.filter { !$0.hasPrefix("#") && !$0.hasPrefix(";") }.joined(separator: "\n")
    var isInService = false
    for line in withoutComments.replacing("\\\n", with: " ").split(separator: "\n") {
      if line.hasPrefix("[") { isInService = line == "[Service]" }
      guard isInService, let (_, name, value) = line.wholeMatch(of: /(\w+)\s*=\s*(.*)/)?.output else { continue }
      if value.isEmpty { settings[name] = nil } else { settings[name, default: []].append(String(value)) }
    }
  }

  var command: String { values(of: "ExecStart").last ?? "" }

  var user: String? { values(of: "User").last }

  var workingDirectory: String { String(values(of: "WorkingDirectory").last?.trimmingPrefix("-") ?? "/") }

  var environmentFiles: [EnvironmentFile] {
    values(of: "EnvironmentFile").map {
      EnvironmentFile(path: String($0.trimmingPrefix("-")), isOptional: $0.hasPrefix("-"))
    }
  }

  /// The service's variables and flags. `environments` holds the texts of its environment files, which take precedence.
  func configuration(with environments: [String]) throws(Document.Flaw) -> ConfigurationFile {
    var file = ConfigurationFile()
    file.unit = self
    for line in values(of: "Environment") {
      for assignment in try ShellWordReader.words(in: line, variables: [:]) {
        let parts = assignment.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        if parts.count == 2 { file.variables[String(parts[0])] = String(parts[1]) }
      }
    }
    for text in environments { file.variables.merge(SystemdEnvironment(text).variables) { _, new in new } }
    let unset = try ShellWordReader.words(in: values(of: "UnsetEnvironment").joined(separator: " "), variables: [:])
    file.variables = file.variables.filter { !unset.contains($0.key) && !unset.contains("\($0.key)=\($0.value)") }
    var words: [String] = []
    for word in try ShellWordReader.words(in: command, variables: file.variables) {
      // The command may be an argument of `sh -c`, and a variable may hold several flags, so split such a word again.
      words += word.contains(" -") ? try ShellWordReader.words(in: word, variables: file.variables) : [word]
    }
    file.addFlags(in: words)
    // As in systemd, an undefined `${NAME}` becomes empty. But systemd defines some variables itself, such as
    // STATE_DIRECTORY, so a path keeps the reference, and is refused where it is needed.
    for (flag, value) in file.flags where !Self.isPath(value, of: flag) {
      file.flags[flag] = value.replacing(/\$\{\w+\}/, with: "")
    }
    return file
  }

  private static func isPath(_ value: String, of flag: String) -> Bool {
    flag.hasSuffix("-dir") || flag.hasSuffix("file") || value.contains(/unixs?:/)
  }

  /// A setting's values, with specifiers such as `%H` expanded. An unknown specifier gets a `$` prefix, so that the
  /// value is later rejected like one with an undefined variable.
  private func values(of setting: Substring) -> [String] {
    let base = name.replacing(".service", with: "")
    let prefix = base.prefix { $0 != "@" }  // A template instance is named PREFIX@INSTANCE.service.
    var specifiers: [Substring: String] = [
      "%": "%", "n": name, "N": base, "p": String(prefix), "i": String(base.dropFirst(prefix.count + 1)), "E": "/etc",
      "S": "/var/lib", "t": "/run",
    ]
    specifiers["H"] = hostName
    specifiers["l"] = hostName.map { String($0.prefix { $0 != "." }) }
    return settings[setting, default: []].map { value in
      value.replacing(/%(?<letter>.)/) { specifiers[$0.letter] ?? "$%\($0.letter)" }
    }
  }
}
