import ShellCore
import ShellLanguage

/// Finds the secrets on the program's command line, which other users could read in the list of processes.
public enum SecretArguments {
  /// Returns where the secrets begin. Each is hidden up to the end of its argument.
  public static func starts(in arguments: [[UInt8]]) -> [(argument: Int, offset: Int)] {
    let words = arguments.dropFirst().map { Word($0, endsBare: false) }
    return SecretFinder(table: .standard).secrets(in: words).map { ($0.index + 1, $0.range.lowerBound) }
  }
}
