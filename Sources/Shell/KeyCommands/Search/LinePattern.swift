import Essentials
import GoText
import Platform
import RegularExpressions
import ShellLanguage
import StoredValues

/// The pattern of `grep`, with the fastest matcher that supports it. Only one thread at a time may use it.
final class LinePattern {
  private enum Matcher {
    /// For a pattern without special characters. It also works with bytes that aren't text.
    case bytes([[UInt8]])
    case automaton(RegexAutomaton)
    /// Supports the whole syntax, but is slow, and takes exponential time for some patterns.
    case backtracking([Regex<AnyRegexOutput>])
  }

  private static let specialCharacters = Set("\\^$.|?*+()[]{}".utf8)
  /// Deeper brackets are rejected, because they could overflow the stack in `Regex`, which limits only nested groups.
  private static let bracketDepthMax = 64
  private let matcher: Matcher
  /// Every matching line contains one of these texts.
  let requiredTexts: [[UInt8]]

  /// Compiles each word as a pattern. A line matches if any of the patterns does.
  ///
  /// - Parameter findsParts: true for `grep -o`, where it matters where a match ends.
  init(
    _ words: [Word], ignoresCase: Bool = false, isFixed: Bool = false, isWholeWord: Bool = false,
    findsParts: Bool = false
  ) throws(ShellError) {
    let isLiteral = isFixed || !words.contains { $0.bytes.contains(where: Self.specialCharacters.contains) }
    if isLiteral, !ignoresCase, !isWholeWord {
      requiredTexts = words.map(\.bytes)
      matcher = .bytes(requiredTexts)
      return
    }
    var expressions: [Regex<AnyRegexOutput>] = []
    var branches: [RegexTree] = []
    for word in words {
      let tokens = RegexTokens(isFixed ? Self.escaped(word.bytes) : word.text)
      guard tokens.bracketDepth <= Self.bracketDepthMax else {
        throw Self.invalid(word, cause: "brackets are nested more than \(Self.bracketDepthMax) deep")
      }
      // For whole words, emulate `(?<!\w)` with word boundaries, because `Regex` has no lookbehind.
      let text = isWholeWord ? #"(?:\b(?=\w)|\B(?!\w))(?:\#(tokens.swiftPattern))(?!\w)"# : tokens.swiftPattern
      do {
        expressions.append(try Regex(forLines: text, ignoresCase: ignoresCase))
      } catch {
        throw Self.invalid(word, cause: "\(error)")
      }
      // The automaton finds only longest matches. So for -o with `.*?`, omit the branch, which forces backtracking.
      if findsParts, tokens.hasLazyQuantifier { continue }
      if let branch = try? RegexTree(tokens, ignoresCase: ignoresCase) { branches.append(branch) }
    }
    var tree = RegexTree.alternatives(branches)
    if isWholeWord { tree = .sequence([.anchor(.notAfterWord), tree, .anchor(.notBeforeWord)]) }
    if branches.count == words.count, let automaton = try? RegexAutomaton(tree) {
      matcher = .automaton(automaton)
      // Prefer texts that `StoredTraces` can find in a Kubernetes object's protobuf: in `image:.*nginx`, only `nginx`.
      requiredTexts = tree.requiredTexts { StoredTraces(ofAny: $0) != nil }
    } else {
      matcher = .backtracking(expressions)
      requiredTexts = [[]]  // Every line contains the empty text.
    }
  }

  private static func escaped(_ text: [UInt8]) -> String {
    String(decoding: text.flatMap { specialCharacters.contains($0) ? [UInt8(ascii: "\\"), $0] : [$0] }, as: UTF8.self)
  }

  private static func invalid(_ word: Word, cause: String) -> ShellError {
    ShellError(
      "\(word.shown) is not a regular expression", cause: cause,
      remedy: "escape special characters with \\ to match them literally", at: word)
  }

  var backtracks: Bool { if case .backtracking = matcher { true } else { false } }

  /// The lines of a text that match.
  func lines(in text: Data) -> [Data] {
    text.withUnsafeBytes { bytes in
      if requiredTexts.count == 1, !bytes.contains(text: requiredTexts[0]) { return [] }
      var found = [Data]()
      let matches = test
      bytes.forEachLine { line in
        if matches(line) { found.append(line.count == bytes.count ? text : Data(line)) }
      }
      return found
    }
  }

  /// A predicate for matching lines. It is a closure so that the matcher is chosen once, and not for each line.
  var test: (UnsafeRawBufferPointer) -> Bool {
    switch matcher {
    case .bytes(let texts): return { line in texts.contains { line.contains(text: $0) } }
    case .automaton(let automaton): return automaton.matches
    case .backtracking(let expressions):
      return { line in expressions.contains { String(decoding: line, as: UTF8.self).contains($0) } }
    }
  }

  /// The parts of a line that `grep -o` prints: the leftmost longest match, then the same in the rest of the line.
  func matchingParts(of line: UnsafeRawBufferPointer) -> [Data] {
    let ranges = matchRanges(in: line).sorted {
      $0.lowerBound == $1.lowerBound ? $0.count > $1.count : $0.lowerBound < $1.lowerBound
    }
    var parts: [Data] = []
    var end = 0
    for range in ranges where !range.isEmpty && range.lowerBound >= end {
      parts.append(Data(line[range]))
      end = range.upperBound
    }
    return parts
  }

  /// The byte ranges of all matches, which may overlap.
  private func matchRanges(in line: UnsafeRawBufferPointer) -> [Range<Int>] {
    switch matcher {
    case .bytes(let texts):
      return texts.flatMap { text in line.indices.filter { line[$0...].starts(with: text) }.map { $0..<$0 + text.count }
      }
    case .automaton(let automaton):
      let (text, offsets) = line.decoded
      return automaton.longestMatches(in: text).map { offsets[$0.lowerBound]..<offsets[$0.upperBound] }
    case .backtracking(let expressions):
      let (text, offsets) = line.decoded
      let offsetAt = Dictionary(uniqueKeysWithValues: zip(text.indices + [text.endIndex], offsets))
      // Counting from the start is slow, and needed only for a match that ends inside a character.
      func offset(_ index: String.Index) -> Int {
        offsetAt[index] ?? offsets[text.distance(from: text.startIndex, to: index)]
      }
      return expressions.flatMap { text.ranges(of: $0) }.map { offset($0.lowerBound)..<offset($0.upperBound) }
    }
  }
}

extension UnsafeRawBufferPointer {
  /// Visits each line without its newline. A final newline doesn't begin another line.
  func forEachLine(_ visit: (UnsafeRawBufferPointer) -> Void) {
    var start = 0
    while start < count {
      let head = baseAddress! + start
      let length = memchr(head, 0x0a, count - start).map { UnsafeRawPointer($0) - head } ?? count - start
      visit(UnsafeRawBufferPointer(start: head, count: length))
      start += length + 1
    }
  }

  /// The bytes as text, with U+FFFD for each invalid byte, and the byte offset of each character and of the end.
  fileprivate var decoded: (text: String, offsets: [Int]) {
    var text = ""
    var scalarOffsets = [0]
    for piece in UTF8Pieces(self) {
      let scalar: Unicode.Scalar? = if case .scalar(let valid) = piece { valid } else { nil }
      text.unicodeScalars.append(scalar ?? "\u{fffd}")
      scalarOffsets.append(scalarOffsets.last! + (scalar?.utf8.count ?? 1))
    }
    var offsets = [0]
    var scalarCount = 0
    for character in text {
      scalarCount += character.unicodeScalars.count
      offsets.append(scalarOffsets[scalarCount])
    }
    return (text, offsets)
  }
}
