/// The result of a completion: candidates for a part of the line.
public struct Completion: Sendable, Equatable {
  /// The part of the line to replace, as UTF-8 offsets. Usually the word before the cursor.
  public var replacing: Range<Int>
  public var candidates: [Candidate]
  /// True if the search is still running. The editor keeps asking until it has ended.
  public var isPartial: Bool
  /// Why the search ended before it had found all candidates.
  public var failure: String?
  /// The text to insert when there are several candidates. Nil for the common start of their insertions.
  public var shared: String?

  public init(replacing: Range<Int>, candidates: [Candidate], isPartial: Bool = false, failure: String? = nil) {
    self.replacing = replacing
    self.candidates = candidates
    self.isPartial = isPartial
    self.failure = failure
  }

  public struct Candidate: Sendable, Equatable {
    /// The display of a last candidate that stands for all those not listed.
    public static let ellipsis = "…"

    /// The text to insert, quoted if necessary.
    public var insertion: String
    /// The text in the list of candidates; by default the insertion.
    public var display: String
    /// A short description for the list.
    public var description: String?
    /// Whether to add a space if it is the only candidate. A directory has none, because its path usually continues.
    public var isWhole: Bool

    public init(insertion: String, display: String? = nil, description: String? = nil, isWhole: Bool = true) {
      self.insertion = insertion
      self.display = display ?? insertion
      self.description = description
      self.isWhole = isWhole
    }
  }
}

extension Completion {
  /// The common prefix of all insertions, by whole characters.
  var commonPrefix: String {
    if let shared { return shared }
    guard let first = candidates.first else { return "" }
    var prefix = Substring(first.insertion)
    for candidate in candidates.dropFirst() {
      let same = zip(prefix, candidate.insertion).prefix { $0 == $1 }.count
      prefix = prefix.prefix(same)
    }
    return String(prefix)
  }
}
