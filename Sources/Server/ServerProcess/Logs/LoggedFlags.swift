/// Keeps passwords out of the log.
extension ServerFlag {
  private var isSecret: Bool { name.hasSuffix("password") }

  /// The flag's value as it may be logged.
  func logged(_ text: String) -> String { isSecret && !text.isEmpty ? "(hidden)" : text }

  /// A command line for the log, without passwords.
  static func logged(_ commandLine: [String]) -> [String] {
    var words = commandLine
    for (index, word) in commandLine.enumerated() where word.hasPrefix("-") {
      let parts = word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      guard let flag = FlagTable.flag(String(parts[0].drop { $0 == "-" })) else { continue }
      if parts.count == 2 {
        words[index] = "\(parts[0])=\(flag.logged(String(parts[1])))"
      } else if index + 1 < words.count, !flag.kind.hasOptionalValue {
        words[index + 1] = flag.logged(commandLine[index + 1])
      }
    }
    return words
  }
}
