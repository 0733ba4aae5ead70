/// Flags from other tools, and their meaning in etch. `-n=` matches any value, and `-o=wide` only that value.
package struct FlagSpelling: Sendable {
  package enum Replacement: Sendable {
    /// The flag asks for etch's default behaviour, or affects only the layout of the output.
    case ignored
    case flags(String)
    /// The flag's value is the command's first argument, as in `find -name PATTERN`. `adding` has extra etch flags.
    case firstArgument(adding: String = "")
    /// A flag that is probably meant, but that must not be substituted.
    case resembles(String)
    /// No flag has the same meaning.
    case advice(String)
  }

  /// The command name under which the table lists flags that are given to the etch program itself.
  package static let program = "etch"

  package let names: [String]
  /// The commands to which the spelling applies; empty if it applies to all.
  private let commands: [Substring]
  package let replacement: Replacement

  /// - Parameter commands: separated by commas.
  init(_ names: String, of commands: String = "", _ replacement: Replacement) {
    self.names = names.split(separator: " ").map(String.init)
    self.commands = commands.split(separator: ", ")
    self.replacement = replacement
  }

  package static func all(of command: String) -> [FlagSpelling] {
    all.filter { $0.commands.isEmpty || $0.commands.contains(command[...]) }
  }
}
