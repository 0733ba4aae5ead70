import Platform

extension LineEditor {
  public struct Configuration: Sendable {
    /// The program name in conditional lines of ~/.editrc ("etch:bind …").
    public var programName: String
    /// The history file, in libedit's format and shared with other sessions; nil keeps the history in memory.
    public var historyFile: String?
    public var historyLimit = 10_000
    /// Whether to keep an entry out of the history file and the suggestions. The Up arrow still recalls it.
    public var isSecret: @Sendable (String) -> Bool = { _ in false }
    /// Whether to suggest an entry of the history to a user who types its beginning. It must be fast.
    public var isSuggested: @Sendable (String) -> Bool = { _ in true }
    /// Whether an entry needs another line, because of an open quote or a trailing backslash.
    public var isIncomplete: @Sendable (String) -> Bool = { _ in false }
    /// Returns the candidates at a cursor (a UTF-8 offset). Keys typed meanwhile are kept, and Ctrl-C cancels its task.
    /// A slow search returns a partial result, and is called again until the word changes or the menu closes.
    public var completer: @Sendable (_ line: String, _ cursor: Int) async -> Completion = { _, cursor in
      Completion(replacing: cursor..<cursor, candidates: [])
    }
    /// Returns a dimmed hint to show after the line, such as missing arguments, while the cursor is at its end. It must
    /// be fast, because it is called for every key.
    public var hinter: @Sendable (_ line: String) -> String? = { _ in nil }
    /// Returns the styles for parts of a command, in order. It must be fast, too.
    public var highlighter: @Sendable (_ line: String) -> [Highlight] = { _ in [] }
    /// Returns the last word of a history entry, quoted if necessary.
    public var lastWord: @Sendable (_ entry: String) -> String? = { $0.split(separator: " ").last.map(String.init) }
    /// Whether hints and descriptions are grey rather than faint. By default, true if NO_COLOR is unset or empty.
    public var usesColor = getenv("NO_COLOR").map { $0.pointee == 0 } ?? true

    public init(programName: String) { self.programName = programName }

    var dim: Cell.Style { usesColor ? "90" : "2" }
  }
}
