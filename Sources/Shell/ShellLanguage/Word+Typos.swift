import GoText

extension Word {
  /// Throws if the word probably doesn't mean what its author wanted: it would lose quotes or backslashes, or a word
  /// processor has changed it. Otherwise a wrong value would be stored without notice.
  public func checkTyping() throws(ShellError) {
    if let verbatim = sourceIfLossy {
      let quoted = Quoting.quoted(verbatim, always: true)
      // Text that is no valid JSON has been split at its spaces.
      let remedy =
        verbatim.first == UInt8(ascii: "{") && verbatim.last == UInt8(ascii: ":")
        ? "correct the JSON, which can have $NAME but no $(…), or put all of it in single quotes"
        : "to keep the argument as typed, quote it: `\(Quoting.shown(Array(quoted.utf8)))`"
      throw .badArguments(
        "\(Quoting.shown(verbatim)) would lose its quotes or backslashes and become \(shown)", remedy: remedy, at: self)
    }
    guard origin == .bare, let lookalike = Typography.lookalike(in: bytes) else { return }
    if let plainFlag {
      throw .badArguments(
        "\(shown) begins with a typographic dash (\(lookalike)) instead of a hyphen (-)",
        remedy: "did you mean \(plainFlag)? To keep the argument as typed, quote it", at: self)
    }
    guard lookalike.isPrintable else {
      let code = lookalike.value.hexadecimal(digits: 4, uppercase: true)
      throw .badArguments(
        "found a non-ASCII space (U+\(code)) in \(shown)",
        remedy: "use an ordinary space, or quote the argument to keep it as typed", at: self)
    }
    throw .badArguments(
      "\(shown) contains a typographic quotation mark (\(lookalike))",
      remedy: "use ' or \" instead, or quote the whole argument to keep it as typed",
      at: self)
  }

  /// The flag that was probably meant, such as `--prefix` for `–prefix` with a typographic dash; nil for other words.
  public var plainFlag: String? {
    origin == .bare ? Typography.plainFlag(bytes).map { Quoting.shown(Array($0.utf8)) } : nil
  }
}
