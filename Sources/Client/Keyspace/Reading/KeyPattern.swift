import Essentials

/// A glob for keys: `*` matches any text without a slash, `**` any text, `?` one byte, `[a-z]` one byte of a set, and
/// `\*` a star. `/**/` also matches a single slash.
///
///     pattern     matches                 compared with
///     port        /port  /app/port        the last segment
///     db/*        /app/db/host            the last two segments
///     /app/*      /app/name               the whole key
package struct KeyPattern: Sendable {
  private enum Part: Equatable {
    case byte(UInt8)
    case anyByte
    case star
    case anyText
    /// `**/` at the start of a segment: any number of whole segments, or none.
    case anyDirectories
    case set([ClosedRange<UInt8>], isNegated: Bool)

    var mayBeEmpty: Bool {
      switch self {
      case .star, .anyText, .anyDirectories: true
      case .byte, .anyByte, .set: false
      }
    }
  }

  /// Matching works on raw bytes, because indexing `Data` is slow.
  private typealias Bytes = Slice<UnsafeRawBufferPointer>

  private var parts: [Part]
  /// The number of segments to compare from the end of the key; nil for the whole key.
  private var segments: Int?
  /// The byte that no wildcard matches.
  private var separator: UInt8? = DirectoryPath.separator

  /// The common prefix of all keys that can match.
  package var head: Data {
    guard segments == nil else { return Data() }
    let literal = parts.prefix { if case .byte = $0 { true } else { false } }
    return Data(literal.compactMap { if case .byte(let byte) = $0 { byte } else { nil } })
  }

  package var hasWildcards: Bool { parts.contains { if case .byte = $0 { false } else { true } } }

  package var endsInSlash: Bool { parts.last == .byte(DirectoryPath.separator) }

  /// False if no key in a directory can match.
  package func canMatch(below directory: Data) -> Bool {
    if segments != nil || head.starts(with: directory) { return true }
    return hasWildcards && directory.starts(with: head)
  }

  package init(_ text: [UInt8]) {
    parts = Self.parts(of: text)
    if parts.first == .byte(DirectoryPath.separator) { return }
    if parts.contains(.anyText) || parts.contains(.anyDirectories) {
      parts.insert(.anyDirectories, at: 0)
    } else {
      segments = parts.count { $0 == .byte(DirectoryPath.separator) } + 1
    }
  }

  private static func parts(of text: [UInt8]) -> [Part] {
    var parts: [Part] = []
    var rest = text[...]
    while let byte = rest.popFirst() {
      switch byte {
      case UInt8(ascii: "*") where rest.first == byte:
        rest = rest.drop { $0 == byte }
        let beginsSegment = [nil, .byte(DirectoryPath.separator), .anyDirectories].contains(parts.last)
        // A final slash stays, because it selects directories.
        let isWholeSegment = beginsSegment && rest.first == DirectoryPath.separator && rest.count > 1
        if isWholeSegment { rest.removeFirst() }
        parts.append(isWholeSegment ? .anyDirectories : .anyText)
      case UInt8(ascii: "*"): parts.append(.star)
      case UInt8(ascii: "?"): parts.append(.anyByte)
      case UInt8(ascii: "\\") where !rest.isEmpty: parts.append(.byte(rest.removeFirst()))
      case UInt8(ascii: "["): parts.append(Self.set(&rest) ?? .byte(byte))
      default: parts.append(.byte(byte))
      }
    }
    return parts
  }

  /// A pattern that matches from the first byte, even if that is not a slash.
  ///
  /// - Parameters:
  ///   - directory: a prefix of `text` in which wildcards have no special meaning; ignored if `text` lacks it.
  ///   - crossesSlashes: lets wildcards match slashes too, as in Redis.
  package init(wholeKey text: [UInt8], in directory: [UInt8] = [], crossesSlashes: Bool = false) {
    let literal = text.starts(with: directory) ? directory : []
    parts = literal.map(Part.byte) + Self.parts(of: Array(text.dropFirst(literal.count)))
    if crossesSlashes { separator = nil }
  }

  /// Reads the set after a `[`; nil if it is never closed.
  private static func set(_ rest: inout ArraySlice<UInt8>) -> Part? {
    var ranges: [ClosedRange<UInt8>] = []
    var body = rest
    let isNegated = body.first == UInt8(ascii: "!") || body.first == UInt8(ascii: "^")
    if isNegated { body.removeFirst() }
    while let byte = body.popFirst() {
      if byte == UInt8(ascii: "]"), !ranges.isEmpty {  // A `]` that comes first is a member of the set.
        rest = body
        return .set(ranges, isNegated: isNegated)
      }
      if body.first == UInt8(ascii: "-"), let last = body.dropFirst().first, last != UInt8(ascii: "]"), last >= byte {
        body.removeFirst(2)
        ranges.append(byte...last)
      } else {
        ranges.append(byte...byte)
      }
    }
    return nil
  }

  package func matches(_ key: Data) -> Bool { key.withUnsafeBytes { matches($0[...]) } }

  private func matches(_ key: Bytes) -> Bool {
    guard let segments else { return matchesWhole(key) }
    var start = key.endIndex
    var slashes = 0
    while start > key.startIndex {
      if key[start - 1] == DirectoryPath.separator {
        slashes += 1
        if slashes == segments { break }
      }
      start -= 1
    }
    return slashes >= segments - 1 && matchesWhole(key[start...])
  }

  /// Returns the key's outermost matching directory, with its slash. If there is none, returns the key if it matches.
  package func match(in key: Data) -> Data? {
    // Omit a directory's slash unless the pattern ends in one. Otherwise `/tmp/*` would match `/tmp/` itself.
    let end = key.withUnsafeBytes { [endsInSlash] bytes in
      bytes.indices.first { bytes[$0] == DirectoryPath.separator && matches(endsInSlash ? bytes[...$0] : bytes[..<$0]) }
    }
    if let end { return Data(key.prefix(end + 1)) }
    return matches(key) ? key : nil
  }

  /// Matches each `*` and `**` with as little as possible, and extends it when the rest doesn't match.
  private func matchesWhole(_ key: Bytes) -> Bool {
    var position = key.startIndex
    var part = 0
    /// The last `*` and the last `**`, each with the position where the text after it was tried.
    var retry, deepRetry: (part: Int, position: Int)?
    while position < key.endIndex {
      if part < parts.count, parts[part].mayBeEmpty {
        if case .star = parts[part] { retry = (part, position) } else { (retry, deepRetry) = (nil, (part, position)) }
        part += 1
      } else if part < parts.count, matches(key[position], parts[part]) {
        position += 1
        part += 1
      } else if let last = retry, key[last.position] != separator {
        (part, position) = (last.part, last.position + 1)
      } else if let last = deepRetry {
        let end =
          parts[last.part] == .anyText ? last.position : key[last.position...].firstIndex(of: DirectoryPath.separator)
        guard let end else { return false }
        (part, position) = (last.part, end + 1)
      } else {
        return false
      }
    }
    return parts[part...].allSatisfy(\.mayBeEmpty)
  }

  private func matches(_ byte: UInt8, _ part: Part) -> Bool {
    switch part {
    case .byte(let expected): byte == expected
    case .anyByte: byte != separator
    case .star, .anyText, .anyDirectories: false
    case .set(let ranges, let isNegated):
      byte != separator && ranges.contains { $0.contains(byte) } != isNegated
    }
  }
}
