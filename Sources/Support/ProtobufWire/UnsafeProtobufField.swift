/// The wire types of protobuf. A field's tag is `fieldNumber << 3 | wireType`.
enum WireType {
  static var varint: UInt64 { 0 }
  static var fixed64: UInt64 { 1 }
  static var lengthDelimited: UInt64 { 2 }
  static var fixed32: UInt64 { 5 }
}

/// A field of a protobuf message that points into the message's memory, and so costs no reference counting.
package struct UnsafeProtobufField {
  package typealias Bytes = UnsafeBufferPointer<UInt8>

  package enum Value {
    case number(UInt64)
    case bytes(Bytes)
    /// Four or eight bytes.
    case fixed(Bytes)
  }

  package let number: Int
  package let value: Value

  private static let largestNumber: UInt64 = (1 << 29) - 1

  /// Removes a field from the front of a message. Nil if there is no valid one.
  package init?(from rest: inout Bytes.SubSequence) {
    guard let tag = rest.popShortestVarint(), (1...Self.largestNumber).contains(tag >> 3) else { return nil }
    number = Int(tag >> 3)
    let wireType = tag & 7
    switch wireType {
    case WireType.varint:
      guard let number = rest.popShortestVarint() else { return nil }
      value = .number(number)
    case WireType.fixed64, WireType.fixed32:
      guard let bytes = Self.pop(wireType == WireType.fixed64 ? 8 : 4, from: &rest) else { return nil }
      value = .fixed(bytes)
    case WireType.lengthDelimited:
      guard let count = rest.popShortestVarint(), let bytes = Self.pop(count, from: &rest) else { return nil }
      value = .bytes(bytes)
    default: return nil
    }
  }

  private static func pop(_ count: UInt64, from rest: inout Bytes.SubSequence) -> Bytes? {
    guard count <= UInt64(rest.count) else { return nil }
    defer { rest = rest.dropFirst(Int(count)) }
    return Bytes(rebasing: rest.prefix(Int(count)))
  }
}
