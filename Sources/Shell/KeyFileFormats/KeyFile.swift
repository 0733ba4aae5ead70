import Documents
import Essentials
import EtcdAPI
import Keyspace
import ShellLanguage

/// Reads the keys of a file or pipe in any ``KeyFileFormat``. JSON records are streamed; other formats are read whole.
package struct KeyFile: KeyPages {
  /// The default of etcd's `--max-request-bytes`.
  static let valueMax = 1536 << 10
  private static let pageCountMax = 1024
  private static let pageBytesMax = 1 << 20

  private var text: KeyFileText
  private let requestedFormat: KeyFileFormat?
  private let layout: MapLayout
  private let directory: Data
  private var isStarted = false
  private var isMap = false  // True once the file has turned out to be a JSON or YAML map.
  private var records = KeyRecords()
  /// The keys that have been read, but not returned yet.
  private var pending: ArraySlice<KeyValue> = []

  package var isAscending = false
  package private(set) var content = SourceContent.nothing
  package private(set) var isExplicitlyEmpty = false
  /// True if keys that are missing from the file will be deleted.
  package var isForPruning = false
  /// True to warn when a relative name is resolved against the current directory, which older scripts don't expect.
  package var warnsOfRelativeNames = false

  package var leaseTTLs: [Int64: Int64] { records.leaseTTLs }

  /// - Parameters:
  ///   - format: nil to detect the format from the file's name and first lines.
  ///   - directory: the prefix for relative names in a map or table. It doesn't apply to records.
  package init(_ text: KeyFileText, as format: KeyFileFormat?, layout: MapLayout, in directory: Data) {
    self.text = text
    requestedFormat = format
    self.layout = layout
    self.directory = directory
  }

  /// Returns a warning if the value exceeds etcd's default size limit.
  static func warning(ofSizeOf kv: KeyValue, in source: String) -> String? {
    guard kv.value.count > valueMax else { return nil }
    return
      """
      the value of \(Quoting.quoted(kv.key)) in \(source) is \(kv.value.count) bytes; by default, etcd refuses more \
      than 1.5 MiB
      """
  }

  package mutating func next() async throws -> [KeyValue]? {
    var page: [KeyValue] = []
    var size = 0
    while page.count < Self.pageCountMax, size < Self.pageBytesMax {
      if let kv = pending.popFirst() {
        size += kv.key.count + kv.value.count
        page.append(kv)
      } else {
        var exported: [KeyValue] = []
        let hasExportedLines = takeExportedLines { exported.append($0.pair) }
        guard let more = hasExportedLines ? exported : try await read() else { break }
        pending = more[...]
      }
    }
    return page.isEmpty ? nil : page
  }

  /// Reads to the end, to find mistakes and to set ``isAscending``.
  ///
  /// - Returns: true if the keys came in one batch, which is kept for ``next()``; false if the file must be reread.
  package mutating func check() async throws -> Bool {
    var previousKey = [UInt8]()
    var ascends = true
    func checkOrder(_ key: UnsafeRawBufferPointer) {
      guard ascends else { return }
      ascends = previousKey.lexicographicallyPrecedes(key)
      previousKey.replaceSubrange(previousKey.indices, with: key)
    }
    var onlyBatch = try await read()  // Becomes nil as soon as there is a second batch.
    for kv in onlyBatch ?? [] { kv.key.withUnsafeBytes(checkOrder) }
    while true {
      try Task.checkCancellation()
      if !takeExportedLines({ $0.key.withBytes(checkOrder) }) {
        guard let keys = try await read() else { break }
        for kv in keys { kv.key.withUnsafeBytes(checkOrder) }
      }
      onlyBatch = nil
    }
    pending = onlyBatch?[...] ?? []
    isAscending = ascends
    return onlyBatch != nil
  }

  /// The fast path for lines exactly as `export` writes them. Returns false if it has consumed none.
  private func takeExportedLines(_ take: (ExportedLine) -> Void) -> Bool {
    isStarted && !records.isBase64 && text.takeExportedLines(needsRevisions: !records.isMeantAsText, take)
  }

  /// Reads the next batch of keys, which may be empty. Returns nil at the end.
  private mutating func read() async throws -> [KeyValue]? {
    let keys = isStarted ? try await text.nextJSON().map { try records.keys(in: $0, &text) } : try await start()
    for kv in keys ?? [] {
      if let warning = Self.warning(ofSizeOf: kv, in: text.name) { try text.warnOnce(warning, kind: warning) }
    }
    return keys
  }

  /// Prefixes relative names with the directory. A name that already begins with it or with a slash is left alone.
  private mutating func inDirectory(_ keys: [KeyValue]) throws(ShellError) -> [KeyValue] {
    if directory.isEmpty { return keys }
    let directory = directory
    func isRelative(_ kv: KeyValue) -> Bool {
      kv.key.first != DirectoryPath.separator && !kv.key.starts(with: directory)
    }
    if warnsOfRelativeNames, let name = keys.first(where: isRelative)?.key {
      // Suggest --into only if all names are relative, because it would also move the absolute ones.
      let advice = keys.allSatisfy(isRelative) ? "; add `--into .` to silence this warning" : ""
      let newName = Quoting.quoted(directory + name)
      try text.warnOnce(
        """
        \(Quoting.quoted(name)) in \(text.name) is relative to the current directory, so it becomes \
        \(newName)\(advice)
        """,
        kind: "cd")
    }
    return keys.map { isRelative($0) ? KeyValue(directory + $0.key, $0.value) : $0 }
  }

  /// Reads the first record, or all of a file in another format.
  private mutating func start() async throws -> [KeyValue]? {
    isStarted = true
    guard let head = try await text.head() else { return nil }
    content = ["{}", "[]"].contains(head.joined()) ? .empty : .text
    if let format = UnsupportedFileFormat(firstLine: head.first { !$0.isEmpty } ?? "") { throw text.error(format) }
    let keys: [KeyValue]?
    let format = requestedFormat ?? KeyFileFormat(name: text.name, head: head)
    do {
      keys = try await self.keys(as: format)
    } catch let error as ShellError where error.status == ExitStatus.invalidInput && requestedFormat == nil {
      throw UnsupportedFileFormat(ending: KeyFileFormat.ending(of: text.name), head: head).map(text.error) ?? error
    }
    let isJSON = format == .json || format == .ndjson
    let hasNoEntries = keys?.isEmpty == true && (isMap || !isJSON)  // For JSON records, more may still follow.
    if content == .empty || hasNoEntries { isExplicitlyEmpty = true }
    // JSON needs no check for truncation, because it would fail to parse.
    if isForPruning, !isJSON, text.endsWithoutNewline {
      try text.notePossibleMistake("does not end with a newline, so it may be truncated", kind: "newline", line: nil)
    }
    if !isMap, content == .text, layout != MapLayout() {
      throw text.error(
        "--depth and --spread-lists are for maps of JSON or YAML, and \(text.name) is none",
        plainly: "\(text.name) is not a JSON or YAML map, so --depth and --spread-lists do not apply",
        remedy: "omit --depth and --spread-lists")
    }
    return keys
  }

  private mutating func keys(as format: KeyFileFormat?) async throws -> [KeyValue]? {
    switch format {
    case nil:
      throw text.error(
        "the format of \(text.name) can't be told from its name or its first lines",
        plainly: "cannot detect the format of \(text.name) from its name or its first lines",
        remedy: """
          specify the format with --format: \
          \(KeyFileFormat.allCases.filter { $0 != .folder }.map(\.rawValue).joined(separator: ", "))
          """
      )
    case .folder:
      throw text.error(
        "\(text.name) is not a folder", plainly: "\(text.name) is not a directory", remedy: "omit --format folder")
    case .env: return try inDirectory(EnvFile.keys(in: await plainText(), &text))
    case .properties: return try inDirectory(PropertiesFile.keys(in: await plainText(), &text))
    case .csv: return try inDirectory(CSVFile.keys(in: await plainText(), &text))
    case .yaml: return try keys(inYAML: await text.rest())
    case .ndjson:
      records.isMeantAsText = true
      return []  // Later reads return the records.
    case .json:
      guard let first = try await text.nextJSON() else { return nil }
      if requestedFormat == nil, let format = UnsupportedFileFormat(first) { throw text.error(format) }
      let holdsRecords = first.members == nil || (requestedFormat == nil && KeyRecords.isRecord(first))
      if holdsRecords {
        if first.members?.map(\.name) == ["key", "value"], KeyFileFormat.ending(of: text.name) == "json" {
          try text.warn(
            "is read as one key-value pair; to read two keys named 'key' and 'value', pass --format json",
            kind: "record")
        }
        // This is what `etcdctl get -w json` prints if no key matches.
        isExplicitlyEmpty = first.members?.map(\.name) == ["header"]
        return try records.keys(in: first, &text)
      }
      if try await text.nextJSON() != nil {
        throw text.flaw(
          "follows a map of keys", plainly: "has more JSON after the end of the map",
          cause: "a JSON file must contain either a single map, or records with the fields key and value")
      }
      return try keys(inMaps: [first])
    }
  }

  /// Reads the rest of the file, and reports zero bytes, which a crash can leave in a file that was being written.
  private mutating func plainText() async throws -> [UInt8] {
    let bytes = try await text.rest()
    if let zero = bytes.firstIndex(of: 0) {
      try text.reportGap("has a zero byte, so the file may be damaged", line: bytes[..<zero].count { $0 == 0x0a } + 1)
    }
    return bytes
  }

  private mutating func keys(inMaps maps: [Document]) throws(ShellError) -> [KeyValue] {
    isMap = true
    return try inDirectory(layout.keys(in: maps, &text))
  }

  private mutating func keys(inYAML bytes: [UInt8]) throws -> [KeyValue] {
    let documents: [Document]
    do {
      documents = try Document.all(inYAML: bytes, valueLimit: text.meter.roomForValues).filter { $0.meaning != .null }
    } catch {
      if error == .tooManyValues { throw text.meter.refusal }
      throw text.flaw("is not YAML", cause: error.textWithoutContent, line: error.place?.line)
    }
    for document in documents { try text.meter.add(values: document.valueCount) }
    let mistakes = YAMLMistakes(in: bytes)
    for document in documents { try mistakes.check(document, &text) }
    if requestedFormat == nil, let format = documents.first.flatMap(UnsupportedFileFormat.init) {
      throw text.error(format)
    }
    // Read a single document as records if it is a list or, without --format, the output of a write with --prev-kv.
    if documents.count == 1,
      documents[0].items != nil || (requestedFormat == nil && KeyRecords.hasPrevious(documents[0]))
    {
      return try records.keys(in: documents[0], &text)
    }
    if let profile = documents.dropFirst().first(where: \.isSpringProfile) {
      throw text.flaw(
        "begins a profile of Spring", plainly: "starts a Spring profile",
        cause: "the profile's keys would be mixed with the keys of the other YAML documents",
        remedy: "put each document in a separate file", line: profile.place?.line)
    }
    let keys = try keys(inMaps: documents)
    // `get -w yaml` writes a document for each key, and --- before the first one too.
    let isOutputOfGet =
      bytes.starts(with: "---".utf8)
      && documents.allSatisfy { $0.members?.count == 1 && $0.members?[0].value.bytes != nil }
    if documents.count > 1, !isOutputOfGet {
      let problem = "starts a second document; the keys of all YAML documents are merged"
      let line = documents[1].place?.line
      if isForPruning {
        throw text.flaw(
          "begins a second document, whose keys are mixed with the first's", plainly: problem,
          remedy: "remove the line with ---, or put each document in a separate file", line: line)
      }
      try text.warn(problem, kind: "documents", line: line)
    }
    return keys
  }
}

extension Document {
  fileprivate var isSpringProfile: Bool {
    self["spring"]?["profiles"] != nil || self["spring"]?["config"]?["activate"] != nil
      || members?.contains { $0.name.starts(with: /spring\.(profiles|config\.activate)/) } == true
  }
}
