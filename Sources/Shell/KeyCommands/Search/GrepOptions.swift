import RegularExpressions
import ShellCore
import ShellFlags
import ShellLanguage

/// The arguments of `grep`.
struct GrepOptions: CommandOptions {
  /// What is printed: matching lines, their counts (-c), matching keys (-l), the other keys (-L), or nothing (-q).
  enum Form { case lines, counts, keys, otherKeys, nothing }

  let form: Form
  let patterns: [Word]
  let isFixed: Bool
  let showsKeys: Bool
  let showsNumbers: Bool
  /// The compiled patterns, and the rules for selecting lines.
  let search: ValueSearch

  init(_ arguments: some Arguments) throws {
    isFixed = arguments[GrepFlags.fixed]
    if isFixed, arguments[GrepFlags.extended] {
      throw ShellError.badArguments("-E and -F cannot be combined", at: arguments.word(of: GrepFlags.fixed))
    }
    let maxCount = arguments.isGiven(GrepFlags.maxCount) ? Int(arguments[GrepFlags.maxCount]) : -1  // -1: no limit.
    form = Self.form(in: arguments, selectsNoLine: maxCount == 0)
    patterns = Self.patterns(in: arguments)
    showsKeys = !arguments[GrepFlags.withoutKey]
    showsNumbers = arguments[GrepFlags.lineNumber]
    var search = try ValueSearch { [patterns, isFixed] in
      try LinePattern(
        patterns, ignoresCase: arguments[Command.ignoresCase], isFixed: isFixed,
        isWholeWord: arguments[GrepFlags.wholeWords], findsParts: arguments[GrepFlags.onlyMatching])
    }
    search.selection = try Self.selection(for: form, in: arguments)
    if maxCount >= 0 { search.maxCount = maxCount }
    search.asksForLayout = patterns.contains { [isFixed] in Self.spellsOutLayoutSpace($0, isFixed: isFixed) }
    self.search = search
  }

  var hasContext: Bool { search.selection?.context != nil }

  /// True if the pattern requires a space where `get` adds one to JSON: after a colon, or at the start of a line.
  private static func spellsOutLayoutSpace(_ pattern: Word, isFixed: Bool) -> Bool {
    if pattern.text.hasPrefix("  ") { return true }
    if isFixed { return pattern.text.contains(": ") }
    let spaces = [" ", #"\ "#, #"\s"#, "[ ]", #"[ \t]"#, "[[:space:]]", "[[:blank:]]"]
    let tokens = RegexTokens(pattern.text).all
    return tokens.indices.dropFirst().contains { index in
      guard spaces.contains(tokens[index]), [":", "^"].contains(tokens[index - 1]) else { return false }
      let rest = tokens[(index + 1)...].prefix(2).joined()
      let isOptional = ["*", "?", "{0", "{,"].contains(where: rest.hasPrefix)  // The space may be absent.
      return !isOptional
    }
  }

  private static let keyListFlags = [GrepFlags.keysOnly, GrepFlags.matchingKeys, GrepFlags.otherKeys]

  static func listsKeys(_ flags: FlagValues) -> Bool { !flags[GrepFlags.quiet] && keyListFlags.contains { flags[$0] } }

  /// Chooses the output form, with GNU grep's precedence among -q, -l, -L and -c.
  private static func form(in arguments: some Arguments, selectsNoLine: Bool) -> Form {
    if arguments[GrepFlags.quiet] { return .nothing }
    if let last = arguments.flags.inOrder(keyListFlags.filter { arguments[$0] }.map(\.flag)).last {
      return last.name == GrepFlags.otherKeys.flag.name ? .otherKeys : .keys
    }
    // With -m 0, GNU grep doesn't even print counts of zero.
    return arguments[GrepFlags.count] && !selectsNoLine ? .counts : .lines
  }

  private static func patterns(in arguments: some Arguments) -> [Word] {
    // There is always a first argument, because the parser puts the value of -e there. Errors point to its position.
    let first = arguments.words[0]
    var texts = arguments.isGiven(GrepFlags.pattern) ? arguments.flags.all(GrepFlags.pattern) : [first.bytes]
    // With -F, each line is a separate pattern, as in `grep -F "$(cat names)"`.
    if arguments[GrepFlags.fixed] {
      let lines = texts.flatMap { $0.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false) }
      texts = lines.map(Array.init)
    }
    return texts.map { $0 == first.bytes ? first : Word($0, line: first.line, column: first.column) }
  }

  /// The rules for selecting lines; nil for a plain search, which has no context flag and none of `needingSingleText`.
  private static func selection(for form: Form, in arguments: some Arguments) throws -> LineSelection? {
    let hasContext = GrepFlags.context.contains { arguments.isGiven($0) }
    guard hasContext || GrepFlags.needingSingleText.contains(where: { arguments[$0] }) else { return nil }
    func lineCount(_ flag: TypedFlag<Int64>) throws -> Int {  // -A and -B default to the value of -C.
      Int(try arguments.count(arguments.isGiven(flag) ? flag : GrepFlags.around))
    }
    let context = (before: try lineCount(GrepFlags.before), after: try lineCount(GrepFlags.after))
    var selection = LineSelection(isInverted: arguments[GrepFlags.inverted])
    if form == .lines {
      selection.isOnlyMatching = arguments[GrepFlags.onlyMatching]
      if hasContext { selection.context = context }
    }
    return selection
  }
}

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
  static let maxCount = Flag.integer(
    "max-count", short: "m", "select at most this many lines of each value; a negative number means no limit")
  package static let quiet = Flag.bool(
    "quiet", short: "q", "print nothing, and exit with status 4 if no line is selected")
  static let onlyMatching = Flag.bool("only-matching", short: "o", "print only the matching parts, one on each line")
  static let lineNumber = Flag.bool("line-number", short: "n", "print the number of each line")
  static let withoutKey = Flag.bool("no-filename", "do not print the key before each line")
  static let after = Flag.integer("after-context", short: "A", "also print this many lines after each selected line")
  static let before = Flag.integer("before-context", short: "B", "also print this many lines before each selected line")
  /// Not named --context as in GNU grep, because that flag selects a cluster in etch.
  static let around = Flag.integer("context-lines", short: "C", "the same as both -A and -B")

  static let context = Flag.list(after, before, around)
  /// The flags that need one text per value. With them, only the YAML of a Kubernetes object is searched.
  fileprivate static let needingSingleText = [inverted, otherKeys, count, quiet, onlyMatching, lineNumber, withoutKey]

  // `Scope.directory` is -r. grep declares it so that `-r /app` isn't rewritten to /app/, skipping the key /app.
  static let all =
    Flag.list(Command.ignoresCase, pattern, extended, fixed, wholeWords, keysOnly, matchingKeys, maxCount)
    + needingSingleText.map(\.flag) + context
    + Flag.list(Scope.prefix, Scope.directory)
}
