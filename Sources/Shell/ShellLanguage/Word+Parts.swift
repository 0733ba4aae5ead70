extension Word {
  /// Joins words with spaces. Nil if a word is a here-document, or has lost quotes that were probably meant to stay.
  package init?(joining words: ArraySlice<Word>) {
    guard words.allSatisfy({ $0.sourceIfLossy == nil && $0.origin != .hereDocument }) else { return nil }
    if words.count == 1 {
      self = words[words.startIndex]
      return
    }
    guard words.allSatisfy(\.expansions.isEmpty) else { return nil }
    self.init([], origin: .quoted)
    for index in words.indices {
      if index > words.startIndex { bytes.append(UInt8(ascii: " ")) }
      let offset = bytes.count
      variableParts += words[index].variableParts.map { $0.lowerBound + offset..<$0.upperBound + offset }
      bytes += words[index].bytes
    }
  }

  /// The two sides of `NAME=VALUE`.
  package var assignment: (name: String, value: Word)? {
    guard let equals = bytes.firstIndex(of: UInt8(ascii: "=")), Word.isVariableName(bytes[..<equals]) else {
      return nil
    }
    return (String(decoding: bytes[..<equals], as: UTF8.self), part(equals + 1..<bytes.count))
  }

  /// True for `NAME=VALUE` as a shell reads it: the name and the `=` were typed, and have no quotes.
  package var isAssignment: Bool {
    guard origin == .bare || origin == .quoted, !isFromCommandLine else { return false }
    let source = quotedSource ?? bytes
    let name = source.prefix(while: Word.isNameCharacter)
    if source.dropFirst(name.count).elementsEqual("==".utf8) { return false }  // It is rather a password in Base64.
    return source.dropFirst(name.count).first == UInt8(ascii: "=") && Word.isVariableName(name)
      && bytes.starts(with: source[...name.count]) && valueParts.isEmpty
  }

  /// A range of the word's bytes, with the variables that it contains.
  package func part(_ range: Range<Int>) -> Word {
    var word = self
    word.bytes = Array(bytes[range])
    word.variableParts = variableParts.filter(range.overlaps).map { part in
      let kept = part.clamped(to: range)
      return kept.lowerBound - range.lowerBound..<kept.upperBound - range.lowerBound
    }
    word.expansions = expansions.filter { $0.range.clamped(to: range) == $0.range }.map { expansion in
      var moved = expansion
      moved.range = expansion.range.lowerBound - range.lowerBound..<expansion.range.upperBound - range.lowerBound
      return moved
    }
    return word
  }

  /// The word as a user would type it. Quoted parts stay quoted, so that they don't become operators or patterns.
  package var sourceText: String {
    if template == .json || template == .jsonWithBareVariables { return text }
    guard variableParts.isEmpty, expansions.isEmpty, !isAssignment else { return Quoting.quoted(self) }
    if origin == .bare || activeSymbols.isEmpty { return Quoting.quoted(bytes, always: origin != .bare) }
    // Quote the text between the unquoted symbols, such as wildcards: `'my app/'*`.
    var text = ""
    var start = 0
    for end in activeSymbols + [bytes.count] {
      if start < end { text += Quoting.quoted(bytes[start..<end], always: true) }
      text += String(decoding: bytes[end...].prefix(1), as: UTF8.self)
      start = end + 1
    }
    return text
  }
}

extension ArraySlice<Word> {
  /// The words as they were typed. A quoted word that etch has generated has no source, so `''` stands in for it.
  package var typedText: [UInt8] {
    let sources = map { word -> [UInt8] in
      if word.origin == .hereDocument { return [UInt8]("<<EOF".utf8) }
      return word.quotedSource ?? (word.origin == .bare ? word.bytes : [UInt8]("''".utf8))
    }
    return [UInt8](sources.joined(separator: " ".utf8))
  }
}
