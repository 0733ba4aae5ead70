import Essentials
import ShellCore

/// The flags that say how to read a ``KeyFile``.
enum KeyFileFlags {
  static let format = Flag.choice(
    "format", of: KeyFileFormat.self, "the format of the file, if its name and first lines don't show it"
  ) { "unknown format \($0)" }
  static let into = Flag.key("into", "the directory to put the keys below")

  static let all = Flag.list(format, into)
}

extension Invocation {
  func keyFile(_ input: any LineInput, named name: String, isSilent: Bool = false) -> KeyFile {
    KeyFile(input, named: name, as: self[KeyFileFlags.format], below: self[KeyFileFlags.into]) {
      if !isSilent { console.writeErrorLine("warning: \($0)") }
    }
  }

  /// A regular file is read through first, so that an error in its last line is found before anything is written.
  func checkedKeyFile(_ file: PeekedFile) async throws -> KeyFile {
    var first = keyFile(ScriptReader.file(file), named: file.path)
    guard file.size != nil else { return first }
    let hasDistinctKeys = try await first.check()
    var second = keyFile(try ScriptReader.file(file.path), named: file.path, isSilent: true)
    second.hasDistinctKeys = hasDistinctKeys
    return second
  }
}
