import Documents

extension Document {
  /// Reads the one document of a configuration file; null if it has none.
  init(configuration text: String) throws(Flaw) {
    // Split at all six line breaks of YAML 1.1, because libyaml would keep two of them in values. They are Swift's
    // newlines except for the vertical tab and the form feed.
    let lines = text.split(omittingEmptySubsequences: false) { $0.isNewline && $0 != "\u{b}" && $0 != "\u{c}" }
    func read(_ lines: some Sequence<some StringProtocol>) throws(Flaw) -> [Document] {
      try Document.all(inYAML: Array(lines.joined(separator: "\n").utf8))
    }
    let documents: [Document]
    do {
      documents = try read(lines)
    } catch {
      guard let lenient = try? read(Self.normalized(lines)) else { throw error }
      documents = lenient
    }
    if let second = documents.dropFirst().first(where: { $0.meaning != .null }) {
      throw Flaw("only one document is supported", at: second.place)
    }
    self = documents.first ?? .null
  }

  /// Rewrites syntax that libyaml rejects, but that etch accepts for compatibility with its earlier releases.
  private static func normalized(_ lines: [Substring]) -> [String] {
    // The anchor names: `name` in `key: &name` or `- &name`.
    let anchors = lines.compactMap { $0.firstMatch(of: /^[^'"#]*[:-][ \t]+&([^\s,\[\]{}]+)/)?.1 }
    return lines.map { line in
      // Remove byte-order marks, which concatenated files can have at the start of any line.
      let line = line.drop { $0 == "\u{feff}" }
      // Blank out directives, comments and lines of whitespace, in which libyaml rejects tabs.
      let content = line.drop(while: \.isWhitespace)
      if line.hasPrefix("%") || content.isEmpty || content.first == "#" { return "" }
      return String(line)
        .replacing(/^---[ \t]+/, with: "")  // Remove `---` before a key on the same line.
        .replacing(/^( *-)[ \t]*\t/) { match in "\(match.1) " }  // Replace tabs after a list's dash.
        .replacing(/[ \t]#[^'"]*[\u{80}-\u{9f}].*/, with: "")  // Remove a comment with control characters.
        // Rename anchors and aliases to a0, a1 and so on, because libyaml rejects most punctuation in their names.
        .replacing(/([&*])([^\s,\[\]{}]+)/) { match in
          let (whole, sigil, name) = match.output
          return if let number = anchors.firstIndex(of: name) { "\(sigil)a\(number)" } else { String(whole) }
        }
        // Decode surrogate pairs that are escaped as in JSON.
        .replacing(/\\u([dD][89abAB][0-9a-fA-F]{2})\\u([dD][c-fC-F][0-9a-fA-F]{2})/) { match in
          String(decoding: [match.1, match.2].compactMap { UInt16($0, radix: 16) }, as: UTF16.self)
        }
    }
  }
}
