import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

extension Invocation {
  /// A command with these keys as its last arguments, spelled so that they mean the same in the current directory.
  func suggestion(_ start: SuggestedCommand, keys: [Data]) -> SuggestedCommand {
    "\(start) \(operands: keys.map(argument(forKey:)))"
  }

  /// Tells a person what was not found, since an empty result prints nothing.
  func noteEmpty(_ text: String, under prefix: Data = Data()) {
    hint(prefix.isEmpty ? text : "\(text) under \(Quoting.quoted(prefix))")
  }

  /// Tells a person that the trailing `*` of a name was taken literally.
  func warnOfWildcard(in name: Data) async {
    await findHints {
      if let found = await wildcardHint(for: name) { note(found.text, run: found.commands) }
    }
  }
}
