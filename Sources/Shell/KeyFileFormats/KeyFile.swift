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
  /// True if the file is a JSON document with all its keys, whose closing bracket shows that it is complete.
  private var isEnclosed = false
  private var records = KeyRecords()
  /// The keys that have been read, but not returned yet.
  private var pending: ArraySlice<KeyValue> = []

  package var isAscending = false
  package private(set) var content = SourceContent.nothing
  package private(set) var isExplicitlyEmpty = false
  package var leasedWithoutTTL: [KeyValue] = []
  /// True if keys that are missing from the file will be deleted.
  package var isForPruning = false

  package var leaseTTLs: [Int64: Int64] { records.leaseTTLs }
  package var mayBeTruncated: Bool { text.endsWithoutNewline && !isEnclosed }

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

  /// Reads to the end, to find mistakes and to set ``isAscending`` and ``leasedWithoutTTL``.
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
    var leased: [KeyValue] = []
    func check(_ keys: [KeyValue]) {
      for kv in keys {
        kv.key.withUnsafeBytes(checkOrder)
        if kv.lease != 0, leaseTTLs[kv.lease] == nil { leased.append(KeyValue(kv.key, Data(), lease: kv.lease)) }
      }
    }
    var onlyBatch = try await read()  // Becomes nil as soon as there is a second batch.
    check(onlyBatch ?? [])
    while true {
      try Task.checkCancellation()
      if !takeExportedLines({ if $0.lease == 0 { $0.key.withBytes(checkOrder) } else { check([$0.pair]) } }) {
        guard let keys = try await read() else { break }
        check(keys)
      }
      onlyBatch = nil
    }
    leasedWithoutTTL = leased.filter { leaseTTLs[$0.lease] == nil }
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
    let keys = isStarted ? try await nextRecords() : try await start()
    for kv in keys ?? [] {
      if let warning = Self.warning(ofSizeOf: kv, in: text.name) { try text.warnOnce(warning, kind: warning) }
    }
    return keys
  }

  private mutating func nextRecords() async throws -> [KeyValue]? {
    guard let record = try await text.nextJSON() else { return nil }
    isEnclosed = false
    return try await keys(inRecords: record)
  }

  /// Reads on until a record has a value, because only that shows whether the others' values are empty or missing.
  private mutating func keys(inRecords first: Document) async throws -> [KeyValue] {
    var batch = [first]
    while !records.isBase64, KeyRecords.omitsValue(batch[batch.count - 1]), batch.count < Self.pageCountMax {
      batch[batch.count - 1].place = Document.Place(line: text.line, column: 1)
      guard let next = try await text.nextJSON() else { break }
      batch.append(next)
    }
    return try records.keys(in: batch.count == 1 ? first : .list(batch), &text)
  }

  /// Prefixes relative names with the directory. A name that already begins with it or with a slash is left alone.
  private func inDirectory(_ keys: [KeyValue]) -> [KeyValue] {
    if directory.isEmpty { return keys }
    return keys.map { kv in
      let isRelative = kv.key.first != DirectoryPath.separator && !kv.key.starts(with: directory)
      return isRelative ? KeyValue(directory + kv.key, kv.value) : kv
    }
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
    if !isMap, content == .text, layout != MapLayout() {
      throw text.error(
        "\(text.name) is not a JSON or YAML map, so --depth and --spread-lists do not apply",
        remedy: "omit --depth and --spread-lists")
    }
    return keys
  }

  private mutating func keys(as format: KeyFileFormat?) async throws -> [KeyValue]? {
    switch format {
    case nil:
      throw text.error(
        "cannot detect the format of \(text.name) from its name or its first lines",
        remedy: """
          specify the format with --format: \
          \(KeyFileFormat.allCases.filter { $0 != .folder }.map(\.rawValue).joined(separator: ", "))
          """
      )
    case .folder:
      throw text.error(
        "\(text.name) is not a directory", remedy: "omit --format folder")
    case .env:
      let isGuessed = requestedFormat == nil && !KeyFileFormat.isEnvName(text.name)
      return inDirectory(try EnvFile.keys(in: await plainText(), mayBeProperties: isGuessed, &text))
    case .properties: return inDirectory(try PropertiesFile.keys(in: await plainText(), &text))
    case .csv: return inDirectory(try CSVFile.keys(in: await plainText(), &text))
    case .yaml: return try keys(inYAML: await text.rest())
    case .ndjson:
      records.isMeantAsText = true
      return []  // Later reads return the records.
    case .json: return try await firstKeysOfJSON()
    }
  }

  private mutating func firstKeysOfJSON() async throws -> [KeyValue]? {
    guard let first = try await text.nextJSON() else { return nil }
    let isDetected = requestedFormat == nil
    if isDetected, let format = UnsupportedFileFormat(first) { throw text.error(format) }
    let line = text.line
    let mapAdvice = "to read two keys with these names, pass --format json"
    if first.members == nil || (isDetected && KeyRecords.isRecord(first)) {
      let names = first.members?.map(\.name)
      isExplicitlyEmpty = names == ["header"]  // This is what `etcdctl get -w json` prints if no key matches.
      isEnclosed = names == nil || KeyRecords.isResponse(first)
      let keys = try await keys(inRecords: first)
      guard names == ["key", "value"], KeyFileFormat.ending(of: text.name) == "json" else { return keys }
      if let more = try await nextRecords() { return keys + more }
      try text.warn("is read as one key-value pair; \(mapAdvice)", kind: "record", line: line)
      return keys
    }
    if isDetected, KeyRecords.isCapitalizedRecord(first) {
      throw text.flaw(
        "could be a key-value record or a map of two keys",
        remedy: "\(KeyRecords.remedyForCase); \(mapAdvice)")
    }
    if try await text.nextJSON() != nil {
      throw text.flaw(
        "has more JSON after the end of the map",
        cause: "a JSON file must contain either a single map, or records with the fields key and value")
    }
    isEnclosed = true
    return try keys(inMaps: [first])
  }

  /// Reads the rest of the file, and reports zero bytes, which a crash can leave in a file that was being written.
  private mutating func plainText() async throws -> [UInt8] {
    let bytes = try await text.rest()
    if let zero = bytes.firstIndex(of: 0) {
      try text.reportGap(
        "has a zero byte, so the file may be damaged, or partly in UTF-16",
        line: bytes[..<zero].count { $0 == 0x0a } + 1)
    }
    return bytes
  }

  private mutating func keys(inMaps maps: [Document]) throws(ShellError) -> [KeyValue] {
    isMap = true
    if requestedFormat == nil, layout == MapLayout(), let path = maps.lazy.compactMap(KeyRecords.pathOfDump).first {
      throw text.flaw(
        "has a list of stored keys at \(path.map(\.name).joined(separator: ".")), within a map",
        cause: "each field of that map would become a key instead",
        remedy: """
          import only that list, as in `jq .FIELD FILE | etch import -`, or with yq for YAML; to import the map itself, \
          pass --format json or --format yaml
          """, line: path.last?.place?.line)
    }
    return inDirectory(try layout.keys(in: maps, &text))
  }

  private mutating func keys(inYAML source: [UInt8]) throws -> [KeyValue] {
    let newline = UInt8(ascii: "\n")
    let lines = source.split(separator: newline, omittingEmptySubsequences: false).map(TextFile.withoutMark)
    for (index, line) in lines.enumerated() { try text.checkNoMark(in: line, line: index + 1) }
    let hasMarks = lines.reduce(lines.count - 1) { $0 + $1.count } < source.count
    let bytes = hasMarks ? Array(lines.joined(separator: [newline])) : source
    let documents: [Document]
    do {
      documents = try Document.all(inYAML: bytes, valueLimit: text.meter.roomForValues).filter { $0.meaning != .null }
    } catch {
      if error == .tooManyValues { throw text.meter.refusal }
      // An invisible character in the indentation is the likely cause. libyaml may report it a line late.
      for index in lines.indices.prefix(error.place?.line ?? 0).suffix(2) {
        let start = String(decoding: lines[index].trimmed, as: UTF8.self).unicodeScalars.prefix(1)
        try text.checkEdges(of: Array(String(start).utf8), line: index + 1)
      }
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
        "starts a Spring profile",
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
          problem,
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
