import ShellLanguage

/// The name under which the program was started. As `etcdctl` or `etcdutl` it replaces etcd's own programs in existing
/// scripts, and follows their behaviour where it differs from etch's.
package enum ProgramName: String, CaseIterable, Sendable {
  case etch, etcdctl, etcdutl

  /// - Parameter path: the first of the program's arguments.
  package init(path: String) {
    self = path.split(separator: "/").last.flatMap { ProgramName(rawValue: String($0)) } ?? .etch
  }
}

extension ProgramName {
  /// The words to skip before the program's name in a pasted line: shell prompts, `sudo`, `env` and their flags.
  package static let prefixes: Set = ["$", "%", ">", "❯", "sudo", "env", "-E", "-H", "-i"]
  private static let names = allCases.map { Array($0.rawValue.utf8) }

  /// True for `etcdctl`, `./etch` and `$(etcdctl`, but not for `fetch`.
  package static func isAtEnd(of bytes: ArraySlice<UInt8>) -> Bool {
    names.contains { name in
      bytes.last == name.last && bytes.suffix(name.count).elementsEqual(name)
        && !Word.isNameCharacter(bytes.dropLast(name.count).last ?? 0)
    }
  }
}

extension Word {
  /// True for `ETCDCTL_NAME` and `ETCDCTL_NAME=VALUE`.
  package var isClientVariable: Bool {
    bytes.first == UInt8(ascii: "E") && bytes.dropLast().starts(with: "ETCDCTL_".utf8)
      && Word.isVariableName(bytes.prefix { $0 != UInt8(ascii: "=") })
  }
}
