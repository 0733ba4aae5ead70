import Documents

extension Document {
  /// Reads the one document of a configuration file; null if it has none.
  init(configuration text: String) throws(Flaw) {
    // YAML 1.1 has six line breaks, but libyaml keeps two of them in values.
    let lines = text.split(omittingEmptySubsequences: false) { $0.isNewline && $0 != "\u{b}" && $0 != "\u{c}" }
    func read(_ lines: some Sequence<some StringProtocol>) throws(Flaw) -> [Document] {
      try Document.all(inYAML: Array(lines.joined(separator: "\n").utf8))
    }
    let documents: [Document]
    do {
      documents = try read(lines)
    } catch {
      guard let lenient = try? read(Self.strict(lines)) else { throw error }
      documents = lenient
    }
    if let second = documents.dropFirst().first(where: { $0.meaning != .null }) {
      throw Flaw("only one document is supported", at: second.place)
    }
    self = documents.first ?? .null
  }

  /// Rewrites what libyaml refuses, and earlier releases of etch took.
  private static func strict(_ lines: [Substring]) -> [String] {
    let anchors = lines.compactMap { $0.firstMatch(of: /^[^'"#]*[:-][ \t]+&([^\s,\[\]{}]+)/)?.1 }
    return lines.map { line in
      // Files that were joined have several byte-order marks.
      let line = line.drop { $0 == "\u{feff}" }
      // Directives, and tabs before a comment or on an empty line.
      if line.hasPrefix("%") || line.drop(while: \.isWhitespace).first ?? "#" == "#" { return "" }
      return String(line)
        // A key on the line of the document's mark, tabs after the dash of a list, and control characters in a comment.
        .replacing(/^---[ \t]+/, with: "")
        .replacing(/^( *-)[ \t]*\t/) { "\($0.1) " }
        .replacing(/[ \t]#[^'"]*[\u{80}-\u{9f}].*/, with: "")
        // Names of anchors with other characters than letters and digits.
        .replacing(/([&*])([^\s,\[\]{}]+)/) { match in
          anchors.firstIndex(of: match.2).map { "\(match.1)a\($0)" } ?? String(match.0)
        }
        // JSON's surrogate pairs.
        .replacing(/\\u([dD][89abAB][0-9a-fA-F]{2})\\u([dD][c-fC-F][0-9a-fA-F]{2})/) { match in
          String(decoding: [match.1, match.2].compactMap { UInt16($0, radix: 16) }, as: UTF16.self)
        }
    }
  }
}
