import Keyspace
import ShellLanguage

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

    /// How a word is compared with the typed text.
    enum Rule: Sendable {
      case inexact
      /// For words such as revisions, where a match in the middle would be a coincidence.
      case prefixOnly
      /// The word's source has compared the relevant part, such as each segment of a path.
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
      var preview: Candidate.Preview?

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
    }

    mutating func keepBest(for typed: [UInt8]) {
      let exact = words.filter { $0.rule == .alreadyMatched || $0.bytes.starts(with: typed) }
      if exact.isEmpty {
        words = NameMatcher.best(of: words.filter { $0.rule == .inexact }, for: typed, name: \.bytes)
      } else {
        words = exact
      }
    }

    /// The menu's label for each word. Paths omit the directory that they all share.
    var labels: [String] {
      let shared = Completer.commonPrefix(of: words.compactMap { $0.path?.dropLast() })
      let start = shared.lastIndex(of: DirectoryPath.separator).map { $0 + 1 } ?? 0
      return words.map { word in
        guard let path = word.path else { return Quoting.quoted(word.bytes) }
        return Quoting.quoted(Array(path[start...]))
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
