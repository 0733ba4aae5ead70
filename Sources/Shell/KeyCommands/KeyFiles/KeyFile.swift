import Documents
import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

/// Reads the keys of a file or pipe in any ``KeyFileFormat``. Records are read as they come; the other formats whole.
struct KeyFile {
  /// The default of etcd's `--max-request-bytes`.
  static let valueMax = 1536 << 10

  private var text: KeyFileText
  private let requested: KeyFileFormat?
  private let prefix: Data
  private let directory: Data
  private var isStarted = false
  private var isContentKnown = false
  private var records = KeyRecords()
  /// Read, but not returned yet.
  private var pending: ArraySlice<KeyValue> = []

  var hasDistinctKeys = false

  /// The time to live of each lease that has been read, in seconds.
  var lives: [Int64: Int64] { records.lives }

  /// - Parameters:
  ///   - format: nil to tell it from the name and the first lines.
  ///   - prefix: the directory to put the keys below; empty to take them as they are.
  ///   - directory: the session's, for the names in a map or table if there is no prefix. Records have whole keys.
  init(_ text: KeyFileText, as format: KeyFileFormat?, below prefix: Data, in directory: Data) {
    (self.text, requested, self.prefix, self.directory) = (text, format, prefix, prefix.isEmpty ? directory : Data())
  }

  /// Returns the next keys; nil at the end.
  mutating func next() async throws -> [KeyValue]? {
    var page: [KeyValue] = []
    var size = 0
    while page.count < 1024, size < 1 << 20 {
      if var kv = pending.popFirst() {
        if !prefix.isEmpty { kv.key = joined(prefix, kv.key) }
        size += kv.key.count + kv.value.count
        page.append(kv)
      } else {
        var exported: [KeyValue] = []
        guard let more = takeExportedLines({ exported.append($0.pair) }) ? exported : try await read() else { break }
        pending = more[...]
      }
    }
    if page.isEmpty, !isContentKnown { try text.reportGap("has no keys", line: nil) }
    isContentKnown = true
    return page.isEmpty ? nil : page
  }

  /// Reads to the end, to find mistakes.
  ///
  /// - Returns: true if it is certain that no key comes twice.
  mutating func check() async throws -> Bool {
    var (last, isAscending) = ([UInt8](), true)
    func note(_ key: UnsafeRawBufferPointer) {
      guard isAscending else { return }
      isAscending = last.lexicographicallyPrecedes(key)
      last.replaceSubrange(last.indices, with: key)
    }
    while true {
      try Task.checkCancellation()
      if takeExportedLines({ $0.key.withBytes(note) }) { continue }
      // Below a prefix, `a` and `/a` are the same key.
      guard let keys = try await read() else { return isAscending && prefix.isEmpty }
      for kv in keys { kv.key.withUnsafeBytes(note) }
    }
  }

  private func takeExportedLines(_ take: (ExportedLine) -> Void) -> Bool {
    isStarted && !records.isBase64 && text.takeExportedLines(take)
  }

  /// Returns any number of keys; nil at the end.
  private mutating func read() async throws -> [KeyValue]? {
    let keys = try await parse()
    for kv in keys ?? [] where kv.value.count > Self.valueMax {
      let message =
        "\(text.name) gives \(Quoting.quoted(kv.key)) \(kv.value.count) bytes; by default, etcd refuses more than 1.5 MiB"
      text.warnOfWhole(message, kind: message)
    }
    return keys
  }

  /// A name that begins with the directory is a whole key, as `export` wrote it there.
  private func inDirectory(_ keys: [KeyValue]) -> [KeyValue] {
    if directory.isEmpty { return keys }
    return keys.map { kv in
      kv.key.first == DirectoryPath.separator || kv.key.starts(with: directory)
        ? kv : KeyValue(directory + kv.key, kv.value)
    }
  }

  private mutating func parse() async throws -> [KeyValue]? {
    if isStarted { return try await text.nextJSON().map { try records.keys(in: $0, &text) } }
    isStarted = true
    guard let head = try await text.head() else {
      try text.reportGap("is empty", line: nil)
      isContentKnown = true
      return nil
    }
    guard let format = requested ?? KeyFileFormat(name: text.name, head: head) else {
      throw text.error(
        "the format of \(text.name) can't be told from its name or its first lines",
        remedy: "name it with --format: \(KeyFileFormat.allCases.map(\.rawValue).joined(separator: ", "))")
    }
    switch format {
    case .env: return inDirectory(try EnvFile.keys(in: await text.rest(), &text))
    case .csv: return inDirectory(try CSVFile.keys(in: await text.rest(), &text))
    case .yaml: return try keys(inYAML: await text.rest())
    case .ndjson: return []
    case .json:
      guard let first = try await text.nextJSON() else { return nil }
      let isMap = first.members != nil && (requested != nil || !KeyRecords.isRecord(first))
      guard isMap else { return try records.keys(in: first, &text) }
      if try await text.nextJSON() != nil {
        throw text.flaw("follows a map of keys", cause: "a file has one map, or records with a key and a value")
      }
      return inDirectory(try KeyMap.keys(in: [first], &text))
    }
  }

  private mutating func keys(inYAML bytes: [UInt8]) throws -> [KeyValue] {
    let documents: [Document]
    do {
      documents = try Document.all(inYAML: bytes).filter { $0.meaning != .null }
    } catch {
      throw text.flaw("is not YAML", cause: error.text, line: error.place?.line)
    }
    guard documents.count == 1, documents[0].items != nil else {
      return inDirectory(try KeyMap.keys(in: documents, &text))
    }
    return try records.keys(in: documents[0], &text)
  }
}

/// Joins two parts of a key with one slash.
func joined(_ parent: Data, _ name: Data) -> Data {
  let slash = DirectoryPath.separator
  return (parent.last == slash ? parent.dropLast() : parent) + (name.first == slash ? name : [slash] + name)
}
