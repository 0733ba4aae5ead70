import Keyspace
import ShellLanguage
import ShellSyntax

extension Completer {
  /// Possible words, before quoting.
  struct Matches: Sendable {
    var words: [Word] = []
    /// True if there are more words than these.
    var hasMore = false
    /// True if the search is still running.
    var isPartial = false
    /// The error that ended the search.
    var failure: String?
    /// The number of keys that an inexact search had read, if it stopped at its limit.
    var stoppedAfter: Int64?
    /// The text with which all words begin, even those that are missing from the list.
    var prefixOfAllWords: [UInt8]?

    /// How a word is compared with the typed text.
    enum Rule: Sendable {
      case inexact  // By prefix, or else more loosely, as `NameMatcher` does.
      /// For words such as revisions, where a match in the middle would be a coincidence.
      case prefixOnly
      /// The code that found the word has already matched it, for example one path segment at a time.
      case alreadyMatched
    }

    struct Word: Sendable {
      var bytes: [UInt8]
      var description: String?
      /// False for a directory in a path, after which the user continues to type.
      var isWhole: Bool
      var rule: Rule
      /// The key or file that the word names, from which its label is taken.
      var path: [UInt8]?
      /// The menu's label, if that is more than the inserted text.
      var label: String?
      var preview: Candidate.Preview?
      /// Already quoted text that is inserted instead of `bytes`. Set if the word contains a pattern or a revision.
      var source: String?
      /// True if the word already ends with the text after the cursor.
      var includesTextAfterCursor = false

      var insertion: String {
        if let source { return source }
        return path == nil ? Quoting.quoted(bytes) : Quoting.name(bytes, isKey: isWhole)
      }

      init(_ bytes: [UInt8], _ description: String? = nil, isWhole: Bool = true, rule: Rule = .inexact) {
        self.bytes = bytes
        self.description = description
        self.isWhole = isWhole
        self.rule = rule
      }

      init(_ text: String, _ description: String? = nil, isWhole: Bool = true, rule: Rule = .inexact) {
        self.init(Array(text.utf8), description, isWhole: isWhole, rule: rule)
      }

      init(path: [UInt8], isWhole: Bool) {
        self.init(path, isWhole: isWhole, rule: .alreadyMatched)
        self.path = path
      }

      /// Joins the word with the text after the cursor. Returns nil unless the word ends in that text's first segment.
      /// For example, with the cursor at `/a|p/port`, the word `/app/` becomes `/app/port`.
      fileprivate func fitted(to line: TypedLine) -> Word? {
        if includesTextAfterCursor { return self }
        let slash = DirectoryPath.separator
        var segment = line.rest[...]
        if path != nil, let end = line.rest.firstIndex(of: slash) { segment = line.rest[...end] }
        var name = bytes[...]
        if !isWhole, name.last == slash, segment.last != slash { name.removeLast() }  // `/a|p` fits `/app/` too.
        let added = name.dropFirst(name.starts(with: line.typed) ? line.typed.count : 0)  // The part not typed yet.
        // Reject a cursor just before an absolute path, whose first slash would match the end of every directory.
        let isAbsolute = line.typed.isEmpty && segment.first == slash
        guard added.suffix(segment.count) == segment, !isAbsolute else { return nil }
        var word = self
        let remainder = line.rest[segment.endIndex...]
        word.bytes = Array(name + remainder)
        if let source {
          let nameSource = String(source.dropLast(bytes.count - name.count))  // Without a removed slash.
          word.source = remainder.isEmpty ? nameSource : nameSource + Quoting.name(remainder)
        }
        return word
      }
    }

    /// Keeps the words that start with `typed` or are already matched. If there are none, tries a looser match.
    mutating func keepBest(for typed: [UInt8]) {
      let exact = words.filter { $0.rule == .alreadyMatched || $0.bytes.starts(with: typed) }
      if exact.isEmpty {
        words = NameMatcher.best(of: words.filter { $0.rule == .inexact }, for: typed, name: \.bytes)
      } else {
        words = exact
      }
    }

    /// Keeps the words that end in the text after the cursor, or else those that start with the entire typed word.
    mutating func keepFitting(_ line: TypedLine) {
      var seen: Set<[UInt8]> = []
      let fitting = words.compactMap { $0.fitted(to: line) }.filter { seen.insert($0.bytes).inserted }
      words = fitting.isEmpty ? words.filter { $0.bytes.starts(with: line.typed + line.rest) } : fitting
    }

    /// The menu's label for each word. Paths omit the directory that they all share.
    var labels: [String] {
      let shared = Completer.commonPrefix(of: words.compactMap { $0.path?.dropLast() })  // Ignores a final slash.
      let start = shared.lastIndex(of: DirectoryPath.separator).map { $0 + 1 } ?? 0
      return words.map { word in
        guard let path = word.path else { return word.label ?? word.insertion }
        return Quoting.name(path[start...])
      }
    }

    /// The menu's footer, if words may be missing.
    var note: String? {
      if isPartial { return nil }
      if let stoppedAfter { return "search stopped after \(stoppedAfter) keys; type the exact prefix, or use find" }
      return hasMore && !words.isEmpty ? "the list is incomplete; type more to narrow it" : nil
    }
  }
}
