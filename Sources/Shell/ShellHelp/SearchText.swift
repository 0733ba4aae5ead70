/// A text reduced to the stems of its words, so that `Renewing certificates` matches `renew certificate`.
struct SearchText: Sendable {
  /// In the order of the text, without stop words.
  let stems: [String]
  private let counts: [String: Int]

  private static let stopWords: Set<String> = [
    "a", "an", "and", "are", "as", "at", "be", "by", "can", "do", "does", "etcd", "etch", "for", "from", "how", "i",
    "if", "in", "is", "it", "its", "md", "my", "of", "on", "or", "s", "that", "the", "this", "to", "use", "using",
    "what", "when", "which", "why", "with", "working", "you", "your",
  ]
  /// Longer suffixes come before the shorter ones that they end with.
  private static let suffixes = [
    "ations", "ation", "ating", "ates", "ated", "ate", "ions", "ion", "ings", "ing", "ity", "ies", "ied", "es", "ed",
    "s", "e", "y",
  ]
  private static let minimumStemLength = 3

  init(_ text: some StringProtocol) {
    let words = Array(text.lowercased().utf8).split { !$0.isLowercaseLetterOrDigit }
    stems = words.map { String(decoding: $0, as: UTF8.self) }.filter { !Self.stopWords.contains($0) }.map(Self.stem)
    counts = stems.reduce(into: [:]) { $0[$1, default: 0] += 1 }
  }

  func count(of stem: String) -> Int { counts[stem] ?? 0 }

  func contains(_ stem: String) -> Bool { counts[stem] != nil }

  /// The share of this text's words that also occur in the other text, from 0 to 1.
  func share(foundIn other: SearchText) -> Double {
    Double(stems.count(where: other.contains)) / Double(max(1, stems.count))
  }

  /// `expires`, `expiry` and `expiration` all become `expir`.
  private static func stem(_ word: String) -> String {
    let length = word.utf8.count
    let suffix = suffixes.first { word.hasSuffix($0) && length - $0.utf8.count >= minimumStemLength }
    var stem = word.dropLast(suffix?.count ?? 0)
    // Drop a doubled final letter, so that `logging` becomes `log`, and `address` matches `addresses`.
    if stem.count > minimumStemLength, stem.last == stem.dropLast().last { stem.removeLast() }
    return String(stem)
  }
}

extension UInt8 {
  fileprivate var isLowercaseLetterOrDigit: Bool {
    (self >= UInt8(ascii: "a") && self <= UInt8(ascii: "z")) || (self >= UInt8(ascii: "0") && self <= UInt8(ascii: "9"))
  }
}
