import Foundation

/// Writes DER by hand, so that tests can make certificates that no library would.
public enum Encoded {
  public static func item(_ tag: UInt8, _ content: [UInt8]) -> [UInt8] {
    let size = content.count
    let length = size < 128 ? [size] : size < 256 ? [0x81, size] : [0x82, size >> 8, size & 255]
    return [tag] + length.map(UInt8.init) + content
  }

  public static func sequence(_ parts: [UInt8]...) -> [UInt8] { item(0x30, Array(parts.joined())) }
  public static func text(_ tag: UInt8, _ text: String) -> [UInt8] { item(tag, Array(text.utf8)) }
  public static func number(_ value: UInt8) -> [UInt8] { item(2, [value]) }
  public static func flag(_ value: Bool) -> [UInt8] { item(1, [value ? 0xff : 0]) }
  public static let null: [UInt8] = [5, 0]

  public static func oid(_ text: String) -> [UInt8] {
    var parts = text.split(separator: ".").map { UInt($0)! }
    let first = parts.removeFirst()
    parts[0] += first * 40
    var bytes: [UInt8] = []
    for part in parts {
      for shift: UInt in [28, 21, 14, 7] where part >> shift > 0 {
        bytes.append(UInt8(truncatingIfNeeded: part >> shift) | 128)
      }
      bytes.append(UInt8(part % 128))
    }
    return item(6, bytes)
  }

  public static func time(_ date: Date) -> [UInt8] {
    let digits = date.formatted(.iso8601).filter(\.isNumber)
    return digits < "2050" ? text(0x17, digits.dropFirst(2) + "Z") : text(0x18, digits + "Z")
  }

  public static func pem(_ label: String, _ bytes: [UInt8]) -> String {
    let base64 = Data(bytes).base64EncodedString(options: [.lineLength64Characters, .endLineWithLineFeed])
    return "-----BEGIN \(label)-----\n\(base64)\n-----END \(label)-----\n"
  }
}
