import EtcdAPI
import GoText
import Logging

/// Reads the `ETCD_` variables by etcd's rules: a flag overrides its variable, and an empty variable is ignored.
///
/// etcd refuses to start if a flag and its variable are both set, even to the same value. Here, that is only a warning.
enum EnvironmentReader {
  /// Adds the values of the variables whose flags aren't set.
  ///
  /// - Parameter log: receives a line for each variable that was used, overridden, or not recognized.
  static func read(
    _ environment: [String: String], into values: inout FlagValues,
    _ log: (Logger.Level, _ message: String, Logger.Metadata) -> Void
  ) throws(EtcdError) {
    for variable in environment.keys.filter({ $0.hasPrefix("ETCD_") }).sorted() {
      // `ServeCommand` has already handled ETCD_CONFIG_FILE.
      if variable == FlagTable.configFile.variable { continue }
      guard let flag = FlagTable.flag(variable: variable) else {
        // Don't log the value, which may be a password, such as a container image's ETCD_ROOT_PASSWORD.
        log(.warning, "unrecognized environment variable", ["environment-variable": "\(variable)"])
        continue
      }
      let text = withoutQuotes(environment[variable]!, of: variable, log)
      if text.isEmpty { continue }
      if values[flag] != nil {
        log(
          .warning, "environment variable is shadowed by corresponding command-line flag",
          ["environment-variable": "\(variable)", "flag": "--\(flag.name)"])
        continue
      }
      if let problem = flag.problem(with: text) {
        throw .refusal("invalid value \(GoValue.quoted(text)) for \(variable): \(problem)")
      }
      values.set(flag, to: text, from: .environment)
      log(
        .info, "recognized and used environment variable",
        ["variable-name": "\(variable)", "variable-value": "\(flag.logged(text))"])
    }
  }

  /// Removes the quotes that `docker --env-file` keeps around a value, and the carriage return of a file from Windows.
  /// Left in ETCD_DATA_DIR, for example, they would make the server start with a new, empty data directory.
  static func withoutQuotes(
    _ text: String, of variable: String, _ log: (Logger.Level, _ message: String, Logger.Metadata) -> Void
  ) -> String {
    var value = text[...]
    while let last = value.last, last.isNewline { value.removeLast() }
    if value.count > 1, let quote = value.first, quote == "\"" || quote == "'", value.last == quote {
      value = value.dropFirst().dropLast()
    }
    if value.endIndex != text.endIndex {  // Both kinds of removal shorten the end.
      log(
        .warning, "ignoring quotes or a line break around the value of an environment variable",
        ["environment-variable": "\(variable)"])
    }
    return String(value)
  }
}
