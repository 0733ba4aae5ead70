import GoText

extension Word {
  /// Throws if the word probably doesn't mean what its author wanted: it would lose quotes or backslashes, or a word
  /// processor has changed it. Otherwise a wrong value would be stored without notice.
  public func checkTyping() throws(ShellError) {
    if let verbatim {
      throw .badArguments(
        "\(Quoting.shown(verbatim)) would become \(shown)",
        remedy: "to keep it as typed, quote it: \(Quoting.shown(Array(Quoting.quoted(verbatim, always: true).utf8)))",
        at: self)
    }
    guard origin == .bare, let lookalike = Typography.lookalike(in: bytes) else { return }
    if let plainFlag {
      throw .badArguments(
        "\(shown) begins with \(lookalike), which is not a plain dash",
        remedy: "did you mean \(plainFlag)? Quote the word to keep it as typed", at: self)
    }
    guard lookalike.isPrintable else {
      let code = String(lookalike.value, radix: 16, uppercase: true)
      throw .badArguments(
        "there is a special blank (U+\(String(repeating: "0", count: max(0, 4 - code.count)) + code)) in \(shown)",
        remedy: "type a plain one; quote the word to keep it as typed", at: self)
    }
    throw .badArguments(
      "\(lookalike) in \(shown) is not a plain quote", remedy: "type ' or \"; quote the word to keep it as typed",
      at: self)
  }

  /// The flag that was probably meant, such as `--prefix` for `–prefix` with a typographic dash; nil for other words.
  public var plainFlag: String? {
    origin == .bare ? Typography.plainFlag(bytes).map { Quoting.shown(Array($0.utf8)) } : nil
  }
}
