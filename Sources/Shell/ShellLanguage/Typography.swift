/// Characters that word processors and web pages put in place of plain dashes, quotes and spaces.
///
///     get /app –prefix      an en dash in place of --
///     put a “one two”       quotes that don't hold the words together
///     put a b               a no-break space that doesn't separate them
enum Typography {
  private static func isDash(_ scalar: Unicode.Scalar) -> Bool {
    ("\u{2010}"..."\u{2015}").contains(scalar) || scalar == "\u{2212}"
  }

  private static func isQuote(_ scalar: Unicode.Scalar) -> Bool {
    ("\u{2018}"..."\u{201F}").contains(scalar) || scalar == "\u{AB}" || scalar == "\u{BB}"
  }

  private static func isBlank(_ scalar: Unicode.Scalar) -> Bool {
    scalar.properties.isWhitespace || scalar == "\u{200B}" || scalar == "\u{FEFF}"
  }

  /// Returns the first typographic character that was probably meant as shell syntax: a leading dash, any space, or an
  /// opening quote. The apostrophe of `it’s` doesn't count.
  static func lookalike(in bytes: some Collection<UInt8>) -> Unicode.Scalar? {
    let isASCII = bytes.reduce(0, |) < 0x80
    if isASCII { return nil }
    var previous: Unicode.Scalar?
    for scalar in String(decoding: bytes, as: UTF8.self).unicodeScalars {
      defer { previous = scalar }
      if scalar.isASCII { continue }
      let canOpenQuote = previous.map("=:,([{".unicodeScalars.contains) ?? true
      if isBlank(scalar) || (isQuote(scalar) && canOpenQuote) { return scalar }
    }
    return plainFlag(bytes) == nil ? nil : String(decoding: bytes, as: UTF8.self).unicodeScalars.first { isDash($0) }
  }

  /// Returns the flag that was probably meant, such as `--prefix` for `–prefix`; nil if no such dash begins the word.
  static func plainFlag(_ bytes: some Collection<UInt8>) -> String? {
    guard let first = bytes.first, first >= 0x80 || first == UInt8(ascii: "-") else { return nil }
    let text = String(decoding: bytes, as: UTF8.self).unicodeScalars
    let dashes = text.prefix { $0 == "-" || isDash($0) }
    guard dashes.contains(where: isDash) else { return nil }
    let rest = text.dropFirst(dashes.count)
    // One-letter flags and negative numbers take a single dash.
    let isLong = rest.prefix { $0 != "=" }.count > 1 && rest.first?.properties.isAlphabetic == true
    return (isLong ? "--" : "-") + String(rest)
  }
}
