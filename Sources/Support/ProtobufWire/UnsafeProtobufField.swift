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
    switch tag & 7 {
    case 0:
      guard let number = rest.popShortestVarint() else { return nil }
      value = .number(number)
    case 1, 5:
      guard let bytes = Self.pop(tag & 7 == 1 ? 8 : 4, from: &rest) else { return nil }
      value = .fixed(bytes)
    case 2:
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
