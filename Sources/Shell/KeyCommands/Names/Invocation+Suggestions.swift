import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

extension Invocation {
  /// A command with these keys as its last arguments, spelled so that they mean the same in the current directory.
  ///
  /// - Parameter areKeys: true if a final slash belongs to a single key.
  func suggestion(_ start: SuggestedCommand, keys: [Data], areKeys: Bool = false) -> SuggestedCommand {
    let names = keys.map(argument(forKey:))
    // Elsewhere, the command may be for the system shell.
    guard session.mode == .prompt else { return "\(start) \(operands: names)" }
    let dashes = names.contains { $0.first == UInt8(ascii: "-") } ? ["--"] : []
    return "\(start) \(syntax: (dashes + names.map { Quoting.name($0, isKey: areKeys) }).joined(separator: " "))"
  }

  /// Tells a person what was not found, since an empty result prints nothing.
  func hintAtEmptyResult(_ text: String, under prefix: Data = Data()) {
    hint(prefix.isEmpty ? text : "\(text) under \(quoted(prefix))")
  }

  /// Tells a person that the trailing `*` of a name was taken literally.
  func hintAtWildcard(in name: Data) async {
    await findHints {
      if let found = await wildcardHint(for: name) { inform(found.text, run: found.commands) }
    }
  }
}
