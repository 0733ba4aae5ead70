import Documents
import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

/// Reads the keys of a file or pipe in any ``KeyFileFormat``. Records are read as they come; the other formats whole.
struct KeyFile {
  private var text: KeyFileText
  private let requested: KeyFileFormat?
  private let prefix: Data
  private var isStarted = false
  private var records = KeyRecords()
  /// Read, but not returned yet.
  private var pending: ArraySlice<KeyValue> = []

  var hasDistinctKeys = false

  /// The time to live of each lease that has been read, in seconds.
  var lives: [Int64: Int64] { records.lives }

  /// - Parameters:
  ///   - format: nil to tell it from the name and the first lines.
  ///   - prefix: the directory to put the keys below; empty to take them as they are.
  ///   - warn: receives what was assumed or left out, each kind once.
  init(
    _ input: any LineInput, named name: String, as format: KeyFileFormat?, below prefix: Data,
    warn: @escaping (String) -> Void
  ) {
    text = KeyFileText(input, named: name, warn: warn)
    (requested, self.prefix) = (format, prefix)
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
    if isStarted { return try await text.nextJSON().map { try records.keys(in: $0, &text) } }
    isStarted = true
    guard let head = try await text.head() else { return nil }
    guard let format = requested ?? KeyFileFormat(name: text.name, head: head) else {
      throw text.error(
        "the format of \(text.name) can't be told from its name or its first lines",
        remedy: "name it with --format: \(KeyFileFormat.allCases.map(\.rawValue).joined(separator: ", "))")
    }
    switch format {
    case .env: return try EnvFile.keys(in: await text.rest(), &text)
    case .csv: return try CSVFile.keys(in: await text.rest(), &text)
    case .yaml: return try keys(inYAML: await text.rest())
    case .ndjson: return []
    case .json:
      guard let first = try await text.nextJSON() else { return nil }
      let isMap = first.members != nil && (requested != nil || !KeyRecords.isRecord(first))
      guard isMap else { return try records.keys(in: first, &text) }
      if try await text.nextJSON() != nil {
        throw text.flaw("follows a map of keys", cause: "a file has one map, or records with a key and a value")
      }
      return try KeyMap.keys(in: [first], &text)
    }
  }

  private mutating func keys(inYAML bytes: [UInt8]) throws -> [KeyValue] {
    let documents: [Document]
    do {
      documents = try Document.all(inYAML: bytes).filter { $0.meaning != .null }
    } catch {
      throw text.flaw("is not YAML", cause: error.text, line: error.place?.line)
    }
    guard documents.count == 1, documents[0].items != nil else { return try KeyMap.keys(in: documents, &text) }
    return try records.keys(in: documents[0], &text)
  }
}

/// Joins two parts of a key with one slash.
func joined(_ parent: Data, _ name: Data) -> Data {
  let slash = DirectoryPath.separator
  return (parent.last == slash ? parent.dropLast() : parent) + (name.first == slash ? name : [slash] + name)
}
