import Essentials
import ShellCore

/// The flags that say how to read a ``KeyFile``.
enum KeyFileFlags {
  static let format = Flag.choice(
    "format", of: KeyFileFormat.self, "the format of the file, if its name and first lines don't show it"
  ) { "unknown format \($0)" }
  static let into = Flag.key("into", "the directory to put the keys below")

  static let allowsIncomplete = Flag.bool(
    "allow-incomplete", "in strict mode, take an empty file or a part of a dump, and let some names select nothing")
  static let remedyForGap = "if that is meant, add --allow-incomplete"

  static let all = Flag.list(format, into)
}

extension Invocation {
  /// True if keys that are missing from the input are an error. A `diff` only shows them.
  var refusesIncomplete: Bool {
    session.settings.isStrict && command.effects.contains(.writesKeys) && !flags[KeyFileFlags.allowsIncomplete]
  }

  func keyFile(_ input: any LineInput, named name: String, isSilent: Bool = false) -> KeyFile {
    let text = KeyFileText(input, named: name, refusesIncomplete: refusesIncomplete) {
      if !isSilent { console.writeErrorLine("warning: \($0)") }
    }
    return KeyFile(text, as: self[KeyFileFlags.format], below: self[KeyFileFlags.into], in: Data(viewpoint.directory))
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
