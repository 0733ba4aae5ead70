import Documents

extension Document {
  /// Reads the one document of a configuration file; null if it has none.
  init(configuration text: String) throws(Flaw) {
    // Split at all six line breaks of YAML 1.1, because libyaml would keep two of them in values. They are Swift's
    // newlines except for the vertical tab and the form feed.
    let lines = text.split(omittingEmptySubsequences: false) { $0.isNewline && $0 != "\u{b}" && $0 != "\u{c}" }
    let documents = try Document.all(inYAML: Array(lines.joined(separator: "\n").utf8))
    if let second = documents.dropFirst().first(where: { $0.meaning != .null }) {
      throw Flaw("only one document is supported", at: second.place)
    }
    self = documents.first ?? .null
  }
}
