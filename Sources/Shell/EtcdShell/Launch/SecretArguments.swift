import ShellCore
import ShellOutput

/// Finds the passwords on the program's command line.
///
///     --password x   --user joe:x   login joe:x   user add joe:x   -c 'login joe:x'   -v password=x
public enum SecretArguments {
  private static let detector = SecretDetector(table: .standard)
  /// The flags with a whole line of the shell.
  private static let lines = ["c", "command"]
  private static let variables = ["v", "variable"]

  /// Returns where the passwords begin. Each extends to the end of its argument.
  public static func starts(in arguments: [[UInt8]]) -> [(argument: Int, offset: Int)] {
    var starts: [(argument: Int, offset: Int)] = []
    /// The flag whose value comes next, if it may hold a password.
    var awaiting: String?
    var takesAccount = false
    for (index, bytes) in arguments.enumerated().dropFirst() {
      var flag = awaiting
      var value = bytes[...]
      awaiting = nil
      if flag == nil, bytes.first == UInt8(ascii: "-") {
        let (name, joined) = split(bytes)
        guard (detector.passwords + detector.users + lines + variables).contains(name) else { continue }
        guard let joined else {
          awaiting = name
          continue
        }
        flag = name
        value = joined
      }
      let text = String(decoding: value, as: UTF8.self)
      let colon = value.firstIndex(of: UInt8(ascii: ":"))
      switch flag {
      case let name? where detector.passwords.contains(name): starts.append((index, value.startIndex))
      case let name? where lines.contains(name):
        if detector.holdsSecret(text) { starts.append((index, value.startIndex)) }
      case let name? where variables.contains(name):
        if let equals = value.firstIndex(of: UInt8(ascii: "=")), Secrets.isSecretName(value[..<equals]) {
          starts.append((index, equals + 1))
        }
      case nil where !takesAccount: takesAccount = detector.accountCommands.contains(text)
      default: if let colon { starts.append((index, colon + 1)) }
      }
    }
    return starts
  }

  /// Splits `--flag=value` and `-cvalue`. The value is nil if it is the next argument.
  private static func split(_ flag: [UInt8]) -> (name: String, value: ArraySlice<UInt8>?) {
    for name in ["c", "v"] where flag.starts(with: "-\(name)".utf8) && flag.count > 2 { return (name, flag[2...]) }
    let equals = flag.firstIndex(of: UInt8(ascii: "="))
    let name = flag[..<(equals ?? flag.endIndex)].drop { $0 == UInt8(ascii: "-") }
    return (String(decoding: name, as: UTF8.self), equals.map { flag[($0 + 1)...] })
  }
}
