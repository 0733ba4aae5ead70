/// The fields of a protobuf message, read without knowing its type.
///
///     0a 03 77 65 62   10 05   ->   1: the bytes "web"   2: the number 5
package struct ProtobufFields {
  package enum Value: Sendable {
    case number(UInt64)
    case bytes(ArraySlice<UInt8>)
    /// Four or eight bytes, which may be an integer or a floating-point number.
    case fixed(UInt64, size: Int)
  }

  /// In the order of the message.
  package var fields: [(number: Int, value: Value)] = []

  private static let largestNumber: UInt64 = (1 << 29) - 1

  /// Nil if the bytes aren't a valid message.
  package init?(_ wire: ArraySlice<UInt8>) {
    var rest = wire
    fields.reserveCapacity(min(16, wire.count / 2))
    while !rest.isEmpty {
      guard let tag = Self.number(&rest), (1...Self.largestNumber).contains(tag >> 3) else { return nil }
      let value: Value
      switch tag & 7 {
      case 0:
        guard let number = Self.number(&rest) else { return nil }
        value = .number(number)
      case 1:
        guard let number = Self.fixed(8, &rest) else { return nil }
        value = .fixed(number, size: 8)
      case 2:
        guard let count = Self.number(&rest), count <= UInt64(rest.count) else { return nil }
        value = .bytes(rest.prefix(Int(count)))
        rest = rest.dropFirst(Int(count))
      case 5:
        guard let number = Self.fixed(4, &rest) else { return nil }
        value = .fixed(number, size: 4)
      default: return nil
      }
      fields.append((Int(tag >> 3), value))
    }
  }

  /// The last value of a field.
  package subscript(number: Int) -> Value? { fields.last { $0.number == number }?.value }

  /// Reads a varint. Rejects one with needless bytes, which no encoder writes.
  fileprivate static func number(_ rest: inout ArraySlice<UInt8>) -> UInt64? {
    let written = rest
    guard let value = rest.popVarint() else { return nil }
    let last = rest.startIndex - 1
    return last > written.startIndex && written[last] == 0 ? nil : value
  }

  private static func fixed(_ count: Int, _ rest: inout ArraySlice<UInt8>) -> UInt64? {
    guard rest.count >= count else { return nil }
    let value = rest.prefix(count).reversed().reduce(0) { $0 << 8 | UInt64($1) }
    rest = rest.dropFirst(count)
    return value
  }
}

extension ProtobufFields.Value {
  package var bytes: ArraySlice<UInt8>? { if case .bytes(let bytes) = self { bytes } else { nil } }
  package var number: UInt64? { if case .number(let number) = self { number } else { nil } }
  package var isZero: Bool { number == 0 || bytes?.isEmpty == true }

  /// The numbers of a repeated field, which may be packed into one run of bytes.
  package var unpacked: [Self] {
    guard var rest = bytes else { return [self] }
    var numbers: [Self] = []
    while let number = ProtobufFields.number(&rest) { numbers.append(.number(number)) }
    return numbers
  }

  /// The value with its tag, as it stands in a message.
  package func field(_ number: Int) -> [UInt8] {
    var wire: [UInt8] = []
    switch self {
    case .number(let value):
      wire.append(varint: UInt64(number) << 3)
      wire.append(varint: value)
    case .bytes(let bytes):
      wire.append(varint: UInt64(number) << 3 | 2)
      wire.append(varint: UInt64(bytes.count))
      wire += bytes
    case .fixed(let value, let size):
      wire.append(varint: UInt64(number) << 3 | (size == 8 ? 1 : 5))
      wire += (0..<size).map { UInt8(truncatingIfNeeded: value >> (8 * $0)) }
    }
    return wire
  }
}
