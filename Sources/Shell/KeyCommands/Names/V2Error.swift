import Essentials
import ShellLanguage

/// The numbered errors of etcdctl v2: `Error:  100: Key not found (/two) [4]`, exit status 4.
///
/// The number in brackets is the store's revision. Keys are stored as typed, but shown as paths with a leading slash,
/// which every v2 key had.
package enum V2Error {
  case keyNotFound(Data)
  case compareFailed(expected: String, actual: String)
  case notAFile(Data)
  case notADirectory(Data)
  case keyAlreadyExists(Data)
  case directoryNotEmpty(Data)

  package func error(at revision: Int64, word: Word? = nil, remedy: String? = nil) -> ShellError {
    // Scripts look for the second space in "Error:  100".
    ShellError(
      " \(text) [\(revision)]", plainly: plainText, remedy: remedy, status: ExitStatus.badFeature, at: word)
  }

  /// The same for a person, with the key as typed.
  private var plainText: String {
    func shown(_ key: Data) -> String { Quoting.quoted(key) }
    return switch self {
    case .keyNotFound(let key): "key \(shown(key)) not found"
    case .compareFailed(let expected, let actual): "expected \(expected), but found \(actual)"
    case .notAFile(let key): "\(shown(key)) is a directory"
    case .notADirectory(let key): "\(shown(key)) is a key, not a directory"
    case .keyAlreadyExists(let key): "\(shown(key)) already exists"
    case .directoryNotEmpty(let key): "\(shown(key)) is not empty"
    }
  }

  private var text: String {
    switch self {
    case .keyNotFound(let key): "100: Key not found (\(path(key)))"
    case .compareFailed(let expected, let actual): "101: Compare failed ([\(expected) != \(actual)])"
    case .notAFile(let key): "102: Not a file (\(path(key)))"
    case .notADirectory(let key): "104: Not a directory (\(path(key)))"
    case .keyAlreadyExists(let key): "105: Key already exists (\(path(key)))"
    case .directoryNotEmpty(let key): "108: Directory not empty (\(path(key)))"
    }
  }

  private func path(_ key: Data) -> String {
    let shown = Quoting.shown(Array(key))
    return shown.hasPrefix("/") ? shown : "/" + shown
  }
}
