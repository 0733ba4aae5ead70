import ShellCore
import Essentials
import EtcdAPI
import ShellLanguage

/// Reads the keys from an exported file: JSON objects, on a line each, laid out over several, or in an array.
///
///     {"key":"/a","value":"1"}                   export, get -w ndjson
///     {"header":…,"kvs":[{"key":"L2E=",…}]}      get -w json, with keys and values in Base64
///     [{"key":"L2E=",…}]                         the same after `jq .kvs`
struct ExportedKeys {
  private let input: any LineInput
  private let name: String
  private let decoder = JSONDecoder()
  /// Read, but not returned yet.
  private var pending: ArraySlice<KeyValue> = []
  /// True if keys and values are in Base64, as etcdctl writes them.
  private var isBase64 = false
  /// The line that the last JSON value began in.
  private var firstLine = 0
  /// The time to live of each lease, in seconds.
  private(set) var lives: [Int64: Int64] = [:]

  init(in input: any LineInput, named name: String) {
    self.input = input
    self.name = name
  }

  /// Returns the next keys; nil at the end.
  mutating func next() async throws -> [KeyValue]? {
    var page: [KeyValue] = []
    var size = 0
    while page.count < 1024, size < 1 << 20 {
      while pending.isEmpty, let text = try await nextValue() { try read(text) }
      guard let kv = pending.popFirst() else { break }
      size += kv.key.count + kv.value.count
      page.append(kv)
    }
    return page.isEmpty ? nil : page
  }

  /// Returns the text of the next JSON object or array; nil at the end.
  private mutating func nextValue() async throws -> [UInt8]? {
    var text: [UInt8] = []
    var nesting = JSONNesting()
    while let line = try await input.nextLine(prompt: "") {
      if text.isEmpty {
        guard let first = line.first(where: { !JSONNesting.isBlank($0) }) else { continue }
        firstLine = input.lineNumber
        // The decoder would take UTF-16 without a mark, but the lines end in the middle of a character then.
        guard first == UInt8(ascii: "{") || first == UInt8(ascii: "["), !line.prefix(2).contains(0) else {
          throw foreign(line)
        }
      }
      nesting.add(line)
      text += line
      if nesting.isInString { throw flaw("ends within a string", cause: "the file may have been cut short") }
      if nesting.depth <= 0 { return text }
      text.append(UInt8(ascii: "\n"))
    }
    if text.isEmpty { return nil }
    throw flaw("begins JSON that has no end", cause: "the file may have been cut short")
  }

  private mutating func read(_ text: [UInt8]) throws {
    switch JSONFieldOrder(in: text).form {
    case .base64: isBase64 = true
    case .text: isBase64 = false
    case .either:
      let keys = try elements(of: text, as: Record.self).flatMap { [$0.key, $0.value].compactMap(\.self) }
      if keys.allSatisfy({ Data(base64Encoded: $0) != nil }) {
        throw flaw("could be text or Base64", cause: "its fields were sorted, so they don't show who wrote them")
      }
      isBase64 = false
    case nil: break
    }
    if isBase64 { return add(try elements(of: text, as: StoredKey.self)) }
    for record in try elements(of: text, as: Record.self) { try add(record) }
  }

  /// The objects in an array, or a single one.
  private func elements<Element: Decodable>(of text: [UInt8], as type: Element.Type) throws -> [Element] {
    do {
      let isArray = text.first { !JSONNesting.isBlank($0) } == UInt8(ascii: "[")
      if isArray { return try decoder.decode([Element].self, from: Data(text)) }
      return [try decoder.decode(Element.self, from: Data(text))]
    } catch DecodingError.typeMismatch(_, let context) {
      guard let field = context.codingPath.last, field.intValue == nil else { throw flaw("holds no keys") }
      throw flaw("has a \(field.stringValue) of the wrong type", cause: "keys and values are strings, in quotes")
    } catch DecodingError.dataCorrupted(let context) where !context.codingPath.isEmpty {
      throw flaw("has a \(context.codingPath.last!.stringValue) that is not Base64")
    } catch {
      throw foreign(text)
    }
  }

  private mutating func add(_ kvs: [StoredKey]) {
    pending += kvs.map { stored in
      .with { ($0.key, $0.value, $0.lease) = (stored.key, stored.value ?? Data(), stored.lease ?? 0) }
    }
  }

  private mutating func add(_ record: Record) throws {
    if let kvs = record.stored {
      // A file without any value would empty every key.
      guard kvs.isEmpty || kvs.contains(where: { $0.value != nil }) else {
        throw flaw("has keys without values", cause: "it may have been written with --keys-only")
      }
      return add(kvs)
    }
    let lease = record.lease.flatMap(Numbers.lease) ?? 0
    guard let key = record.keyBytes ?? record.key.map({ Data($0.utf8) }) else {
      guard let life = record.ttl, lease != 0 else { throw flaw("has no key") }
      lives[lease] = life
      return
    }
    guard let value = record.valueBytes ?? record.value.map({ Data($0.utf8) }) else { throw flaw("has no value") }
    pending.append(.with { ($0.key, $0.value, $0.lease) = (key, value, lease) })
  }

  /// The error for text that isn't JSON, with its kind if that is known.
  private func foreign(_ text: [UInt8]) -> ShellError {
    if firstLine == 1, let file = ForeignFile(head: text) {
      return ShellError("\(name) \(file.kind)", remedy: file.remedy, status: ExitStatus.invalidInput)
    }
    if firstLine == 1, ForeignFile.isDatabase(head: text) {
      return ShellError(
        "\(name) is a snapshot", remedy: "open it with `etch --from-snapshot`, and `export` the keys that you need",
        status: ExitStatus.invalidInput)
    }
    if text.prefix(2).contains(0) {
      return flaw("is not JSON", cause: "this looks like UTF-16 without a byte order mark; save the file as UTF-8")
    }
    if String(validating: text, as: UTF8.self) == nil {
      return flaw("is not in UTF-8", cause: "the file has another encoding; save it as UTF-8")
    }
    return flaw("is not JSON")
  }

  private func flaw(_ what: String, cause: String? = nil) -> ShellError {
    ShellError(
      "line \(firstLine) of \(name) \(what)", cause: cause,
      remedy: "import reads what export, `get -w ndjson` and `etcdctl get -w json` write",
      status: ExitStatus.invalidInput)
  }
}

/// One JSON object of an exported file.
private struct Record: Decodable {
  var key: String?
  var keyBytes: Data?
  var value: String?
  var valueBytes: Data?
  var lease: String?
  var ttl: Int64?
  private var header: Header?
  private var kvs: [StoredKey]?

  private struct Header: Decodable {}

  enum CodingKeys: String, CodingKey {
    case key, value, lease, ttl, header, kvs
    case keyBytes = "key_base64"
    case valueBytes = "value_base64"
  }

  /// The keys of a response in etcdctl's format, which leaves out an empty list; nil for any other object.
  var stored: [StoredKey]? { kvs ?? (header == nil ? nil : []) }
}

/// A key in etcdctl's JSON.
private struct StoredKey: Decodable {
  var key: Data
  /// Nil if it is empty.
  var value: Data?
  var lease: Int64?
}

/// Finds the end of a JSON value that may take several lines.
struct JSONNesting {
  /// The number of objects and arrays that are open.
  private(set) var depth = 0
  private(set) var isInString = false
  private var isEscaped = false

  static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0d).contains(byte) }

  mutating func add(_ text: [UInt8]) {
    for byte in text {
      if isEscaped {
        isEscaped = false
      } else if byte == UInt8(ascii: "\"") {
        isInString.toggle()
      } else if isInString {
        isEscaped = byte == UInt8(ascii: "\\")
      } else if byte == UInt8(ascii: "{") || byte == UInt8(ascii: "[") {
        depth += 1
      } else if byte == UInt8(ascii: "}") || byte == UInt8(ascii: "]") {
        depth -= 1
      }
    }
  }
}
