import Documents
import Essentials
import EtcdAPI
import Keyspace
import ShellFlags
import ShellInput
import ShellLanguage
import ShellOutput

/// The formats that `export` writes.
package enum ExportFormat: String, FlagChoice {
  case ndjson, json, yaml, env, folder
}

/// The format, layout and renaming of an export. `import` restores the keys if given the same layout and `--into`.
package struct ExportForm {
  package var format: ExportFormat
  /// Nil for a flat map, and for the formats that are not maps.
  var nesting: MapLayout?
  package var renaming: Renaming

  package init(
    format: ExportFormat, nesting: MapLayout? = nil, renaming: Renaming = Renaming(strip: Data(), into: Data())
  ) {
    self.format = format
    self.nesting = nesting
    self.renaming = renaming
  }

  static let recordWarning =
    """
    import this file with --format json; otherwise `import` could mistake its key names for fields such as \
    'key' and 'value'
    """

  /// True if keys can be written as they are read. These formats can represent any key name.
  var isStreamed: Bool { nesting == nil && format != .env && format != .folder }

  package func renamed(_ page: [KeyValue]) throws(ShellError) -> [KeyValue] {
    if renaming.isNone { return page }
    return try page.map { kv throws(ShellError) in
      guard let name = renaming.exportedName(of: kv.key) else {
        throw ShellError(
          """
          the key \(Quoting.shown(Array(kv.key))) is outside the --strip directory \(Quoting.quoted(renaming.strip))
          """,
          remedy: "end the prefix with a slash, or set --strip to a directory that contains all exported keys")
      }
      var kv = kv
      kv.key = name
      return kv
    }
  }

  /// Renders a nested map or a `.env` file. Throws unless `import` would read the same keys back from it.
  func checkedText(of keys: [KeyValue], warn: WarningHandler, note: NoteHandler) async throws -> [UInt8] {
    if format == .env { try checkVariables(keys, note: note) }
    let map = nesting?.nestedMap(of: keys)
    if let text = text(of: keys, map), await readsBack(text, as: keys) {
      if let map, couldBeMisdetected(map) {
        try warn(Self.recordWarning.replacing("json", with: format.rawValue))
      }
      return text
    }
    let remedy =
      format == .yaml
      ? "omit --nested, --depth and --spread-lists to export a flat map"
      : "export with --format yaml, or without --format"
    for kv in keys {  // Tries each key alone, to name the one that cannot be represented.
      try Task.checkCancellation()
      if let text = text(of: [kv], nesting?.nestedMap(of: [kv])), await readsBack(text, as: [kv]) { continue }
      let isText = [kv.key, kv.value].allSatisfy { String(validating: $0, as: UTF8.self) != nil }
      throw ShellError(
        "\(Quoting.shown(Array(kv.key))) cannot be represented exactly in --format \(format.rawValue)",
        cause: isText ? nil : "the key or its value contains bytes that are not UTF-8", remedy: remedy)
    }
    throw ShellError(
      "the keys cannot be represented exactly in a nested map",
      remedy: "omit --nested, --depth and --spread-lists to export a flat map")
  }

  /// True if `import` without `--format` would mistake the map for a key-value record or for an etcd response.
  private func couldBeMisdetected(_ map: Document) -> Bool {
    if UnsupportedFileFormat(map) != nil { return true }
    return format == .json ? KeyRecords.isRecord(map) : KeyRecords.hasPrevious(map)
  }

  private func checkVariables(_ keys: [KeyValue], note: NoteHandler) throws(ShellError) {
    if let kv = keys.first(where: { !EnvFile.isShellSafe($0.key) }) {
      throw ShellError(
        "\(Quoting.shown(Array(kv.key))) cannot be a name in a .env file",
        cause: "names in a .env file may contain only letters, digits and the characters _ . / -",
        remedy: "export with --format yaml")
    }
    if let kv = keys.first(where: { $0.value.contains(UInt8(ascii: "\r")) }) {
      note(
        """
        the value of \(Quoting.quoted(kv.key)) contains a carriage return, which is written as \\r; `import` restores \
        it, but a shell does not
        """)
    }
    if let kv = keys.first(where: { EnvFile.needsShellQuoting($0.value) }) {
      note(
        """
        the value of \(Quoting.quoted(kv.key)) is quoted for a shell; dotenv libraries may read its backslashes \
        differently
        """)
    }
    if let kv = keys.first(where: { !EnvFile.isVariable($0.key) }) {
      let advice = kv.key.first == DirectoryPath.separator ? "; use --strip to remove the directory from the names" : ""
      note("\(Quoting.quoted(kv.key)) is not a valid variable name, so a shell can't read this file\(advice)")
    }
  }

  /// - Parameter map: the nested map of the keys; nil for a `.env` file.
  private func text(of keys: [KeyValue], _ map: Document?) -> [UInt8]? {
    guard let map else { return EnvFile.text(of: keys) }
    if format == .yaml { return map.yaml }
    guard let json = try? map.json(), let pretty = PrettyJSON.layOut(Data(json.utf8), longerThan: 0) else { return nil }
    return Array(pretty.utf8) + [UInt8(ascii: "\n")]
  }

  private func readsBack(_ text: [UInt8], as keys: [KeyValue]) async -> Bool {
    let layout = nesting ?? MapLayout()
    // Any `remedyForGaps`, even an empty string, makes missing data in the text an error.
    var file = KeyFile(
      KeyFileText(ScriptReader(name: "-", text: text), named: "-", remedyForGaps: "") { _ in },
      as: KeyFileFormat(rawValue: format.rawValue), layout: layout, in: Data())
    var found: [KeyValue] = []
    do { while let page = try await file.next() { found += page } } catch { return false }
    let values = Dictionary(found.map { (Array($0.key), $0.value) }) { _, last in last }
    guard found.count == keys.count else { return false }
    return keys.allSatisfy { kv in
      guard let value = values[Array(kv.key)] else { return false }
      return layout.isSame(value, kv.value)
    }
  }
}
