import Essentials

/// The encodings in which editors save text files.
package enum TextFile {
  private static let utf8Mark: [UInt8] = [0xef, 0xbb, 0xbf]

  /// True if a file begins with a byte order mark of UTF-16, as the files of Notepad and PowerShell do.
  package static func isUTF16(_ bytes: [UInt8]) -> Bool {
    bytes.starts(with: [0xff, 0xfe]) || bytes.starts(with: [0xfe, 0xff])
  }

  /// The text without its byte order mark. UTF-16 becomes UTF-8, and other bytes stay as they are.
  ///
  /// - Returns: nil for invalid UTF-16.
  package static func decoded(_ bytes: [UInt8]) -> [UInt8]? {
    guard isUTF16(bytes) else { return Array(withoutMark(bytes[...])) }
    guard bytes.count.isMultiple(of: 2) else { return nil }
    return String(bytes: bytes, encoding: .utf16).map { Array($0.utf8) }
  }

  /// Drops UTF-8's byte order mark. After `cat`, any line of a file can begin with one.
  package static func withoutMark(_ text: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    text.first == utf8Mark[0] && text.starts(with: utf8Mark) ? text.dropFirst(utf8Mark.count) : text
  }

  package static func containsMark(_ text: ArraySlice<UInt8>) -> Bool {
    text.indices.contains { text[$0] == utf8Mark[0] && text[$0...].starts(with: utf8Mark) }
  }

  /// The first or last character of a name if it is invisible, such as a no-break space that came from a web page.
  package static func invisibleEdge(of name: some BidirectionalCollection<UInt8>) -> Unicode.Scalar? {
    guard let first = name.first, let last = name.last, min(first, last) < 0x20 || max(first, last) >= 0x7f else {
      return nil
    }
    let scalars = String(decoding: name, as: UTF8.self).unicodeScalars
    return [scalars.first!, scalars.last!].first {
      $0 != " " && ($0.properties.isWhitespace || [.control, .format].contains($0.properties.generalCategory))
    }
  }
}
