import ShellLanguage

/// The pipes and the written files in a line of the system shell. Text in quotes is skipped.
struct SystemLineOutline: Sendable {
  /// The byte ranges of the commands that write to a pipe, unless the line tests the pipeline with `if` or `||`.
  /// A silenced command has `2>/dev/null`.
  private(set) var pipedCommands: [(range: Range<Int>, isSilenced: Bool)] = []
  /// The positions that follow each pipe operator.
  private(set) var readerStarts: Set<Int> = []
  /// True if the line's first list of commands ends in `&`, and nothing follows it.
  private(set) var isBackground = false
  /// The words after `>` and `>>`.
  private(set) var targets: [(name: Word, isAppended: Bool)] = []

  /// The state within one pair of parentheses.
  private struct Level {
    var listStart: Int  // Where the current list begins: commands joined by `|`, `&&` or `||`.
    var commandStart: Int
    /// True in the condition of an `if`, `while` or `until`, and after `!`.
    var isTested = false
    /// The starts of the loops, conditions and braces that are open.
    var blockStarts: [Int] = []
  }

  /// - Parameter isThorough: also looks for pipes after `$((…))`, and after quoted text that resembles unsupported syntax.
  ///   Only `| put` does so, because existing scripts rely on such lines not being checked or waited for.
  init(_ text: String, isThorough: Bool = false) {
    let bytes = Array(text.utf8) + [UInt8(ascii: "\n")]
    var levels = [Level(listStart: 0, commandStart: 0)]
    var scanner = SystemLineScanner()
    var targetStart: Int?  // The position after a `>` whose file name has not ended yet.
    // Stop looking for pipes at `case`, `((`, `[[`, a function or a here-document, which would need a real parser.
    let unsupported = text.matches(of: /(?:^|[\s;(])(case)\s|\(\(|\(\s*\)|<<|\[\[/)
    let unsupportedStarts = Set(unsupported.map { text.utf8[..<($0.1 ?? $0.0).startIndex].count })
    var isUnsupported = false
    var arithmeticDepth: Int?  // The scanner's depth within `$((…))`, where `|` is no pipe.
    var isFirstList = true
    for (index, byte) in bytes.enumerated() {
      let previousByte = index > 0 ? bytes[index - 1] : UInt8(ascii: " ")
      if let depth = arithmeticDepth, scanner.depth < depth { arithmeticDepth = nil }
      if arithmeticDepth == nil, unsupportedStarts.contains(index) {
        if isThorough, previousByte == UInt8(ascii: "$"), bytes[index...].starts(with: "((".utf8) {
          arithmeticDepth = scanner.depth + 1
        } else if !isThorough || !scanner.isInText {
          isUnsupported = true
        }
      }
      let isEscaped = scanner.isEscaping
      let wasInQuotes = scanner.isInQuotes
      scanner.read(byte)
      // The parentheses of `${NAME:-$(…)}` lead out of quotes and back, and belong to the command.
      if isEscaped || (wasInQuotes && scanner.isInQuotes) {
        continue
      } else if byte == UInt8(ascii: "#"), RequestLine.isBlank(previousByte) {  // A comment ends the line.
        return
      } else if " \t\n;&|<>()".utf8.contains(byte) {
        // This delimiter ends a file name, unless it is only a blank between the `>` and the name.
        if let start = targetStart, !bytes[start..<index].trimmed.isEmpty || !RequestLine.isBlank(byte) {
          // Skip a name such as `out-$(date)`, which is known only when the line runs.
          if byte != UInt8(ascii: "(") { addTarget(bytes, start..<index) }
          targetStart = nil
        }
        if byte == UInt8(ascii: ">") { targetStart = index + 1 }
        if byte == UInt8(ascii: "\n") { return }
        if isUnsupported || arithmeticDepth != nil { continue }
        if byte == UInt8(ascii: "(") {
          levels.append(
            Level(listStart: index + 1, commandStart: index + 1, isTested: levels[levels.count - 1].isTested))
        } else if byte == UInt8(ascii: ")"), levels.count > 1 {
          levels.removeLast()
        } else if ";&|".utf8.contains(byte), !"<>".utf8.contains(previousByte) {  // Not `2>&1` or `>|`.
          endCommand(at: index, in: bytes, &levels[levels.count - 1])
          let endsTopLevelList = levels.count == 1 && levels[0].blockStarts.isEmpty && levels[0].listStart == index + 1
          if isFirstList, endsTopLevelList {
            isFirstList = false
            let next = bytes[(index + 1)...].first { !" \t\n".utf8.contains($0) }
            isBackground = byte == UInt8(ascii: "&") && (next == nil || next == UInt8(ascii: "#"))
          }
        }
      }
    }
  }

  private mutating func addTarget(_ bytes: [UInt8], _ range: Range<Int>) {
    let words = try? Tokenizer.firstStatement(in: "> " + String(decoding: bytes[range], as: UTF8.self))?.words
    guard let name = words?.dropFirst().first else { return }
    targets.append((name, bytes[..<range.lowerBound].suffix(2).elementsEqual(">>".utf8)))
  }

  /// Handles the `;`, `&` or `|` at `index`: tracks the blocks that the command opens or closes, and records a pipe.
  private mutating func endCommand(at index: Int, in bytes: [UInt8], _ level: inout Level) {
    let command = String(decoding: bytes[level.commandStart..<index], as: UTF8.self)
    let keywords =
      command.prefixMatch(of: /(?:\s*(?:if|elif|while|until|then|else|do|\{|!)\s)*/)?.output ?? command.prefix(0)
    var start = level.commandStart + keywords.utf8.count
    var openers = keywords  // The part of the command that may open blocks.
    if let loop = command[keywords.endIndex...].prefixMatch(of: /\s*for\s/) {
      openers = command[..<loop.range.upperBound]
    }
    for opening in openers.matches(of: /(?:^|\s)(?:if|while|until|for|\{)(?=\s)/) {
      level.blockStarts.append(level.commandStart + command.utf8[..<opening.range.lowerBound].count)
    }
    // After `done`, `fi` or `}`, the piped command is the whole block that ends here.
    if command.contains(/^\s*(done|fi|\})(\s|$)/) { start = level.blockStarts.popLast() ?? index }
    if !keywords.isEmpty { level.isTested = keywords.contains(/if|while|until|!/) }
    let separator = bytes[index]
    let isDoubled = bytes[index + 1] == separator || (index > 0 && bytes[index - 1] == separator)
    if separator == UInt8(ascii: "|"), isDoubled {
      // `||` handles the failure of everything before it in the list.
      pipedCommands.removeAll { [start = level.listStart] in $0.range.lowerBound >= start }
    } else if separator == UInt8(ascii: "|") {
      readerStarts.insert(index + 1)
      if !level.isTested, start < index { pipedCommands.append((start..<index, command.contains(/2>\s*\/dev\/null/))) }
    } else if !isDoubled {  // A single `;` or `&` ends the list, and with it the effect of `!`.
      level.listStart = index + 1
      if keywords.contains("!") { level.isTested = false }
    }
    level.commandStart = index + 1
  }
}
