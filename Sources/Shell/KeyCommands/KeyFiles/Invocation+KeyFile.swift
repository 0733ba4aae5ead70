import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

/// The flags that `import` and `diff --with` share. `export` has some of them.
enum KeyFileFlags {
  static let format = Flag.choice(
    "format", of: KeyFileFormat.self, "the format of the file, if its name and first lines don't show it")
  static let depth = Flag.integer("depth", "only this many levels of a map are names; what lies below is a JSON value")
  static let spreadsLists = Flag.bool("spread-lists", "a list stands for the keys /0, /1 and so on")
  static let strip = Flag.key("strip", "the directory to take off the names")
  static let into = Flag.key("into", "the directory to put the keys below")
  static let prunes = Flag.bool("prune", "also delete the keys that the source lacks, within --into or the names")
  static let allowsEmpty = Flag.bool("allow-empty", "let --prune delete all keys, for an empty or unrelated source")
  static let allowsIncomplete = Flag.bool(
    "allow-incomplete", "take a file without keys; in strict mode also a part of a dump, and names that select nothing")
  static let remedyForGap = "if that is meant, add --allow-incomplete"

  static let ofMaps = Flag.list(depth, spreadsLists)
  static let all =
    Flag.list(into, strip, prunes, format) + ofMaps + Flag.list(allowsEmpty, allowsIncomplete, GlobalFlags.salvage)
}

extension Invocation {
  /// True if keys that are missing from the input are an error. A plain `diff` only shows them.
  var refusesIncomplete: Bool {
    let isStrict = flags[Command.setsStatus] || session.settings.isStrict && command.effects.contains(.writesKeys)
    return flags[KeyFileFlags.prunes] || isStrict && !flags[KeyFileFlags.allowsIncomplete]
  }

  var mapLayout: MapLayout {
    get throws(ShellError) {
      let depth = given(KeyFileFlags.depth)
      if let depth, depth < 1 {
        throw ShellError("--depth \(depth): expected a number from 1 on", at: word(of: KeyFileFlags.depth))
      }
      return MapLayout(depth: depth.map { Int($0) }, spreadsLists: self[KeyFileFlags.spreadsLists])
    }
  }

  /// The directory that the names in a map, table or folder are relative to. `--into` takes the place of `cd`.
  var directoryOfNames: Data {
    self[KeyFileFlags.into].isEmpty || !self[KeyFileFlags.strip].isEmpty ? Data(viewpoint.directory) : Data()
  }

  func warn(_ message: String) { console.writeErrorLine("warning: \(message)") }

  func keyFile(_ input: any LineInput, named name: String, isSilent: Bool = false) throws(ShellError) -> KeyFile {
    let remedy = self[KeyFileFlags.prunes] ? "--prune needs a source that is read whole" : KeyFileFlags.remedyForGap
    let text = KeyFileText(input, named: name, remedyForGaps: refusesIncomplete ? remedy : nil) {
      if !isSilent { warn($0) }
    }
    return KeyFile(text, as: self[KeyFileFlags.format], layout: try mapLayout, in: directoryOfNames)
  }

  /// A regular file is read through first, so that an error in its last line is found before anything is written.
  func checkedKeyFile(_ file: PeekedFile) async throws -> KeyFile {
    var first = try keyFile(ScriptReader.file(file), named: file.path)
    guard file.size != nil else { return first }
    if try await first.check() { return first }
    var second = try keyFile(try ScriptReader.file(file.path), named: file.path, isSilent: true)
    second.isAscending = first.isAscending
    return second
  }
}
