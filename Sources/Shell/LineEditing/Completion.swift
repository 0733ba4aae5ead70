/// The result of a completion: candidates for a part of the line.
///
/// If there is one candidate, Tab inserts it. Otherwise Tab opens a menu, and inserts the candidates' common prefix if
/// it contains all the typed characters in order, ignoring case. While the menu is open, the editor asks for a new
/// completion in the background whenever the word changes.
public struct Completion: Sendable {
  /// The part of the line to replace, as UTF-8 offsets. Usually the word under the cursor.
  public var replacing: Range<Int>
  public var candidates: [Candidate]
  /// True if the search is still running. The editor keeps asking until it has ended.
  public var isPartial: Bool
  /// Whether typed keys should wait for a running search. False if the search is not expected to end soon.
  public var isWorthWaitingFor = true
  /// The error that ended the search. It is treated like ``note``, and shown instead of it.
  public var failure: String?
  /// A footer that says why candidates may be missing, such as "search stopped after 5000 keys". Tab then inserts
  /// only ``shared`` until the user selects a candidate, because the missing ones might begin differently.
  public var note: String?
  /// The text that Tab inserts if there are several candidates. If nil, their common prefix is used.
  public var shared: String?
  /// The quote that is left open after a directory's name is inserted. If Enter is the next key, the editor closes it.
  public var openQuote: String?

  public init(
    replacing: Range<Int>, candidates: [Candidate], isPartial: Bool = false, failure: String? = nil, note: String? = nil
  ) {
    self.replacing = replacing
    self.candidates = candidates
    self.isPartial = isPartial
    self.failure = failure
    self.note = note
  }

  public struct Candidate: Sendable {
    public typealias Preview = @Sendable () async -> String?

    /// The text that replaces the typed word, quoted if necessary. It need not begin with that word.
    public var insertion: String
    /// The label in the menu, such as the last segment of a path; by default the insertion.
    public var display: String
    /// A short description, shown next to the label.
    public var description: String?
    /// True for a finished word, which gets a space after it at the end of the line. False for a directory.
    public var isWhole: Bool
    /// Fetches one line to show below the menu, such as the start of a value. It runs in the background while this
    /// candidate is selected, and is cancelled when the selection moves. The editor escapes control characters.
    public var preview: Preview?

    public init(
      insertion: String, display: String? = nil, description: String? = nil, isWhole: Bool = true,
      preview: Preview? = nil
    ) {
      self.insertion = insertion
      self.display = display ?? insertion
      self.description = description
      self.isWhole = isWhole
      self.preview = preview
    }
  }
}

extension Completion {
  /// Why candidates may be missing; nil if the list is complete.
  var footer: String? { isPartial ? "searching…" : failure ?? note }

  /// The completer's `shared` text if it gave one, or else the common prefix of all insertions.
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
