/// Flags from other tools, and their meaning in etch. `-n=` matches the flag with any value, and `-o=wide` with one value.
package struct FlagSpelling: Sendable {
  package enum Replacement: Sendable {
    /// The flag asks for etch's default behaviour, or affects only the layout of the output.
    case ignored
    case flags(String)
    /// The flag's value is the command's first argument, as in `find -name PATTERN`. The text has flags to add.
    case firstArgument(adding: String = "")
    /// A flag that is probably meant, but that must not be substituted.
    case resembles(String)
    /// No flag has the same meaning.
    case advice(String)
  }

  /// Stands for the command in flags that are given to the program itself.
  package static let program = "etch"

  package let names: [String]
  /// Empty for all commands.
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
