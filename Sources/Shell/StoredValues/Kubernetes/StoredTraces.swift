import Essentials

/// A prefilter for searching the YAML of a ``KubernetesObject`` without decoding it. A text can only be in the YAML if
/// the stored value contains one of a few byte strings, called the text's traces.
///
/// A *word* is a run of ASCII letters, digits and `-._/`. YAML's layout and quotes never split or join words, so each
/// word with a letter lies within one scalar. It has one of these sources:
///
///     source                                  what the stored bytes contain
///     stored text                             the word
///     an escape and stored text: "\nginx"     the word without its beginning
///     text with escapes in stored JSON        \u or \/
///     Base64                                  the bytes that the word encodes, in one of four alignments
///     a field name, keyword, number or time   nothing, so such a word can't be used
package struct StoredTraces {
  /// The field names and keywords that decoding adds to the YAML, so that they need not be in the stored bytes.
  private static let vocabulary = Array((kubernetesFieldList + " apiVersion kind true false null binary").utf8)

  private var traces = [Array(#"\u"#.utf8), Array(#"\/"#.utf8)]

  /// Returns nil if one of the texts could appear without a trace, or if there are so many that decoding is faster.
  package init?(ofAny texts: [[UInt8]]) {
    guard texts.count <= 8 else { return nil }
    for text in texts {
      let words = text.split { !Self.isInWord($0) }.filter(Self.leavesTrace)
      guard let word = words.max(by: { $0.count < $1.count }) else { return nil }
      traces += [Self.withoutEscape(word)] + Self.decodings(of: word)
    }
  }

  /// Whether the value contains a trace. If not, neither the value nor its YAML contains any of the texts.
  package func appear(in value: Data) -> Bool {
    value.withUnsafeBytes { bytes in traces.contains { bytes.contains(text: $0) } }
  }

  private static func isInWord(_ byte: UInt8) -> Bool {
    switch Unicode.Scalar(byte) {
    case "a"..."z", "A"..."Z", "0"..."9", "-", ".", "_", "/": true
    default: false
    }
  }

  private static func leavesTrace(_ word: ArraySlice<UInt8>) -> Bool {
    let mayBeNumberOrTime = word.allSatisfy("0123456789-.eTZ".utf8.contains)
    return !mayBeNumberOrTime && !vocabulary.withUnsafeBytes { $0.contains(text: Array(word)) }
  }

  /// Drops the start of a word, which could be the rest of a backslash escape: one character and any hex digits.
  private static func withoutEscape(_ word: ArraySlice<UInt8>) -> [UInt8] {
    Array(word.dropFirst().drop(while: "0123456789ABCDEF".utf8.contains))
  }

  /// Decodes a word as a fragment of Base64, once for each of the four positions at which it could start in a group.
  /// Each result has only the bytes that the word fully determines. Returns none if the word isn't Base64.
  private static func decodings(of word: ArraySlice<UInt8>) -> [[UInt8]] {
    (0..<4).compactMap { offset in
      let end = offset + word.count
      var digits = Data(repeating: UInt8(ascii: "A"), count: (end + 3) / 4 * 4)  // Whole groups of zero bits.
      digits.replaceSubrange(offset..<end, with: word)
      return Data(base64Encoded: digits).map { Array($0.prefix(end * 6 / 8).dropFirst(offset)) }  // A digit has 6 bits.
    }
  }
}
