extension GoValue {
  /// Reads `--flag=value` and `--flag value`, with one dash or two, and skips all other words. A flag without a value
  /// is "true". If a flag is repeated, the last value counts.
  public static func flags(in words: [String]) -> [String: String] {
    var flags: [String: String] = [:]
    var rest = words[...]
    while let word = rest.popFirst() {
      guard word.hasPrefix("-") else { continue }
      let flag = word.drop { $0 == "-" }
      if let separator = flag.firstIndex(where: { $0 == "=" || $0 == " " }) {  // `--flag value` may be a single word.
        flags[String(flag[..<separator])] = String(flag[separator...].dropFirst())
      } else if let next = rest.first, !next.hasPrefix("-") {
        flags[String(flag)] = rest.removeFirst()
      } else {
        flags[String(flag)] = "true"
      }
    }
    return flags
  }
}
