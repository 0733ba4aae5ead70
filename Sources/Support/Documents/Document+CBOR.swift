import Essentials

/// CBOR (RFC 8949) as Kubernetes uses it: the data of JSON, with texts as byte strings.
///
///     d9 d9 f7   a1        45 color   43 red
///     the mark   map of 1  5 bytes    3 bytes
extension Document {
  /// The tag by which CBOR describes itself.
  package static let cborMark: [UInt8] = [0xd9, 0xd9, 0xf7]

  /// Nil if the bytes aren't the mark and one value.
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
  fileprivate mutating func popItem(depth: Int) -> Document? {
    guard depth <= Document.deepest, let head = popFirst(), let type = MajorType(rawValue: head >> 5), head & 31 < 28
    else { return nil }
    let size = head & 31 < 24 ? 0 : 1 << Int(head & 31 - 24)
    guard count >= size else { return nil }
    let argument = size == 0 ? UInt64(head & 31) : prefix(size).reduce(0) { $0 << 8 | UInt64($1) }
    self = dropFirst(size)
    switch type {
    case .unsigned: return Int64(exactly: argument).map { .plain("\($0)") }
    case .negative: return Int64(exactly: argument).map { .plain("\(-1 - $0)") }
    case .bytes, .text:
      guard argument <= count else { return nil }
      defer { self = dropFirst(Int(argument)) }
      return .text(prefix(Int(argument)))
    case .list, .map:
      guard argument <= count else { return nil }
      var (items, members): ([Document], [Document.Member]) = ([], [])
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
      // 22 marks bytes that JSON has in Base64.
      guard argument == 22, case .text(let bytes)? = popItem(depth: depth + 1)?.content else { return nil }
      return .text(Data(bytes).base64EncodedString().utf8)
    case .simple:
      return size == 0 ? [20: .plain("false"), 21: .plain("true"), 22: .null][argument] : Self.real(argument, size)
    }
  }

  private static func real(_ bits: UInt64, _ size: Int) -> Document? {
    let real: Double
    switch size {
    case 2:
      // Float16 is missing on Intel Macs.
      let (exponent, fraction) = (Int(bits >> 10 & 31), Double(bits & 1023))
      let significand = exponent == 31 ? .infinity : exponent == 0 ? fraction * 2 : fraction + 1024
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

  private mutating func append(_ type: MajorType, _ argument: UInt64, size: Int? = nil) {
    if argument < 24, size == nil { return append(type.rawValue << 5 | UInt8(argument)) }
    let size: Int = size ?? (argument < 1 << 8 ? 1 : argument < 1 << 16 ? 2 : argument < 1 << 32 ? 4 : 8)
    append(type.rawValue << 5 | UInt8(24 + size.trailingZeroBitCount))
    for index in (0..<size).reversed() { append(UInt8(truncatingIfNeeded: argument >> (8 * index))) }
  }
}
