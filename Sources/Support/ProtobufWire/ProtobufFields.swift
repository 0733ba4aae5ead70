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

  /// The fields in their encoded order.
  package var fields: [(number: Int, value: Value)] = []

  /// Parses a message. Returns nil if the encoding is invalid.
  package init?(_ wire: ArraySlice<UInt8>) {
    fields.reserveCapacity(min(16, wire.count / 2))
    let isValid = wire.withUnsafeBufferPointer { buffer in
      var rest = buffer[...]
      while !rest.isEmpty {
        guard let field = UnsafeProtobufField(from: &rest) else { return false }
        let fieldEnd = wire.endIndex - rest.count
        // Slice the payload out of `wire` instead of copying it. It is the last part of the field.
        let value = Value(field.value) { payload in wire[(fieldEnd - payload.count)..<fieldEnd] }
        fields.append((field.number, value))
      }
      return true
    }
    if !isValid { return nil }
  }

  /// The last value of a field.
  package subscript(number: Int) -> Value? { fields.last { $0.number == number }?.value }
}

extension ProtobufFields.Value {
  /// - Parameter keep: returns the same bytes in a form that outlives the pointer.
  package init(_ value: UnsafeProtobufField.Value, keep: (UnsafeProtobufField.Bytes) -> ArraySlice<UInt8>) {
    switch value {
    case .number(let number): self = .number(number)
    case .bytes(let bytes): self = .bytes(keep(bytes))
    case .fixed(let bytes): self = .fixed(bytes.reversed().reduce(0) { $0 << 8 | UInt64($1) }, size: bytes.count)
    }
  }

  package var bytes: ArraySlice<UInt8>? { if case .bytes(let bytes) = self { bytes } else { nil } }
  package var number: UInt64? { if case .number(let number) = self { number } else { nil } }

  /// The numbers of a repeated field, which may be packed into one run of bytes.
  package var unpacked: [Self] {
    guard var rest = bytes else { return [self] }
    var numbers: [Self] = []
    while let number = rest.popShortestVarint() { numbers.append(.number(number)) }
    return numbers
  }

  /// Encodes the value as the field with this number, including its tag.
  package func field(_ number: Int) -> [UInt8] {
    var wire: [UInt8] = []
    switch self {
    case .number(let value):
      wire.append(varint: UInt64(number) << 3 | WireType.varint)
      wire.append(varint: value)
    case .bytes(let bytes):
      wire.append(varint: UInt64(number) << 3 | WireType.lengthDelimited)
      wire.append(varint: UInt64(bytes.count))
      wire += bytes
    case .fixed(let value, let size):
      wire.append(varint: UInt64(number) << 3 | (size == 8 ? WireType.fixed64 : WireType.fixed32))
      wire += (0..<size).map { UInt8(truncatingIfNeeded: value >> (8 * $0)) }
    }
    return wire
  }
}
