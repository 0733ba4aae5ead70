import Foundation

/// Protobuf messages made by hand.
public enum Wire {
  public static func number(_ value: UInt64) -> [UInt8] {
    value < 0x80 ? [UInt8(value)] : [UInt8(value & 0x7f) | 0x80] + number(value >> 7)
  }

  public static func message(_ fields: (Int, any Sendable)...) -> [UInt8] {
    fields.flatMap { field, value -> [UInt8] in
      switch value {
      case let value as Int: return number(UInt64(field << 3)) + number(UInt64(bitPattern: Int64(value)))
      case let text as String: return number(UInt64(field << 3 | 2)) + number(UInt64(text.utf8.count)) + text.utf8
      case let bytes as [UInt8]: return number(UInt64(field << 3 | 2)) + number(UInt64(bytes.count)) + bytes
      default: preconditionFailure("no field's value: \(value)")
      }
    }
  }

  public static func kubernetes(_ version: String, _ kind: String, _ object: [UInt8]) -> Data {
    "k8s\0".data + message((1, message((1, version), (2, kind))), (2, object), (3, ""), (4, ""))
  }
}
