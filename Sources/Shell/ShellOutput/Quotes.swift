import Documents
import GoText

/// A style of writing bytes between double quotes. It wraps a quoting function and gives the same output many times
/// faster, by copying runs of bytes that need no escape and looking up the ASCII escapes in a table.
public struct Quotes: Sendable {
  /// Go's JSON.
  static let goJSON = Quotes { String(validating: $0, as: UTF8.self).map(GoValue.json) }
  /// JSON without Go's escapes for HTML.
  public static let json = Quotes { String(validating: $0, as: UTF8.self).map(GoValue.readableJSON) }
  /// Go's `%q`.
  static let go = Quotes { GoValue.quoted($0) }

  /// The quoting function. Returns nil for bytes that this style cannot represent.
  private let quote: @Sendable ([UInt8]) -> String?
  /// Indexed by byte: 1 if the byte needs no escape, otherwise 0.
  private let isPlain: [UInt8]
  /// Indexed by ASCII byte: the byte as it is written between the quotes.
  private let escapes: [[UInt8]]

  private init(_ quote: @escaping @Sendable ([UInt8]) -> String?) {
    self.quote = quote
    let escapes = (0..<0x80 as Range<UInt8>).map { Array(quote([$0])!.utf8.dropFirst().dropLast()) }
    self.escapes = escapes
    isPlain = (0..<256).map { $0 < escapes.count && escapes[$0].count == 1 ? 1 : 0 }
  }

  /// Appends the quoted bytes. Returns false and appends nothing if this style cannot represent them.
  func write(_ bytes: UnsafeRawBufferPointer, to out: inout [UInt8]) -> Bool {
    let countBefore = out.count
    out.append(UInt8(ascii: "\""))
    var start = 0
    while start < bytes.count {
      var end = endOfPlainRun(in: bytes, from: start)
      out.append(contentsOf: UnsafeRawBufferPointer(rebasing: bytes[start..<end]))
      if end == bytes.count { break }
      start = end
      end += 1
      if bytes[start] < 0x80 {
        out += escapes[Int(bytes[start])]
      } else {
        while end < bytes.count, bytes[end] >= 0x80 { end += 1 }
        guard let quoted = quote(Array(bytes[start..<end])) else {
          out.removeLast(out.count - countBefore)
          return false
        }
        out += quoted.utf8.dropFirst().dropLast()
      }
      start = end
    }
    out.append(UInt8(ascii: "\""))
    return true
  }

  private func endOfPlainRun(in bytes: UnsafeRawBufferPointer, from start: Int) -> Int {
    isPlain.withUnsafeBufferPointer { isPlain in
      func plain(_ index: Int) -> UInt8 { isPlain[Int(bytes[index])] }
      var end = start
      // Test four bytes per iteration, for speed.
      while end &+ 4 <= bytes.count, plain(end) & plain(end &+ 1) & plain(end &+ 2) & plain(end &+ 3) == 1 { end &+= 4 }
      while end < bytes.count, plain(end) == 1 { end &+= 1 }
      return end
    }
  }
}
