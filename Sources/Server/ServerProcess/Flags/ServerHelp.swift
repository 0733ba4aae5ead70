/// The text of `etch serve --help`, and the short usage after an invalid command line.
struct ServerHelp {
  /// The command that started the server: `etcd` or `etch serve`.
  var command: String

  static let environmentNote = """
    Each flag can also be set with an environment variable, such as ETCD_DATA_DIR
    for --data-dir. If both are set, the flag takes precedence.
    """

  var usage: String {
    """
    Usage:

      \(command) [flags]
        Start a server.

      \(command) --config-file FILE
        Start a server with the settings in a YAML file. Other flags and
        environment variables are ignored.

      \(command) --version
        Print the version.

      \(command) --help
        List the flags.

    """
  }

  var text: String {
    var text = usage
    text += "\n\(Self.environmentNote)\n"
    for section in FlagTable.sections {
      let flags = section.flags.filter { $0.kind != .obsolete }
      text += "\n\(section.title):\n"
      for flag in flags {
        let heading = "\(flag.names.map { "--\($0)" }.joined(separator: ", ")) '\(flag.defaultValue)'"
        text += Self.wrapped(heading, indent: "  ") + Self.wrapped(flag.explanation, indent: "    ")
      }
    }
    return text
  }

  /// Breaks the text between words into lines of up to 76 characters, which leaves room for the indent in 80 columns.
  private static func wrapped(_ text: String, indent: String) -> String {
    text.matches(of: /(?<line>\S.{0,75}|\S+)(?:\ |$)/).map { "\(indent)\($0.line)\n" }.joined()
  }
}
