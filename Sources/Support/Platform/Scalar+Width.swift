import CPlatform

extension Unicode.Scalar {
  /// The columns that the character takes on a terminal, whatever `LANG` is: 0 for a combining mark, 2 for emoji and most
  /// East Asian characters, nil for control characters and others without a glyph.
  package var columnCount: Int? {
    if isASCII { return (0x20..<0x7f).contains(value) ? 1 : nil }
    return systemWidth ?? estimatedWidth
  }

  private nonisolated(unsafe) static let locale = width_new_locale()

  /// Nil if the character is newer than the C library, or if there are no locale files, as in many containers.
  var systemWidth: Int? {
    let width = Self.locale.map { width_in_locale(value, $0) } ?? -1
    return width < 0 ? nil : Int(width)
  }

  /// Swift knows no widths, but its other properties come close.
  var estimatedWidth: Int? {
    switch properties.generalCategory {
    case .control, .lineSeparator, .paragraphSeparator, .unassigned: return nil
    case .nonspacingMark, .enclosingMark, .format: return 0
    default: break
    }
    switch value {
    // The halves of flags.
    case 0x1f1e6...0x1f1ff: return 1
    // East Asian scripts, and their full-width forms.
    case 0x1100...0x115f, 0x2e80...0xa4cf, 0xac00...0xd7a3, 0xfe30...0xfe6f, 0xff00...0xff60, 0xffe0...0xffe6: return 2
    default: return properties.isIdeographic || properties.isEmojiPresentation ? 2 : 1
    }
  }
}
