internal import CYaml
import JSONSyntax

extension Document {
  /// Reads all documents of a YAML text in UTF-8. Aliases and merge keys (`<<`) are replaced by their values.
  ///
  /// - Throws: ``Flaw/tooManyValues`` instead of building more than `valueLimit` scalars, lists and maps.
  package static func all(inYAML bytes: [UInt8], valueLimit: Int = .max) throws(Flaw) -> [Document] {
    do {
      return try YAMLReader.documents(in: bytes, valueLimit: valueLimit)
    } catch {
      // Retry as JSON, because libyaml rejects some valid JSON, such as surrogate pairs. The same limits apply.
      var nesting = JSONNesting()
      nesting.add(bytes[...])
      if error == .tooManyValues || nesting.valueCount > valueLimit { throw error }
      guard let json = try? Document(json: bytes), json.nestingDepth <= maxDepth else { throw error }
      return [json]
    }
  }

  /// The maximum nesting depth. Without a limit, deeply nested input would overflow the stack.
  static let maxDepth = 100

  /// The nesting depth of maps and lists; 0 for a scalar.
  fileprivate var nestingDepth: Int {
    guard let inner = items ?? members?.map(\.value) else { return 0 }
    return (inner.map(\.nestingDepth).max() ?? 0) + 1
  }

  /// The number of scalars, lists and maps, including the names in maps.
  package var valueCount: Int {
    switch content {
    case .plain, .text: 1
    case .list(let items): items.reduce(1) { $0 + $1.valueCount }
    case .map(let members): members.reduce(1) { $0 + 1 + $1.value.valueCount }
    }
  }

  /// The approximate size in bytes with all aliases expanded, assuming an overhead of 16 bytes per value.
  fileprivate var expandedSize: Int {
    switch content {
    case .plain(let word): 16 + word.utf8.count
    case .text(let bytes): 16 + bytes.count
    case .list(let items): items.reduce(16) { $0 + $1.expandedSize }
    case .map(let members): members.reduce(16) { $0 + $1.key.count + $1.value.expandedSize }
    }
  }
}

extension Document.Flaw {
  package static let tooManyValues = Self("the text has too many values")
}

/// Builds documents from the events of libyaml, the parser in the Yams package. Yams' own trees can't be used: they
/// refuse a repeated key, which etcd allows, and expand aliases without a limit to compare keys.
private struct YAMLReader {
  private typealias Flaw = Document.Flaw

  private struct Event {
    var type: yaml_event_type_t
    var place: Document.Place
    var anchor: String?
    var tag: String?
    var value: [UInt8] = []
    var isPlain = false
  }

  private let text: [UInt8]
  private let parser: UnsafeMutablePointer<yaml_parser_t>
  private var anchors: [String: Document] = [:]
  private var remainingValues: Int
  private var aliasByteCount = 0
  /// Limits alias expansion, because a few lines of nested aliases can expand to gigabytes ("billion laughs").
  private static let aliasByteLimit = 8 << 20

  static func documents(in text: [UInt8], valueLimit: Int) throws(Document.Flaw) -> [Document] {
    let parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
    let input = UnsafeMutablePointer<UInt8>.allocate(capacity: text.count + 1)
    input.initialize(from: text, count: text.count)
    yaml_parser_initialize(parser)
    defer {
      yaml_parser_delete(parser)
      parser.deallocate()
      input.deallocate()
    }
    yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING)
    yaml_parser_set_input_string(parser, input, text.count)
    var reader = YAMLReader(text: text, parser: parser, valueLimit: valueLimit)
    var documents: [Document] = []
    while true {
      let type = try reader.next().type
      if type == YAML_STREAM_END_EVENT { return documents }
      if type == YAML_DOCUMENT_START_EVENT { documents.append(try reader.value(from: reader.next(), depth: 0)) }
    }
  }

  private init(text: [UInt8], parser: UnsafeMutablePointer<yaml_parser_t>, valueLimit: Int) {
    self.text = text
    self.parser = parser
    remainingValues = valueLimit
  }

  private mutating func value(from event: Event, depth: Int) throws(Flaw) -> Document {
    guard remainingValues > 0 else { throw .tooManyValues }
    remainingValues -= 1
    if event.type == YAML_ALIAS_EVENT { return try alias(event, depth: depth) }
    let content: Document.Content
    if event.type == YAML_SCALAR_EVENT {
      content = try scalar(event)
    } else {
      guard depth < Document.maxDepth else { throw .tooDeep(at: event.place) }
      if let tag = event.tag, tag != "!!map", tag != "!!seq" { throw unknownTagError(tag, event) }
      var values: [Document] = []
      while true {
        let inner = try next()
        if inner.type == YAML_SEQUENCE_END_EVENT || inner.type == YAML_MAPPING_END_EVENT { break }
        values.append(try value(from: inner, depth: depth + 1))
      }
      content = event.type == YAML_SEQUENCE_START_EVENT ? .list(values) : .map(try members(values))
    }
    let document = Document(content, at: event.place)
    if let anchor = event.anchor { anchors[anchor] = document }
    return document
  }

  private func scalar(_ event: Event) throws(Flaw) -> Document.Content {
    switch event.tag {
    case nil where event.isPlain, "!!int", "!!float", "!!bool", "!!null":
      return .plain(String(decoding: event.value, as: UTF8.self))
    case nil, "!", "!!str", "!!timestamp": return .text(event.value)
    case "!!binary":
      guard let bytes = try? event.value.filter({ $0 != UInt8(ascii: " ") })[...].base64Decoded() else {
        throw Flaw("the value after !!binary is not Base64", at: event.place)
      }
      return .text(bytes)
    case let tag?: throw unknownTagError(tag, event)
    }
  }

  private mutating func alias(_ event: Event, depth: Int) throws(Flaw) -> Document {
    guard let document = anchors[event.anchor ?? ""] else {
      throw Flaw(
        "no value above has the anchor &\(event.anchor ?? "")",
        withoutContent: "the alias has no anchor; a value that begins with * needs quotes", at: event.place)
    }
    aliasByteCount += document.expandedSize
    guard aliasByteCount <= Self.aliasByteLimit else {
      throw Flaw("the aliases stand for more than \(Self.aliasByteLimit >> 20) MiB", at: event.place)
    }
    guard depth + document.nestingDepth <= Document.maxDepth else { throw .tooDeep(at: event.place) }
    return document
  }

  /// Builds a map from alternating keys and values, and resolves merge keys (`<<`). Explicit keys take precedence.
  private func members(_ values: [Document]) throws(Flaw) -> [Document.Member] {
    var members: [Document.Member] = []
    var merged: [Document.Member] = []
    for index in stride(from: 0, to: values.count, by: 2) {
      let (name, value) = (values[index], values[index + 1])
      guard let key = name.bytes else {
        throw Flaw("a key must be a text; a value that begins with { or [ needs quotes", at: name.place)
      }
      guard case .plain("<<") = name.content else {
        var member = Document.Member(key, value, at: name.place)
        if case .plain = name.content { member.hasPlainKey = true }
        members.append(member)
        continue
      }
      for source in value.items ?? [value] {
        guard let more = source.members else { throw Flaw("<< takes only mappings", at: name.place) }
        merged += more
      }
    }
    if merged.isEmpty { return members }
    var names = Set(members.map(\.key))
    for member in merged where !names.contains(member.key) {
      names.insert(member.key)
      members.append(member)
    }
    return members
  }

  private func next() throws(Flaw) -> Event {
    var raw = yaml_event_t()
    guard yaml_parser_parse(parser, &raw) == 1 else { throw Flaw(of: parser.pointee, in: text) }
    defer { yaml_event_delete(&raw) }
    func string(_ pointer: UnsafeMutablePointer<UInt8>?) -> String? { pointer.map { String(cString: $0) } }
    var event = Event(type: raw.type, place: Document.Place(raw.start_mark))
    switch raw.type {
    case YAML_ALIAS_EVENT: event.anchor = string(raw.data.alias.anchor)
    case YAML_SEQUENCE_START_EVENT:
      event.anchor = string(raw.data.sequence_start.anchor)
      event.tag = string(raw.data.sequence_start.tag)
    case YAML_MAPPING_START_EVENT:
      event.anchor = string(raw.data.mapping_start.anchor)
      event.tag = string(raw.data.mapping_start.tag)
    case YAML_SCALAR_EVENT:
      let scalar = raw.data.scalar
      event.anchor = string(scalar.anchor)
      event.tag = string(scalar.tag)
      event.value = Array(UnsafeBufferPointer(start: scalar.value, count: scalar.length))
      event.isPlain = scalar.style == YAML_PLAIN_SCALAR_STYLE
    default: break
    }
    if let tag = event.tag, tag.hasPrefix(yamlTagPrefix) { event.tag = "!!" + tag.dropFirst(yamlTagPrefix.count) }
    return event
  }

  private func unknownTagError(_ tag: String, _ event: Event) -> Flaw {
    let problem = "is unknown; a value that begins with ! needs quotes"
    return Flaw("the tag \(tag) \(problem)", withoutContent: "the tag \(problem)", at: event.place)
  }
}

/// The long form of `!!`.
let yamlTagPrefix = "tag:yaml.org,2002:"
