import Essentials
import Platform
import ShellLanguage
import StoredValues

/// The pattern of `grep`, with the fastest matcher that supports it. Only one thread at a time may use it.
final class LinePattern {
  private enum Matcher {
    /// For a pattern without special characters. It also works with bytes that aren't text.
    case bytes([UInt8])
    case automaton(RegexAutomaton)
    /// Supports the whole syntax, but is slow, and takes exponential time for some patterns.
    case backtracking(Regex<AnyRegexOutput>)
  }

  private static let specialCharacters = Set("\\^$.|?*+()[]{}".utf8)
  /// `Regex` has this limit for groups, but overflows the stack on brackets.
  private static let bracketDepthMax = 64
  private let matcher: Matcher
  /// Every matching line contains one of these texts.
  let requiredTexts: [[UInt8]]

  init(_ word: Word, ignoresCase: Bool) throws(ShellError) {
    guard ignoresCase || word.bytes.contains(where: Self.specialCharacters.contains) else {
      matcher = .bytes(word.bytes)
      requiredTexts = [word.bytes]
      return
    }
    let tokens = RegexTokens(word.text)
    guard tokens.bracketDepth <= Self.bracketDepthMax else {
      throw Self.invalid(word, cause: "brackets are nested more than \(Self.bracketDepthMax) deep")
    }
    do {
      let expression = try Regex(forLines: tokens.swiftPattern, ignoresCase: ignoresCase)
      if let tree = try? RegexTree(tokens, ignoresCase: ignoresCase), let automaton = try? RegexAutomaton(tree) {
        matcher = .automaton(automaton)
        requiredTexts = tree.requiredTexts
      } else {
        matcher = .backtracking(expression)
        requiredTexts = [[]]
      }
    } catch {
      throw Self.invalid(word, cause: "\(error)")
    }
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
      var start = 0
      while start < bytes.count {
        let head = bytes.baseAddress! + start
        let count = memchr(head, 0x0a, bytes.count - start).map { UnsafeRawPointer($0) - head } ?? bytes.count - start
        let line = UnsafeRawBufferPointer(start: head, count: count)
        if matches(line) { found.append(count == bytes.count ? text : Data(line)) }
        start += count + 1
      }
      return found
    }
  }

  private func matches(_ line: UnsafeRawBufferPointer) -> Bool {
    switch matcher {
    case .bytes(let text): line.contains(text: text)
    case .automaton(let automaton): automaton.matches(line)
    case .backtracking(let expression): String(decoding: line, as: UTF8.self).contains(expression)
    }
  }
}
