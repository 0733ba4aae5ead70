import GoText
import KeyCommands
import LineEditing
import ShellLanguage

/// Completes the comparisons of transactions.
extension Completer {
  /// Completes `mod(/app/po` to `mod(/app/port)`.
  func comparisons(_ typed: [UInt8], of targets: [String]) async -> Matches {
    guard let open = typed.firstIndex(of: UInt8(ascii: "(")) else {
      return Matches(words: targets.map { .init($0 + "(", isWhole: false) })
    }
    var matches = await keys(Array(typed[(open + 1)...]))
    for (index, key) in matches.words.enumerated() {
      matches.words[index].bytes = typed[...open] + key.bytes + (key.isWhole ? [UInt8(ascii: ")")] : [])
    }
    return matches
  }

  /// Completes a comparison on a line of its own, in etcdctl's form: `mod("/app/po` to `mod("/app/port")`.
  /// - Parameter head: the line up to the cursor.
  func completeComparison(_ head: [UInt8]) async -> Completion {
    let quote = UInt8(ascii: "\"")
    func choice(of words: [String], from start: Int, isWhole: Bool) -> Completion {
      let typed = head[start...].drop(while: RequestLine.isBlank)
      let matching = NameMatcher.best(of: words, for: typed) { Array($0.utf8) }
      return Completion(
        replacing: typed.indices, candidates: matching.map { Candidate(insertion: $0, isWhole: isWhole) })
    }
    // Parse the key with a quote appended, in case it is still open. Without a key, offer targets such as `mod("`.
    guard let open = head.firstIndex(of: quote), let (key, end) = try? GoString.parse(head + [quote], from: open) else {
      return choice(of: Comparison.targets.map { $0 + "(\"" }, from: 0, isWhole: false)
    }
    // `end` is just past the key's closing quote. If the user has typed that quote, offer `)` and then an operator.
    if end == head.count { return choice(of: [")"], from: end, isWhole: true) }
    if end < head.count {
      return choice(of: head[end] == UInt8(ascii: ")") ? Comparison.signs : [], from: end + 1, isWhole: true)
    }

    // The key is still being typed: only the quote appended above closed it. Directories leave the quote open.
    let matches = await keys(key)
    let candidates = zip(matches.words, matches.labels).map { word, label in
      let quoted = GoValue.quoted(word.bytes)
      return Candidate(
        insertion: word.isWhole ? quoted + ")" : String(quoted.dropLast()), display: label, isWhole: word.isWhole,
        preview: word.preview)
    }
    var completion = Completion(
      replacing: open..<head.count, candidates: candidates, isPartial: matches.isPartial, failure: matches.failure,
      note: matches.note)
    // Take the common prefix before quoting, so that it cannot end inside an escape sequence.
    if let start = Self.commonPrefixText(of: matches.words) {
      completion.shared = String(GoValue.quoted(start).dropLast())
    }
    return completion
  }
}
