import Essentials
import Platform
import ShellLanguage
import StoredValues

/// Searches for plain bytes if the pattern has no special characters, which is fast and works with any value; otherwise
/// for a regular expression in the line's text.
///
/// `Regex` takes microseconds for a line. So it gets only lines that have a text which every match contains:
///
///     postgres.*5432     postgres
///     ^error|colou?r     error, or colo
///     error|warn(ing)?   any line, since it would take a parser to tell the alternatives apart
struct LinePattern {
  private let expression: Regex<AnyRegexOutput>?
  private let ignoresCase: Bool
  /// A line can match only if it has one of these.
  private let texts: [[UInt8]]

  init(_ word: Word, ignoresCase: Bool) throws(ShellError) {
    self.ignoresCase = ignoresCase
    guard ignoresCase || word.bytes.contains(where: Self.special.contains) else {
      expression = nil
      texts = [word.bytes]
      return
    }
    do {
      expression = try Regex(word.text).ignoresCase(ignoresCase)
    } catch {
      throw ShellError(
        "\(word.shown) is not a regular expression", cause: "\(error)",
        remedy: "escape special characters with \\ to match them literally",
        at: word)
    }
    let alternatives = word.bytes.split(separator: UInt8(ascii: "|"), omittingEmptySubsequences: false)
    let areClear = alternatives.count == 1 || !word.bytes.contains(where: "([\\".utf8.contains)
    texts = areClear ? alternatives.map { Self.requiredText(of: $0).map { ignoresCase ? $0.lowercased : $0 } } : [[]]
  }

  private static let special = Set("\\^$.|?*+()[]{}".utf8)

  /// The longest run of plain ASCII before the first group, set, escape or count.
  private static func requiredText(of pattern: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    var rest = pattern
    var longest = ArraySlice<UInt8>()
    while true {
      let run = rest.prefix { $0 < 0x80 && !special.contains($0) }
      rest = rest[run.endIndex...]
      let next = rest.popFirst()
      // Anything else may make the last character optional, or change it.
      let required = next.map(".^$[".utf8.contains) ?? true ? run : run.dropLast()
      if required.count > longest.count { longest = required }
      guard let next, ".^$+?*".utf8.contains(next) else { return longest }
    }
  }

  /// The lines of a value that match.
  ///
  /// - Parameter prefersStored: true for a script, which gets an object's stored lines if any of them match.
  func lines(in value: Data, decodes: Bool, prefersStored: Bool = false) -> [Data] {
    let stored = lines(in: value)
    guard decodes, stored.isEmpty || !prefersStored, let object = KubernetesObject(value) else { return stored }
    let found = lines(in: Data(object.yaml()))
    // kubectl leaves out the managed fields, and prints secrets in Base64.
    return found.isEmpty && !stored.isEmpty ? [Data("(matches only as it is stored)".utf8)] : found
  }

  private func lines(in text: Data) -> [Data] {
    text.withUnsafeBytes { bytes in
      var found = [Data]()
      var start = 0
      while start < bytes.count {
        let head = bytes.baseAddress! + start
        let count = memchr(head, 0x0a, bytes.count - start).map { UnsafeRawPointer($0) - head } ?? bytes.count - start
        let line = UnsafeRawBufferPointer(start: head, count: count)
        if count > 0, matches(line) { found.append(count == bytes.count ? text : Data(line)) }
        start += count + 1
      }
      return found
    }
  }

  private func matches(_ line: UnsafeRawBufferPointer) -> Bool {
    guard let expression else { return line.contains(text: texts[0]) }
    // Beyond ASCII, other bytes can be the same character: the Kelvin sign is a K.
    if line.reduce(0, |) < 0x80 {
      func hasText(_ line: UnsafeRawBufferPointer) -> Bool { texts.contains(where: line.contains(text:)) }
      guard ignoresCase ? line.map(\.lowercased).withUnsafeBytes(hasText) : hasText(line) else { return false }
    }
    return (try? expression.firstMatch(in: String(decoding: line, as: UTF8.self))) != nil
  }
}

extension UInt8 {
  fileprivate var lowercased: UInt8 { self &- UInt8(ascii: "A") < 26 ? self | 0x20 : self }
}

extension UnsafeRawBufferPointer {
  fileprivate func contains(text: [UInt8]) -> Bool {
    guard let first = text.first else { return true }
    var start = 0
    while start + text.count <= count,
      let found = memchr(baseAddress! + start, Int32(first), count - text.count - start + 1)
    {
      if memcmp(found, text, text.count) == 0 { return true }
      start = UnsafeRawPointer(found) - baseAddress! + 1
    }
    return false
  }
}
