import Essentials

/// The text from one `-----BEGIN LABEL-----` to its `-----END LABEL-----`.
///
/// SwiftASN1's `PEMDocument` is too strict: unlike Go, it rejects lines that are indented or not 64 characters long.
struct PEMBlock {
  let label: String
  /// The decoded bytes; nil if the block is truncated, or isn't Base64.
  let contents: [UInt8]?
  private let precedingText: ArraySlice<UInt8>

  /// The line number at which the block begins.
  var line: Int { precedingText.count { $0 == Self.newline } + 1 }

  private static let newline = UInt8(ascii: "\n")

  /// All blocks that aren't commented out.
  static func all(in bytes: [UInt8]) -> [PEMBlock] {
    let begin = "BEGIN ".utf8
    // Base64 has no dashes, so splitting at dashes gives three parts per block: `BEGIN …`, the body and `END …`.
    let parts = bytes.split(separator: UInt8(ascii: "-"))
    return parts.indices.filter { parts[$0].starts(with: begin) }.compactMap { index in
      let precedingText = bytes[..<parts[index].startIndex]
      let isCommentedOut = precedingText.reversed().prefix(while: { $0 != newline }).contains(UInt8(ascii: "#"))
      if isCommentedOut { return nil }
      let label = String(decoding: parts[index].dropFirst(begin.count), as: UTF8.self)
      var contents: [UInt8]?
      if index + 2 < parts.count, parts[index + 2].elementsEqual("END \(label)".utf8) {
        let withoutWhitespace = parts[index + 1].filter { $0 > UInt8(ascii: " ") }
        contents = Data(base64Encoded: Data(withoutWhitespace)).map(Array.init)
      }
      return PEMBlock(label: label, contents: contents, precedingText: precedingText)
    }
  }

  /// The contents of the intact blocks with this label.
  static func contents(labelled label: String, in bytes: [UInt8]) -> [[UInt8]] {
    all(in: bytes).filter { $0.label == label }.compactMap(\.contents)
  }
}
