import Essentials
import ShellLanguage
import ShellOutput

/// The numbered errors of etcdctl v2: `Error:  100: Key not found (/two) [4]`, exit status 4.
///
/// The number in brackets is the store's revision. Keys are stored as typed, but shown as paths with a leading slash,
/// which every v2 key had.
package enum V2Error {
  case keyNotFound(Data)
  case revisionDiffers(Data, expected: Int64, actual: Int64)
  case valueDiffers(Data, expected: Data, actual: Data, isSecret: Bool)
  case notAFile(Data)
  case notADirectory(Data)
  case keyAlreadyExists(Data)
  case directoryNotEmpty(Data)

  package func error(at revision: Int64, word: Word? = nil, remedy: String? = nil) -> ShellError {
    // The message begins with a space, because scripts match the two spaces in "Error:  100".
    var error = ShellError(plainText, remedy: remedy, status: ExitStatus.conditionFailed, at: word)
      .copyingEtcdctl(" \(text) [\(revision)]")
    switch self {
    case .keyNotFound, .revisionDiffers, .valueDiffers, .keyAlreadyExists: error.isNo = true
    case .notAFile, .notADirectory, .directoryNotEmpty: break
    }
    if case .valueDiffers(let key, let expected, let actual, isSecret: true) = self {
      // `assert --fails-with` can still match the message with the values unmasked.
      error.otherWordings =
        Self.valueDiffers(key, expected: expected, actual: actual, isSecret: false).error(at: revision).wordings
    }
    return error
  }

  /// The message for a person, with the key as typed.
  private var plainText: String {
    func shown(_ key: Data) -> String { Quoting.quoted(key) }
    return switch self {
    case .keyNotFound(let key): "key \(shown(key)) not found"
    case .revisionDiffers(let key, let expected, 0): "\(shown(key)) does not exist: expected \(expected), but found 0"
    case .revisionDiffers(let key, let expected, let actual):
      "\(shown(key)) was last modified at revision \(actual): expected \(expected), but found \(actual)"
    case .valueDiffers(let key, _, _, isSecret: true):
      "\(shown(key)) has another value than expected"
    case .valueDiffers(_, let expected, let actual, _):
      "expected \(Quoting.shown(Array(expected))), but found \(Quoting.shown(Array(actual)))"
    case .notAFile(let key): "\(shown(key)) is a directory"
    case .notADirectory(let key): "\(shown(key)) is a key, not a directory"
    case .keyAlreadyExists(let key): "\(shown(key)) already exists"
    case .directoryNotEmpty(let key): "\(shown(key)) is not empty"
    }
  }

  private var text: String {
    switch self {
    case .keyNotFound(let key): "100: Key not found (\(path(key)))"
    case .revisionDiffers(_, let expected, let actual): "101: Compare failed ([\(expected) != \(actual)])"
    case .valueDiffers(_, let expected, let actual, isSecret: true):
      "101: Compare failed ([\(masked(expected)) != \(masked(actual))])"
    case .valueDiffers(_, let expected, let actual, _):
      "101: Compare failed ([\(Quoting.shown(Array(expected))) != \(Quoting.shown(Array(actual)))])"
    case .notAFile(let key): "102: Not a file (\(path(key)))"
    case .notADirectory(let key): "104: Not a directory (\(path(key)))"
    case .keyAlreadyExists(let key): "105: Key already exists (\(path(key)))"
    case .directoryNotEmpty(let key): "108: Directory not empty (\(path(key)))"
    }
  }

  private func masked(_ value: Data) -> String { value.isEmpty ? "" : Secrets.mask }

  private func path(_ key: Data) -> String {
    let shown = Quoting.shown(Array(key))
    return shown.hasPrefix("/") ? shown : "/" + shown
  }
}
