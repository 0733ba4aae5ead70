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
  /// Opens a file of keys, or standard input for `-`. A regular file is read through first, so that an error in its last
  /// line is found before anything is written.
  func checkedKeyFile(_ path: String) async throws -> KeyFile {
    func file(_ input: any LineInput, isSilent: Bool = false) -> KeyFile {
      KeyFile(input, named: path, as: self[KeyFileFlags.format], below: self[KeyFileFlags.into]) {
        if !isSilent { console.writeErrorLine("warning: \($0)") }
      }
    }
    if path == "-" { return file(try await session.input.data()) }
    let reader = try ScriptReader.file(path)
    var first = file(reader)
    guard reader.size != nil else { return first }
    while try await first.next() != nil { try Task.checkCancellation() }
    return file(try ScriptReader.file(path), isSilent: true)
  }
}
