import Platform
import ShellCore
import ShellInput
import ShellLanguage

extension Session {
  /// Deeper nesting is assumed to be endless recursion.
  private static let sourceDepthLimit = 20

  /// Opens the file of a `source` command.
  package func reader(sourcing file: Word) throws(ShellError) -> ScriptReader {
    guard inputDepth < Self.sourceDepthLimit else {
      throw ShellError(
        "cannot run \(file.shown): `source` commands are nested \(Self.sourceDepthLimit) levels deep", at: file
      )
    }
    do {
      return try ScriptReader.file(path(sourcing: file))
    } catch {
      throw ShellError(error.message, status: error.status, at: file)
    }
  }

  /// True for a pipe or a device, which must not be opened for a look ahead, because its lines would then be lost.
  package func isSpecialFile(sourcing file: Word) -> Bool {
    var info = stat()
    return stat(path(sourcing: file), &info) == 0 && info.st_mode & S_IFMT != S_IFREG
  }

  func path(sourcing file: Word) -> String {
    let path = file.text
    guard access(path, F_OK) != 0, !path.hasPrefix("/"), let script = input.scriptName,
      let slash = script.lastIndex(of: "/")
    else { return path }
    let pathBesideScript = String(script[...slash]) + path
    return access(pathBesideScript, F_OK) == 0 ? pathBesideScript : path
  }
}
