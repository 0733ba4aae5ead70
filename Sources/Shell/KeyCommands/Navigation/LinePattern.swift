import EtcdAPI
import Essentials
import Platform
import ShellLanguage
import StoredValues

/// The pattern of `grep`, with the fastest matcher that supports it.
final class LinePattern {
  private enum Matcher {
    /// For a pattern without special characters. It also works with bytes that aren't text.
    case bytes([UInt8])
    case automaton(RegexAutomaton)
    /// Supports the whole syntax, but is slow, and takes exponential time for some patterns.
    case backtracking(Regex<AnyRegexOutput>)
  }

  private static let specialCharacters = Set("\\^$.|?*+()[]{}".utf8)
  private let matcher: Matcher

  init(_ word: Word, ignoresCase: Bool) throws(ShellError) {
    guard ignoresCase || word.bytes.contains(where: Self.specialCharacters.contains) else {
      matcher = .bytes(word.bytes)
      return
    }
    do {
      // By Unicode's default rules, `redis.prod.svc` would be a single word.
      let expression = try Regex(word.text).ignoresCase(ignoresCase).wordBoundaryKind(.simple)
      matcher = RegexAutomaton(word.text, ignoresCase: ignoresCase).map(Matcher.automaton) ?? .backtracking(expression)
    } catch {
      throw ShellError(
        "\(word.shown) is not a regular expression", cause: "\(error)",
        remedy: "escape special characters with \\ to match them literally", at: word)
    }
  }

  /// The matching lines of each value. After a cancellation, the pattern must not be used again.
  func lines(in page: [KeyValue], decodes: Bool, prefersStored: Bool) async throws -> [[Data]] {
    guard case .backtracking = matcher else {
      return try page.map { kv in
        try Task.checkCancellation()
        return lines(in: kv.value, decodes: decodes, prefersStored: prefersStored)
      }
    }
    // `Regex` can't be interrupted. On a thread of its own, it can at least be left to finish one value alone.
    let (results, continuation) = AsyncStream<[Data]>.makeStream()
    nonisolated(unsafe) let pattern = self
    startThread { @Sendable in
      for kv in page {
        let lines = pattern.lines(in: kv.value, decodes: decodes, prefersStored: prefersStored)
        if case .terminated = continuation.yield(lines) { return }
      }
      continuation.finish()
    }
    let found = await results.reduce(into: []) { $0.append($1) }
    try Task.checkCancellation()
    return found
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
    switch matcher {
    case .bytes(let text): line.contains(text: text)
    case .automaton(let automaton): automaton.matches(line)
    case .backtracking(let expression): String(decoding: line, as: UTF8.self).contains(expression)
    }
  }
}
