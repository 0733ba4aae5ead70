import Documents
import ShellLanguage

/// Finds names and values that YAML would silently truncate, because it reads part of them as syntax.
///
///     color: #ff0000        a comment
///     pw: &Passw0rd         an anchor
///     {?name: 1}            the mark of a key
///
/// It also finds names with invisible characters, such as no-break spaces that were meant as indentation.
struct YAMLMistakes {
  /// The lines that contain `#`, `&` or `?`, by line number. They are stored as scalars, since columns count scalars.
  private var lines: [Int: [Unicode.Scalar]] = [:]
  /// The names that follow a `*` anywhere in the file, and so may refer to an anchor.
  private let aliases: Set<ArraySlice<UInt8>>

  init(in bytes: [UInt8]) {
    // Split at the same line breaks as libyaml, so that the line numbers agree with those in the document.
    let all = String(decoding: bytes, as: UTF8.self).unicodeScalars.split(omittingEmptySubsequences: false) {
      [0x0a, 0x0d, 0x85, 0x2028, 0x2029].contains($0.value)
    }
    for (index, line) in all.enumerated() where line.contains(where: { $0 == "#" || $0 == "&" || $0 == "?" }) {
      lines[index + 1] = Array(line)
    }
    aliases = Set(
      bytes.indices.lazy.filter { bytes[$0] == UInt8(ascii: "*") }.map { star in
        bytes[(star + 1)...].prefix { Self.isInAnchor(Unicode.Scalar($0)) }
      })
  }

  private static func isInAnchor(_ scalar: Unicode.Scalar) -> Bool {
    scalar.isASCII && (scalar.properties.isAlphabetic || ("0"..."9").contains(scalar) || scalar == "-" || scalar == "_")
  }

  private func scalar(before place: Document.Place) -> Unicode.Scalar? {
    lines[place.line]?.prefix(place.column - 1).last
  }

  func check(_ document: Document, _ text: inout KeyFileText) throws(ShellError) {
    for member in document.members ?? [] {
      if member.hasPlainKey { try text.checkEdges(of: member.key, line: member.place?.line) }
      if let place = member.place, scalar(before: place) == "?" {
        throw text.flaw("has a name that begins with ?", remedy: "put the name in quotes", line: place.line)
      }
      try check(member.value, &text)
    }
    for item in document.items ?? [] { try check(item, &text) }
    guard let place = document.place, let line = lines[place.line], let value = document.bytes else { return }
    let typed = line.dropFirst(place.column - 1).drop { $0 == " " }  // From the value to the end of the line.
    if value.isEmpty, typed.first == "#", let next = typed.dropFirst().first, !next.properties.isWhitespace {
      throw text.flaw(
        "has a value that begins with #", cause: "YAML treats it as a comment, so the value would be empty",
        remedy: "put the value in quotes, or a space after the # of a comment", line: place.line)
    }
    guard typed.first == "&" else { return }
    let anchor = typed.dropFirst().prefix(while: Self.isInAnchor)
    let endsWord = typed[anchor.endIndex...].first.map {
      $0.properties.isWhitespace || ",]}".unicodeScalars.contains($0)
    }
    let hasAlias = aliases.contains(ArraySlice(anchor.map { UInt8($0.value) }))
    let isOnlyAnchor = value.isEmpty && document.meaning == .null
    if endsWord == false || (isOnlyAnchor && !hasAlias) {
      throw text.flaw(
        "has a value that begins with &", cause: "YAML treats the start of the value as an anchor",
        remedy: "put the value in quotes, or remove an unused anchor", line: place.line)
    }
    if hasAlias { return }
    try text.notePossibleMistake(
      "has an unused & anchor, which is not stored; if it belongs to the value, use quotes", kind: "&", line: place.line
    )
  }
}
