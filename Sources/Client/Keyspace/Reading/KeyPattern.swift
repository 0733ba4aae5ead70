import Essentials

/// A glob for keys: `*` matches any text without a slash, `?` one byte, `[a-z]` one byte of a set, and `\*` a star.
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
    case set([ClosedRange<UInt8>], isNegated: Bool)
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
    var parts: [Part] = []
    var rest = text[...]
    while let byte = rest.popFirst() {
      switch byte {
      case UInt8(ascii: "*"): if parts.last != .star { parts.append(.star) }
      case UInt8(ascii: "?"): parts.append(.anyByte)
      case UInt8(ascii: "\\") where !rest.isEmpty: parts.append(.byte(rest.removeFirst()))
      case UInt8(ascii: "["): parts.append(Self.set(&rest) ?? .byte(byte))
      default: parts.append(.byte(byte))
      }
    }
    self.parts = parts
    let slashes = parts.count { $0 == .byte(DirectoryPath.separator) }
    segments = parts.first == .byte(DirectoryPath.separator) ? nil : slashes + 1
  }

  /// A pattern that matches from the first byte, even if that is not a slash.
  ///
  /// - Parameters:
  ///   - directory: a prefix of `text` in which wildcards have no special meaning; ignored if `text` lacks it.
  ///   - crossesSlashes: lets wildcards match slashes too, as in Redis.
  package init(wholeKey text: [UInt8], in directory: [UInt8] = [], crossesSlashes: Bool = false) {
    let literal = text.starts(with: directory) ? directory : []
    self.init(Array(text.dropFirst(literal.count)))
    parts.insert(contentsOf: literal.map(Part.byte), at: 0)
    if crossesSlashes { separator = nil }
    segments = nil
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

  /// Matches each `*` with as little as possible, and extends it when the rest doesn't match.
  private func matchesWhole(_ key: Bytes) -> Bool {
    var position = key.startIndex
    var part = 0
    /// The last `*`, and the position where the text after it was tried.
    var retry: (part: Int, position: Int)?
    while position < key.endIndex {
      if part < parts.count, case .star = parts[part] {
        retry = (part, position)
        part += 1
      } else if part < parts.count, matches(key[position], parts[part]) {
        position += 1
        part += 1
      } else if let last = retry, key[last.position] != separator {
        retry = (last.part, last.position + 1)
        position = last.position + 1
        part = last.part + 1
      } else {
        return false
      }
    }
    return parts[part...].allSatisfy { $0 == .star }
  }

  private func matches(_ byte: UInt8, _ part: Part) -> Bool {
    switch part {
    case .byte(let expected): byte == expected
    case .anyByte: byte != separator
    case .star: false
    case .set(let ranges, let isNegated):
      byte != separator && ranges.contains { $0.contains(byte) } != isNegated
    }
  }
}
