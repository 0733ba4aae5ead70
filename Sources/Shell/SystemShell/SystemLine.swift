import ShellLanguage

/// A line for the system shell: the text after `!`, `|` or `>`. That shell reads it; etch only finds its commands, its
/// pipes and the files that it writes.
package struct SystemLine: Sendable {
  /// The builtins that act on the shell itself, and so on the commands that follow.
  package static let stateBuiltins: Set = [
    ".", "alias", "cd", "declare", "eval", "export", "let", "popd", "pushd", "read", "readonly", "set", "shift",
    "shopt", "source", "trap", "umask", "unset",
  ]

  package static let jsonTools: Set = ["jq", "gojq", "jaq", "yq"]
  /// `command -p` finds `cat` even if the script has set a variable named PATH.
  private static let copier = "command -p cat"

  package let text: String
  /// True if the line was generated for `> FILE` or `>> FILE`.
  package private(set) var isFileRedirection = false
  /// True if the text comes from the definition of an alias.
  package var isFromAlias = false
  package let outline: SystemLineOutline

  package init(_ text: String) {
    self.text = text
    outline = SystemLineOutline(text.utf8)
  }

  /// Creates the line for `> FILE` or `>> FILE`, which copies its standard input to that file.
  package init(redirection sign: String, to file: String) {
    self.init("\(Self.copier) \(sign) \(file)")
    isFileRedirection = true
  }

  /// The `> FILE` of a line that was generated for it.
  package var redirectionText: String { String(text.dropFirst(Self.copier.count)) }

  /// True for a line that was generated for `> FILE WORD`. Its `cat` would copy the file WORD instead of the input.
  package var hasWordAfterFile: Bool { (commands.first?.words.count ?? 0) > Self.copier.split(separator: " ").count }

  /// An argument that the system shell takes as it is.
  package static func quoting(_ text: String) -> String {
    let isPlain = !text.isEmpty && text.utf8.allSatisfy { Word.isNameCharacter($0) || "/-.:,+%@".utf8.contains($0) }
    if isPlain { return text }
    // By bytes, because a quote and a combining mark after it are one character.
    return "'" + String(decoding: Array(text.utf8).replacing("'".utf8, with: #"'\''"#.utf8), as: UTF8.self) + "'"
  }

  /// The commands, apart from those that compute an argument.
  package var commands: [SystemCommand] { outline.commands.filter { !$0.isSubstituted } }

  /// The words of the first command, with its program's name in place of a path.
  package var firstWords: [String] {
    guard let command = commands.first else { return [] }
    return [command.name] + command.call.dropFirst().map(\.text)
  }

  /// False for a plain `> FILE`, but true for `> FILE && PROGRAM`.
  package var runsPrograms: Bool { !isFileRedirection || outline.commands.count > 1 }

  /// True for a path that keeps nothing of what is written to it. Linux has ordinary files in /dev/shm.
  package static func isDevice(_ path: String) -> Bool { path.hasPrefix("/dev/") && !path.hasPrefix("/dev/shm/") }

  package var writesFile: Bool { outline.commands.contains(where: \.writesFile) }

  /// The words after `>`.
  package var replacedTargets: [SystemToken] { outline.commands.flatMap { $0.targets(onlyReplaced: true) } }

  /// The names of the plain `$NAME`s. One that also has a form such as `${NAME-}` is optional, and left out.
  package var requiredNames: [String] {
    let plain = outline.tokens.flatMap(\.variables).filter { $0.range.count > $0.name.utf8.count }.map(\.name)
    let signs = ["-", "+", "=", "?"].flatMap { [$0, ":" + $0] }
    return plain.filter { name in !signs.contains { text.contains("${\(name)\($0)") } }
  }

  /// The first command of a line such as `cd build` or `X=1`, which changes nothing but its own shell, or the `cd` that
  /// ends a line such as `mkdir build && cd build`; otherwise nil.
  package var futileCommand: SystemCommand? {
    let acting = commands.filter { !["exit", "true", "false", ":"].contains($0.name) || $0.writesFile }
    if !writesFile, acting.allSatisfy(\.onlyChangesShell) { return acting.first }
    let firstChange = acting.firstIndex { ["cd", "pushd"].contains($0.name) && !$0.isInSubshell }
    return firstChange == acting.count - 1 ? acting.last : nil
  }

  /// True if the line may set the variable, as in `f=1`, `for f in` or `read f`, but not in `echo f=$f`.
  package func sets(_ name: String) -> Bool {
    func names(_ token: SystemToken) -> Bool {
      let isAssigned = ["=", "+=", "["].contains { token.text.hasPrefix(name + $0) }
      return isAssigned || token.text == name
    }
    let tokens = outline.tokens
    guard outline.isReliable else { return tokens.contains(where: names) }
    let setters: Set = [
      "declare", "export", "getopts", "let", "local", "mapfile", "read", "readarray", "readonly", "typeset",
    ]
    return zip(tokens, tokens.dropFirst()).contains { ["for", "("].contains($0.text) && names($1) }
      || outline.commands.contains { command in
        let isSetter = setters.contains(command.name) || command.call.prefix(2).map(\.text) == ["printf", "-v"]
        // `export $(…)` may set anything.
        if isSetter, command.call.contains(where: { $0.isComputed && $0.text.isEmpty }) { return true }
        return (isSetter || command.call.isEmpty || command.words[0].text.hasPrefix(name + "+="))
          && command.words.contains(where: names)
      }
  }

  /// The names of the variables in a word, including those in its substitutions.
  package func variableNames(in word: SystemToken) -> [String] {
    outline.tokens.filter { word.range.contains($0.range.lowerBound) }.flatMap(\.variables).map(\.name)
  }

  /// A word as it was typed.
  package func source(of word: SystemToken) -> String { String(decoding: Array(text.utf8)[word.range], as: UTF8.self) }

  package var isWait: Bool { outline.tokens.map(\.bareWord) == ["wait"] }

  /// The `&&`, `||` or `|` at the end; nil if there is none.
  package var trailingOperator: String? {
    guard let last = outline.tokens.last, last.kind == .separator else { return nil }
    return ["&&", "||", "|"].contains(last.text) ? last.text : nil
  }
}

extension SystemCommand {
  /// True if `>` or `>>` names anything but a device.
  fileprivate var writesFile: Bool { targets().contains { !SystemLine.isDevice($0.text) } }

  fileprivate var onlyChangesShell: Bool {
    if isInSubshell || words.isEmpty { return false }
    // `eval` may run anything, and `read` waits for a line. Without operands, most of the others print their state.
    let printsState = (call.count == 1 && name != "cd") || call.contains { $0.text == "-p" }
    return call.isEmpty || (SystemLine.stateBuiltins.contains(name) && name != "eval" && name != "read" && !printsState)
  }

  /// The words after `>` and, unless `onlyReplaced` is true, after `>>`.
  package func targets(onlyReplaced: Bool = false) -> [SystemToken] {
    redirections.filter { sign, target in
      switch sign.drop(while: { $0.isNumber || $0 == "&" }) {
      case ">", ">|": true
      // Bash takes any word but a descriptor for a file. A lone variable usually holds a descriptor.
      case ">&":
        Int(target.text) == nil && target.text != "-"
          && target.text.wholeMatch(of: /\$(\w+|\{\w+(:?-\d+)?\})/) == nil
      case ">>", "<>": !onlyReplaced
      default: false
      }
    }.map(\.target)
  }
}
