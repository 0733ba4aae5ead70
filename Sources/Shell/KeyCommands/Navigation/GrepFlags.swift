import ShellCore
import ShellFlags
import ShellLanguage

/// The flags of `grep`, in which a key stands for a file.
package enum GrepFlags {
  static let pattern = Flag.bytes(
    "regexp", short: "e", "use this pattern instead of the first argument; may be repeated"
  )
  .withPlaceholder("PATTERN").asFirstArgument
  static let extended = Flag.bool(
    "extended-regexp", short: "E", "treat the pattern as a regular expression (the default)")
  static let fixed = Flag.bool("fixed-strings", short: "F", "treat the pattern as plain text")
  static let wholeWords = Flag.bool("word-regexp", "match only whole words")
  static let inverted = Flag.bool("invert-match", short: "v", "select the lines that do not match")
  static let keysOnly = Flag.bool("keys-only", short: "l", "print only the keys whose values match")
  static let matchingKeys = Flag.bool("files-with-matches", "the same as -l")
  static let otherKeys = Flag.bool("files-without-match", short: "L", "print only the keys whose values do not match")
  static let count = Flag.bool("count", short: "c", "print the number of selected lines for each key")
  package static let quiet = Flag.bool(
    "quiet", short: "q", "print nothing, and exit with status 4 if no line is selected")
  static let onlyMatching = Flag.bool("only-matching", short: "o", "print only the matching parts, one on each line")
  static let lineNumber = Flag.bool("line-number", short: "n", "print the number of each line")
  static let withoutKey = Flag.bool("no-filename", "do not print the key before each line")
  static let after = Flag.integer("after-context", short: "A", "also print this many lines after each selected line")
  static let before = Flag.integer("before-context", short: "B", "also print this many lines before each selected line")
  /// GNU's name, --context, selects a cluster in etch.
  static let around = Flag.integer("context-lines", short: "C", "the same as both -A and -B")

  static let context = Flag.list(after, before, around)
  /// These would make no sense on a mix of an object's YAML and its stored lines.
  fileprivate static let forOneText = [inverted, otherKeys, count, quiet, onlyMatching, lineNumber, withoutKey]

  // With a -r of its own, grep sees whether the user has typed the directory's slash.
  static let all =
    Flag.list(Command.ignoresCase, pattern, extended, fixed, wholeWords, keysOnly, matchingKeys)
    + forOneText.map(\.flag) + context
    + Flag.list(Scope.prefix, Scope.directory)
}

extension Invocation {
  /// With -F, each line is a pattern, as in `grep -F "$(cat names)"`.
  var grepPatterns: [Word] {
    var texts = isGiven(GrepFlags.pattern) ? flags.all(GrepFlags.pattern) : [words[0].bytes]
    if self[GrepFlags.fixed] {
      texts = texts.flatMap { $0.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false) }.map(
        Array.init)
    }
    return texts.map { $0 == words[0].bytes ? words[0] : Word($0, line: words[0].line, column: words[0].column) }
  }
}

extension ValueSearch {
  init(for invocation: Invocation, printing form: GrepPrinter.Form) throws {
    if invocation[GrepFlags.extended], invocation[GrepFlags.fixed] {
      throw ShellError.badArguments("-E and -F cannot be combined", at: invocation.word(of: GrepFlags.fixed))
    }
    try self.init {
      try LinePattern(
        invocation.grepPatterns, ignoresCase: invocation[Command.ignoresCase], isFixed: invocation[GrepFlags.fixed],
        isWholeWord: invocation[GrepFlags.wholeWords], findsParts: invocation[GrepFlags.onlyMatching])
    }
    decodes = !invocation.isHex && (invocation.format == .yaml || invocation.session.settings.decodesValues)
    if form == .keys {
      objectLines = .any
    } else if invocation.format != .yaml, !invocation.audience.hasPerson {
      objectLines = .storedIfText
    }
    // The status of a script's `grep -q` must not depend on a terminal.
    if invocation.audience == .person, invocation.format == .simple, form != .nothing {
      jsonOrder = .shownFirst
    } else if invocation.session.isAttended {
      jsonOrder = .storedFirst
    }

    let hasContext = GrepFlags.context.contains { invocation.isGiven($0) }
    guard hasContext || GrepFlags.forOneText.contains(where: { invocation[$0] }) else { return }
    func lineCount(_ flag: TypedFlag<Int64>) throws -> Int {
      Int(try invocation.count(invocation.isGiven(flag) ? flag : GrepFlags.around))
    }
    let context = (before: try lineCount(GrepFlags.before), after: try lineCount(GrepFlags.after))
    selection = LineSelection(
      isInverted: invocation[GrepFlags.inverted], isOnlyMatching: form == .lines && invocation[GrepFlags.onlyMatching],
      context: form == .lines && hasContext ? context : nil)
  }
}
