import Essentials
import EtcdAPI
import ShellCore

extension Invocation {
  /// Builds a suggested command with `keys` as its last arguments. To amend the current command, use `correctedLines`.
  ///
  /// - Parameter areKeys: true if each name means a single key and not a directory, even if it ends with a slash.
  func suggestion(_ start: SuggestedCommand, keys: [Data], areKeys: Bool = false) -> SuggestedCommand {
    let needsDashes = keys.contains { argument(forKey: $0).first == UInt8(ascii: "-") }
    let names = keys.map { suggestedName($0, isKey: areKeys) }
    return SuggestedCommand(joining: (needsDashes ? [start, "--"] : [start]) + names)
  }

  /// Tells a person what was not found, since an empty result prints nothing.
  func hintAtEmptyResult(_ text: String, under prefix: Data = Data()) {
    hint(prefix.isEmpty ? text : "\(text) under \(quoted(prefix))")
  }

  /// Tells a person that the wildcards in a name were taken literally, if they would have matched keys.
  func hintAtWildcard(in name: Data) async {
    await ifHintsAreShown {
      if let found = await wildcardHint(for: name) { inform(found.textWithRemedy, run: found.commands) }
    }
  }
}
