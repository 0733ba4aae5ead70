import CPlatform

extension Unicode.Scalar {
  /// The character's width on a terminal, regardless of `LANG`: 0 for a combining mark, 2 for emoji and most
  /// East Asian characters, nil for control characters and others without a glyph.
  package var columnCount: Int? {
    if isASCII { return (0x20..<0x7f).contains(value) ? 1 : nil }
    return systemWidth ?? estimatedWidth
  }

  private nonisolated(unsafe) static let locale = width_new_locale()

  /// The width according to the C library. Nil if the character is too new, or if no locale files are installed.
  var systemWidth: Int? {
    guard let locale = Self.locale else { return nil }
    let width = width_in_locale(value, locale)
    return width < 0 ? nil : Int(width)
  }

  /// The width estimated from other Unicode properties, because Swift doesn't expose East Asian Width.
  var estimatedWidth: Int? {
    switch properties.generalCategory {
    case .control, .lineSeparator, .paragraphSeparator, .unassigned: return nil
    case .nonspacingMark, .enclosingMark, .format: return 0
    default: break
    }
    switch value {
    // Regional indicators. A pair of them forms one flag emoji.
    case 0x1f1e6...0x1f1ff: return 1
    // East Asian scripts, and their full-width forms.
    case 0x1100...0x115f, 0x2e80...0xa4cf, 0xac00...0xd7a3, 0xfe30...0xfe6f, 0xff00...0xff60, 0xffe0...0xffe6: return 2
    default: return properties.isIdeographic || properties.isEmojiPresentation ? 2 : 1
    }
  }
}
