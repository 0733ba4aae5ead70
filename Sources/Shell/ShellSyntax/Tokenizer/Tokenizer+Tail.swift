import ShellLanguage

extension Tokenizer {
  /// The source text of a statement from its first `|`, `>`, `>>` or `<` on.
  struct Tail {
    /// The position of that operator among the words.
    let index: Int
    /// The offset in the input of the text's first byte.
    private let start: Int
    /// The offsets of the command's own here-documents, which the text leaves out.
    private var omitted = 0..<0
    private var text: [UInt8]
    /// The position of each operator among the words, and the place in the text at which it ends.
    private var operators: [(index: Int, end: Int)] = []

    init(index: Int, start: Int, text: [UInt8]) {
      self.index = index
      self.start = start
      self.text = text
    }

    mutating func append(_ bytes: some Collection<UInt8>, asSpaces: Bool) {
      if asSpaces { text += repeatElement(UInt8(ascii: " "), count: bytes.count) } else { text += bytes }
    }

    mutating func omit(_ offsets: Range<Int>) {
      omitted = (omitted.isEmpty ? offsets : omitted).lowerBound..<offsets.upperBound
    }

    mutating func addOperator(at index: Int, endingAt offset: Int) { operators.append((index, place(of: offset))) }

    /// Turns the comment and the line end after a word into spaces, so that the next line continues the text.
    mutating func blankText(after word: Word) {
      for place in text.indices.dropFirst(place(of: word.span.upperBound)) { text[place] = UInt8(ascii: " ") }
    }

    /// Gives each operator the text that follows it.
    ///
    /// - Parameter offset: the end of the last word.
    func attachText(to words: inout [Word], upTo offset: Int) {
      let wordsEnd = min(place(of: offset), text.count)
      for (position, end) in operators {
        let start = min(end, text.count)
        let split = max(start, wordsEnd)
        words[position].followingText = .init(words: text[start..<split], rest: position == index ? text[split...] : [])
      }
    }

    private func place(of offset: Int) -> Int { max(0, offset - start - omitted.clamped(to: 0..<offset).count) }
  }
}
