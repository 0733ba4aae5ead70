import Essentials

/// CBOR (RFC 8949) as Kubernetes uses it: JSON's data model, with strings encoded as byte strings.
///
///     d9 d9 f7   a1        45 color   43 red
///     cborMark   map of 1  5 bytes    3 bytes
extension Document {
  /// The "self-described CBOR" tag, which serves as a magic number.
  package static let cborMark: [UInt8] = [0xd9, 0xd9, 0xf7]

  /// Decodes CBOR. Returns nil unless the bytes are ``cborMark`` followed by exactly one item.
  package init?(cbor bytes: ArraySlice<UInt8>) {
    var rest = bytes.dropFirst(Self.cborMark.count)
    guard bytes.starts(with: Self.cborMark), let document = rest.popItem(depth: 0), rest.isEmpty else { return nil }
    self = document
  }

  package var cbor: [UInt8] {
    var bytes = Self.cborMark
    bytes.append(item: self)
    return bytes
  }
}

private enum MajorType: UInt8 {
  case unsigned, negative, bytes, text, list, map, tag, simple
}

extension ArraySlice<UInt8> {
  /// Decodes one item. Its first byte has the major type (3 bits) and additional information (5 bits). Information
  /// below 24 is the argument itself, and 24 to 27 mean that an argument of 1, 2, 4 or 8 bytes follows.
  fileprivate mutating func popItem(depth: Int) -> Document? {
    guard depth <= Document.maxDepth, let head = popFirst(), let type = MajorType(rawValue: head >> 5) else {
      return nil
    }
    let information = head & 0b11111
    guard information < 28 else { return nil }  // Higher values are reserved, or mean an indefinite length.
    let size = information < 24 ? 0 : 1 << Int(information - 24)
    guard count >= size else { return nil }
    let argument = size == 0 ? UInt64(information) : prefix(size).reduce(0) { $0 << 8 | UInt64($1) }
    self = dropFirst(size)
    switch type {
    case .unsigned: return Int64(exactly: argument).map { .plain("\($0)") }
    case .negative: return Int64(exactly: argument).map { .plain("\(-1 - $0)") }
    case .bytes, .text:
      guard argument <= count else { return nil }
      defer { self = dropFirst(Int(argument)) }
      return .text(prefix(Int(argument)))
    case .list, .map:
      guard argument <= count else { return nil }  // Each element takes at least one byte.
      var items: [Document] = []
      var members: [Document.Member] = []
      for _ in 0..<argument {
        guard let item = popItem(depth: depth + 1) else { return nil }
        if type == .list {
          items.append(item)
        } else {
          guard case .text(let key) = item.content, let value = popItem(depth: depth + 1) else { return nil }
          members.append(Document.Member(key, value))
        }
      }
      return type == .list ? .list(items) : .map(members)
    case .tag:
      // Tag 22 marks a byte string that becomes Base64 in JSON.
      guard argument == 22, case .text(let bytes)? = popItem(depth: depth + 1)?.content else { return nil }
      return .text(Data(bytes).base64EncodedString().utf8)
    case .simple:
      guard size == 0 else { return Self.real(argument, size) }  // The argument holds a floating-point number.
      let simpleValues: [UInt64: Document] = [20: .plain("false"), 21: .plain("true"), 22: .null]
      return simpleValues[argument]
    }
  }

  private static func real(_ bits: UInt64, _ size: Int) -> Document? {
    let real: Double
    switch size {
    case 2:
      // Half precision is decoded as in RFC 8949, appendix D, because Float16 is unavailable on Intel Macs.
      let exponent = Int(bits >> 10 & 31)
      let fraction = Double(bits & 1023)
      let isFinite = exponent != 31
      guard isFinite else { return nil }
      let significand = exponent == 0 ? fraction * 2 : fraction + 1024
      real = Double(sign: bits >> 15 == 0 ? .plus : .minus, exponent: exponent - 25, significand: significand)
    case 4: real = Double(Float(bitPattern: UInt32(bits)))
    case 8: real = Double(bitPattern: bits)
    default: return nil
    }
    return real.isFinite ? .plain("\(real)") : nil
  }
}

extension [UInt8] {
  fileprivate mutating func append(item: Document) {
    switch item.meaning {
    case .null: append(.simple, 22)
    case .bool(let truth): append(.simple, truth ? 21 : 20)
    case .integer(let number): number < 0 ? append(.negative, UInt64(-1 - number)) : append(.unsigned, UInt64(number))
    case .real(let real): append(.simple, real.bitPattern, size: 8)
    case .text:
      let bytes = item.bytes ?? []
      append(.bytes, UInt64(bytes.count))
      self += bytes
    case .list:
      append(.list, UInt64(item.items?.count ?? 0))
      for inner in item.items ?? [] { append(item: inner) }
    case .map:
      append(.map, UInt64(item.members?.count ?? 0))
      for member in item.members ?? [] {
        append(item: .text(member.key))
        append(item: member.value)
      }
    }
  }

  /// Appends an item's first byte and its argument. The argument takes `size` bytes, or by default as few as possible.
  private mutating func append(_ type: MajorType, _ argument: UInt64, size: Int? = nil) {
    if argument < 24, size == nil { return append(type.rawValue << 5 | UInt8(argument)) }
    var smallestSize = 1
    while argument >> (8 * smallestSize) != 0 { smallestSize *= 2 }
    let size = size ?? smallestSize
    append(type.rawValue << 5 | UInt8(24 + size.trailingZeroBitCount))
    for index in (0..<size).reversed() { append(UInt8(truncatingIfNeeded: argument >> (8 * index))) }
  }
}
