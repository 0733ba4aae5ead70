import Essentials
import EtcdAPI
import Keyspace
import ShellCore

extension Invocation {
  /// A command with these keys as its last arguments, spelled so that they mean the same in the current directory.
  func suggestion(_ start: SuggestedCommand, keys: [Data]) -> SuggestedCommand {
    "\(start) \(operands: keys.map(argument(forKey:)))"
  }

  /// Prints a note, followed by commands for pasting.
  func note(_ text: String, run commands: [SuggestedCommand]) {
    console.writeErrorLine(text)
    for command in commands { console.writeErrorLine("  " + session.formatted(command)) }
  }

  /// A key without a leading slash would get the current directory prepended a second time.
  func argument(forKey key: Data) -> Data {
    let directory = viewpoint.directory
    guard !directory.isEmpty, key.first != DirectoryPath.separator, key.starts(with: directory) else { return key }
    return Data("./".utf8) + key.dropFirst(directory.count)
  }
}
