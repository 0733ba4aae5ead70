import ShellLanguage

/// Cleans up the values of ETCDCTL_ environment variables, which may come from a file.
package enum VariableValue {
  /// Removes a carriage return at the end, which is left by a `.env` file saved on Windows, and a pair of quotes around
  /// the value, which Docker's `--env-file` keeps.
  package static func unwrapped(_ value: String) -> String {
    let value = withoutCarriageReturn(value)
    for quote in ["\"", "'"] where value.count > 1 && value.hasPrefix(quote) && value.hasSuffix(quote) {
      return String(value.dropFirst().dropLast())
    }
    return value
  }

  static func withoutCarriageReturn(_ value: String) -> String {
    value.last == "\r" ? String(value.dropLast()) : value
  }
}

extension FlagValues {
  /// Sets a flag to the value of a variable, unless that is empty: etcdctl ignores empty variables.
  package mutating func set(_ flag: Flag, toVariable variable: String, in environment: [String: String])
    throws(ShellError)
  {
    let text = environment[variable] ?? ""
    // Keep the quotes around a password, because they may be part of it.
    let isPassword = flag.name == GlobalFlags.password.flag.name
    let value = isPassword ? VariableValue.withoutCarriageReturn(text) : VariableValue.unwrapped(text)
    if value.isEmpty { return }
    do {
      try replace(flag, with: Array(value.utf8), word: Word(value))
    } catch {
      throw ShellError("\(variable): \(error.message)", status: error.status)
    }
  }
}
