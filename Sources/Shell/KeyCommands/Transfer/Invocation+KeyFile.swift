import Essentials
import EtcdAPI
import KeyFileFormats
import Keyspace
import ShellCore
import ShellFlags
import ShellInput
import ShellLanguage

/// The flags that `import` and `diff --with` share. `export` has some of them.
enum KeyFileFlags {
  static let format = Flag.choice(
    "format", of: KeyFileFormat.self,
    "the format of the source, if it cannot be detected from the file's name and first lines")
  static let depth = Flag.integer(
    "depth", "split only this many levels of a JSON or YAML map into keys, and treat deeper levels as JSON values")
  static let spreadsLists = Flag.bool(
    "spread-lists", "treat each item of a JSON or YAML list as a separate key: NAME/0, NAME/1 and so on")
  static let strip = Flag.key("strip", "remove this directory from the start of each key name")
  static let into = Flag.key("into", "import the keys under this directory")
  static let prunes = Flag.bool(
    "prune", "delete keys that are not in the source, but only under --into or the key names listed after the source")
  static let allowsEmpty = Flag.bool(
    "allow-empty",
    """
    allow --prune even if the source is empty, has none of the existing keys, or has a Git submodule that \
    is not checked out
    """)
  static let allowsIncomplete = Flag.bool(
    "allow-incomplete",
    """
    accept a source that is empty, is incomplete or lacks a requested key, and skip keys whose lease cannot be \
    restored; with --prune, accept no gap other than a missing final newline
    """)
  static let remedyForGap = "add --allow-incomplete to use the file anyway"

  static let mapFlags = Flag.list(depth, spreadsLists)
  static let all =
    Flag.list(into, strip, Scope.exclusions, Scope.optionalExclusions, prunes, DeletionLimit.flag, format) + mapFlags
    + Flag.list(LeasedKeys.skipFlag, allowsEmpty, allowsIncomplete, GlobalFlags.salvage)

  /// The same flags, described for `diff`, which changes nothing.
  static let diffFlags =
    Flag.list(
      Flag.key("into", "compare the keys of the --with source as if they were imported under this directory"),
      Flag.key("strip", "remove this directory from the start of each key name in the --with source"),
      Flag.bool("prune", "also show the keys that `import --prune` would delete; nothing is deleted"),
      DeletionLimit.flag, format)
    + mapFlags
    + Flag.list(
      Flag.bool(LeasedKeys.skipFlag.flag.name, "ignore the keys that have a lease which the --with source lacks"),
      allowsEmpty,
      Flag.bool(
        "allow-incomplete",
        """
        accept a file that has no keys; with --exit-code, also accept a file that is incomplete or lacks a \
        requested key
        """),
      GlobalFlags.salvage)
}

extension Arguments {
  var mapLayout: MapLayout {
    get throws(ShellError) {
      let depth = given(KeyFileFlags.depth)
      if let depth, depth < 1 {
        throw ShellError(
          "--depth must be at least 1, but is \(depth)",
          at: word(of: KeyFileFlags.depth))
      }
      return MapLayout(depth: depth.map { Int($0) }, spreadsLists: self[KeyFileFlags.spreadsLists])
    }
  }
}

extension Invocation {
  /// True for `diff --with`, which shares the code of `import`, but only shows the changes.
  var isDiff: Bool { command.effects.isDisjoint(with: [.writesKeys, .writesFiles]) }

  /// True if keys that are missing from the source are an error. They always are with --prune. They also are in an
  /// import and in `diff --exit-code`, unless --allow-incomplete is given. A plain `diff` only shows them.
  var refusesIncomplete: Bool {
    let needsAllKeys = !isDiff || flags[Command.exitCodeFlag]
    return flags[KeyFileFlags.prunes] || (needsAllKeys && !flags[KeyFileFlags.allowsIncomplete])
  }

  /// The directory that the names in a map, table or folder are relative to: the current directory, or none if `--into`
  /// will prefix them instead.
  var baseDirectoryForNames: Data {
    let hasIntoWithoutStrip = !self[KeyFileFlags.into].isEmpty && self[KeyFileFlags.strip].isEmpty
    return hasIntoWithoutStrip ? Data() : Data(viewpoint.directory)
  }

  /// Lists a file in the dry run of an export.
  func preview(_ change: KeyChange.Kind, ofFile path: String) {
    reportRow(["change": .text(change.rawValue), "file": .text(path)]) {
      console.writeLine(change.sign + Quoting.quoted(path.utf8))
    }
  }

  func previewWrite(ofFile path: String) { preview(PeekedFile.exists(path) ? .overwrite : .create, ofFile: path) }

  func keyFile(_ input: any LineInput, named name: String, isSilent: Bool = false) throws(ShellError) -> KeyFile {
    let remedy =
      self[KeyFileFlags.prunes]
      ? "fix the source or omit --prune, which requires a complete source" : KeyFileFlags.remedyForGap
    var text = KeyFileText(input, named: name, remedyForGaps: refusesIncomplete ? remedy : nil) {
      message throws(ShellError) in
      if !isSilent { try warn(message) }
    }
    if !isSilent {
      text.showNote = note
      text.showPossibleMistake = { message throws(ShellError) in try session.notePossibleMistake(Warning(message)) }
    }
    var file = KeyFile(text, as: self[KeyFileFlags.format], layout: try mapLayout, in: baseDirectoryForNames)
    file.isForPruning = self[KeyFileFlags.prunes]
    return file
  }

  /// Opens a file of keys. A regular file is checked in full first, to find errors before anything is written.
  func checkedKeyFile(_ file: PeekedFile) async throws -> KeyFile {
    var firstPass = try keyFile(ScriptReader.file(file), named: file.path)
    guard file.size != nil else { return firstPass }  // A pipe can be read only once.
    if try await firstPass.check() { return firstPass }  // The check has kept the keys, so no second pass is needed.
    var secondPass = try keyFile(try ScriptReader.file(file.path), named: file.path, isSilent: true)
    secondPass.isAscending = firstPass.isAscending
    secondPass.leasedWithoutTTL = firstPass.leasedWithoutTTL
    return secondPass
  }
}
