/// The commands and pipelines that the tokens of a line for the system shell form.
package struct SystemLineOutline: Sendable {
  /// A command or a block in a pipeline.
  package struct Stage {
    package var range: Range<Int>
    /// The positions of its commands in the outline's.
    var commands: Range<Int>
    /// True if the stage itself has `2>/dev/null`.
    var isSilenced = false
  }

  package struct Pipeline {
    package let stages: [Stage]
    /// True if the line tests the status with `||`, `!`, `if`, `while` or `until`.
    var isHandled = false
    /// True if a command that may print something follows `||`.
    var hasFallback = false
    var isInBackground = false
  }

  /// The state of the whole line, or of a block or a substitution in it.
  private struct Level {
    /// The token that began the level; empty for the line.
    var opening = ""
    var command = SystemCommand()
    var redirection: String?  // An operator whose target is still to come.
    var stage: Stage?
    var earlierStages: [Stage] = []
    /// The position of the first pipeline in the current list, whose commands are joined by `|`, `&&` and `||`.
    var listStart = 0
    var isTested = false
    var isNegated = false
    /// Set within `for NAME in …`, a pattern of `case`, or `[[ … ]]`, whose words and operators are no commands.
    var skipsUpTo: String?
  }

  private static let closings = [
    "(": ")", "{": "}", "if": "fi", "while": "done", "until": "done", "for": "done", "case": "esac",
  ]
  private static let laterKeywords: Set = ["then", "elif", "else", "fi", "do", "done", "}"]
  private static let unsupportedKeywords: Set = ["function", "select", "coproc"]

  package let tokens: [SystemToken]
  package private(set) var commands: [SystemCommand] = []
  /// Those with more than one stage, counting the command that feeds the line.
  package private(set) var pipelines: [Pipeline] = []
  /// The position of the last `|` outside all blocks.
  package private(set) var lastPipe: Int?
  /// True if the whole line is one list of commands that ends in `&`.
  package private(set) var isBackground = false
  /// False if the line has a syntax error or rare syntax, such as a here-document, so that the pipelines may be wrong.
  package private(set) var isReliable: Bool
  /// The position of the first `;` before a keyword such as `done` that belongs to no block of this line.
  package private(set) var endBeforeStrayKeyword: Int?
  /// The `&&`, `||` and `;` outside all blocks that another command follows.
  package private(set) var outerSeparators: Set<String> = []
  /// True if the line ends in a word such as `do` or `{`, so that the block's commands would be on the next lines.
  package private(set) var endsInOpenBlock = false
  /// False if the line ends within quotes or parentheses.
  package let isComplete: Bool

  private var level = Level()
  private var outerLevels: [Level] = []
  private var isInFirstList = true
  private let isFed: Bool

  /// - Parameter isFed: true if the first program reads the output of an etch command.
  package init(_ bytes: some Sequence<UInt8>, isFed: Bool = false) {
    self.isFed = isFed
    let scanner = SystemLineScanner(bytes)
    tokens = scanner.tokens
    isComplete = scanner.isComplete
    isReliable = scanner.isComplete && !scanner.hasEscapeInBackticks
    for index in tokens.indices { read(at: index) }
    if !outerLevels.isEmpty {
      endsInOpenBlock = isReliable && ["{", "do", "then", "in"].contains(tokens.last?.bareWord)
      isReliable = false
    }
    endList()
    while !outerLevels.isEmpty {
      level = outerLevels.removeLast()
      endList()
    }
  }

  /// Without `wait`, a background pipeline outlives the shell that should hear of its failure. One that the line may
  /// kill doesn't count, because `$!` would name the subshell that checks it.
  var waitsForBackground: Bool {
    let kills = commands.contains { command in
      command.nestedCalls.last?.first?.programName == "kill"
        || (command.name == "trap" && command.call.contains { $0.text.contains("kill") })
    }
    return !kills && commands.contains { $0.name == "wait" }
  }

  /// True for `if PROGRAM | grep WORD`, where the line asks only for the predicate's answer.
  func testsPredicate(_ pipeline: Pipeline) -> Bool {
    pipeline.isHandled && pipeline.stages.last.flatMap { commands[$0.commands].last }?.isPredicate == true
  }

  /// True if the line has a pipe whose programs can't be checked.
  package var hasUncheckedPipe: Bool {
    guard isReliable else { return tokens.contains { $0.kind == .separator && ["|", "|&"].contains($0.text) } }
    return !waitsForBackground && pipelines.contains { $0.isInBackground && !$0.isHandled }
  }

  private mutating func read(at index: Int) {
    let token = tokens[index]
    switch token.kind {
    case .substitutionStart:
      open(token)
      level.command.substitutionDepth += 1
      if token.text != "<(", token.text != ">(" { level.command.isSubstituted = true }
    case .substitutionEnd:
      endList(inBackground: level.opening == ">(")
      close(token, matches: Self.closings[level.opening] == nil)
    case _ where level.skipsUpTo != nil: skip(token)
    case .redirection:
      if token.text.hasSuffix("<<"), !token.text.hasSuffix("<<<") { isReliable = false }
      extendStage(over: token)
      level.redirection = token.text
    case .word:
      if level.redirection == nil, level.command.words.isEmpty, readKeyword(token) { return }
      extendStage(over: token)
      guard let sign = level.redirection.take() else { return level.command.words.append(token) }
      level.command.redirections.append((sign, token))
      if sign.hasPrefix("2>") || sign.hasPrefix("&>"), token.text == "/dev/null" { level.stage?.isSilenced = true }
    case .separator: readSeparator(at: index)
    }
  }

  private mutating func skip(_ token: SystemToken) {
    if level.opening == "case", level.skipsUpTo == ")", token.bareWord == "esac" { return close(token, matches: true) }
    if level.skipsUpTo == "]]" { extendStage(over: token) }
    guard token.isBare, token.text == level.skipsUpTo else { return }
    if level.skipsUpTo != "]]" { level.stage = nil }  // A substitution in the header is no part of the first stage.
    level.skipsUpTo = nil
  }

  /// Returns false for any other word.
  private mutating func readKeyword(_ token: SystemToken) -> Bool {
    guard let word = token.bareWord else { return false }
    switch word {
    case "if", "while", "until", "for", "case", "{":
      open(token)
      level.isTested = ["if", "while", "until"].contains(word)
      level.skipsUpTo = ["for": "do", "case": ")"][word]
    case "then", "else", "do", "elif":
      endList()
      level.isTested = word == "elif"
    case "fi", "done", "esac", "}": close(token, matches: Self.closings[level.opening] == word)
    case "!": level.isNegated = true
    default:
      if word == "[[" { level.skipsUpTo = "]]" }
      if Self.unsupportedKeywords.contains(word) { isReliable = false }
      return false
    }
    return true
  }

  private mutating func readSeparator(at index: Int) {
    let token = tokens[index]
    let next = tokens.dropFirst(index + 1).first
    let sign = token.text
    if outerLevels.isEmpty, next != nil, ["&&", "||", ";"].contains(sign) { outerSeparators.insert(sign) }
    switch sign {
    case "(" where !level.command.words.isEmpty:  // `NAME()` defines a function, whose body follows.
      guard next?.text == ")" else { return isReliable = false }
      level.command.words = []
      level.stage = nil
      level.skipsUpTo = ")"
      return
    case "(":
      if next?.text == "(", next?.range.lowerBound == token.range.upperBound { isReliable = false }  // Bash's `((`.
      return open(token)
    case ")": return close(token, matches: level.opening == "(")
    case ";"
    where outerLevels.isEmpty && endBeforeStrayKeyword == nil && Self.laterKeywords.contains(next?.bareWord ?? ""):
      endBeforeStrayKeyword = token.range.lowerBound
      isInFirstList = false
      endList()
    case "|", "|&":
      if outerLevels.isEmpty { lastPipe = token.range.lowerBound }
      if sign == "|&" || level.stage == nil || next == nil { isReliable = false }
      endStage()
    case "&&": endPipeline()
    case "||":
      endPipeline()
      // `|| exit` asks for the failure to count.
      guard next?.bareWord != "exit" else { break }
      let mayPrint = mayPrint(fallback: tokens[(index + 1)...])
      updateList { [commands, depth = level.command.substitutionDepth] pipeline in
        // In `v=$(A | B) || v=0`, the fallback replaces the output.
        let sharesOutput = commands[pipeline.stages[0].commands].last?.substitutionDepth == depth
        if mayPrint, sharesOutput, !pipeline.isHandled { pipeline.hasFallback = true }
        pipeline.isHandled = true
      }
    default:
      if outerLevels.isEmpty, exchange(&isInFirstList, with: false) { isBackground = sign == "&" && next == nil }
      endList(inBackground: sign == "&")
      if sign == ";;" { level.skipsUpTo = ")" }
    }
    level.command.separator = sign
  }

  /// False if the rest of the list after `||` begins with `true`, always fails the line, or only tests and writes
  /// elsewhere.
  private func mayPrint(fallback: ArraySlice<SystemToken>) -> Bool {
    var depth = 0
    let list = fallback.prefix { token in
      if token.kind == .substitutionStart || (token.isBare && ["{", "("].contains(token.text)) {
        depth += 1
      } else if token.kind == .substitutionEnd || (token.isBare && ["}", ")"].contains(token.text)) {
        depth -= 1
      }
      return depth > 0 || (depth == 0 && (token.kind != .separator || ["&&", "||", ")"].contains(token.text)))
    }
    let commands = list.split { $0.kind == .separator || $0.bareWord == "{" || $0.bareWord == "}" }
      .map { $0.drop { $0.assignedName != nil }.map(\.programName) }.filter { !$0.isEmpty }
    guard let first = commands.first, let last = commands.last else { return false }
    let aborts =
      last[0] == "exit" && (last.last.flatMap { Int($0) } ?? 0) != 0
      && !list.contains { ["&&", "||"].contains($0.text) }
    if aborts || ["true", ":", "break", "continue"].contains(first[0]) { return false }
    return commands.contains { words in
      let onlyTests =
        ["false", "exit", "break", "continue", "return", "test", "[", "[["].contains(words[0]) || words.last == "]]"
      return !onlyTests && !words.contains(where: [">", ">>", ">&", "1>", "1>&"].contains)
    }
  }

  private mutating func open(_ token: SystemToken) {
    extendStage(over: token)
    var command = SystemCommand(separator: level.command.separator, isSubstituted: level.command.isSubstituted)
    command.substitutionDepth = level.command.substitutionDepth
    command.isInSubshell = level.command.isInSubshell || token.kind != .word
    command.isInLoop = level.command.isInLoop || Self.closings[token.text] == "done"
    outerLevels.append(level)
    level = Level(opening: token.text, command: command, listStart: pipelines.count)
  }

  private mutating func close(_ token: SystemToken, matches: Bool) {
    guard matches, !outerLevels.isEmpty else { return isReliable = false }
    endList()
    level = outerLevels.removeLast()
    extendStage(over: token)
  }

  private mutating func extendStage(over token: SystemToken) {
    var stage = level.stage ?? Stage(range: token.range, commands: commands.count..<commands.count)
    stage.range = min(stage.range.lowerBound, token.range.lowerBound)..<token.range.upperBound
    level.stage = stage
  }

  private mutating func endStage() {
    if !level.command.words.isEmpty || !level.command.redirections.isEmpty { commands.append(level.command) }
    level.command.words = []
    level.command.redirections = []
    guard var stage = level.stage.take() else { return }
    stage.commands = stage.commands.lowerBound..<commands.count
    level.earlierStages.append(stage)
  }

  private mutating func endPipeline() {
    if level.stage == nil, !level.earlierStages.isEmpty { isReliable = false }
    endStage()
    let stages = exchange(&level.earlierStages, with: [])
    let isNegated = exchange(&level.isNegated, with: false)
    let own = isFed && stages.first?.commands.lowerBound == 0 ? commands.filter { $0.substitutionDepth == 0 } : []
    let isFedProgram = own.count == 1 && own[0].isProgram
    guard stages.count > 1 || isFedProgram else { return }
    pipelines.append(Pipeline(stages: stages, isHandled: isNegated))
    for index in stages[0].commands.lowerBound..<commands.count { commands[index].isInSubshell = true }
  }

  private mutating func endList(inBackground: Bool = false) {
    endPipeline()
    if level.isTested { updateList { $0.isHandled = true } }
    if inBackground { updateList { $0.isInBackground = true } }
    level.listStart = pipelines.count
  }

  /// Changes the pipelines of the current list, including those in its blocks.
  private mutating func updateList(_ change: (inout Pipeline) -> Void) {
    for index in level.listStart..<pipelines.count { change(&pipelines[index]) }
  }
}
