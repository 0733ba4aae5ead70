import DiskIO
import Platform
import ShellFlags
import ShellLanguage

/// A line for the system shell: the text after `!`, `|` or `>`. That shell reads it; etch only finds its pipes and the
/// files that it writes.
package struct SystemLine: Sendable {
  let text: String
  /// True if the line was generated for `> FILE` or `>> FILE`.
  private(set) var isFileRedirection = false
  /// True if the text comes from the definition of an alias.
  var isFromAlias = false
  private let outline: SystemLineOutline

  package init(_ text: String) {
    self.text = text
    outline = SystemLineOutline(text)
  }

  /// Creates the line for `> FILE` or `>> FILE`, which copies its standard input to that file.
  init(_ sign: Statement.Tail.Operator, file text: String) {
    // `command -p` finds `cat` even if the script has set a variable named PATH.
    self.init("command -p cat \(sign.rawValue) \(text)")
    isFileRedirection = true
  }

  /// The files that the line writes with `>` and, unless `onlyReplaced` is true, with `>>`. Devices are left out.
  func files(with variables: Variables, onlyReplaced: Bool = false) -> [String] {
    paths(with: variables, onlyReplaced: onlyReplaced).filter { !$0.hasPrefix("/dev/") }
  }

  /// The targets of `>` and `>>`, including devices, with their variables expanded.
  func paths(with variables: Variables, onlyReplaced: Bool = false) -> [String] {
    let targets = outline.targets.filter { !onlyReplaced || !$0.isAppended }
    return targets.map { target in
      var word = target.name
      try? word.replaceVariables { name, _ in
        if let value = variables.values[name] { return value }
        return Array((environmentVariable(name) ?? "").utf8)
      }
      return String(decoding: HomePath.expanded(word.bytes), as: UTF8.self)
    }
  }

  /// The first variable in a target's name that is set neither by etch, the environment nor the line itself.
  func unknownName(in variables: Variables) -> String? {
    // A name that also appears without `$` or `${`, as in `f=1` or `for f in`, is assumed to be set by the line.
    let tokens = text.split { !$0.isLetter && !$0.isNumber && !"_${".contains($0) }
    return outline.targets.flatMap(\.name.references).map(\.name).first {
      variables.values[$0] == nil && environmentVariable($0) == nil && !tokens.contains($0[...])
    }
  }

  /// True if the line was generated for `> FILE` or `>> FILE`, and that file is known to be unwritable.
  func isFileUnwritable(with variables: Variables) -> Bool {
    guard isFileRedirection, unknownName(in: variables) == nil else { return false }
    let firstCommand = SystemLine(String(text.prefix { !"|;&".contains($0) }))
    // Give up on command substitutions and other expansions, because only the system shell knows their result.
    if firstCommand.text.contains(where: "`(".contains) { return false }
    return firstCommand.files(with: variables).contains { path in
      if path.contains(where: "$~*?[{".contains) { return false }
      let isDirectory = access(path + "/", F_OK) == 0
      if isDirectory { return true }
      let exists = access(path, F_OK) == 0
      return access(exists ? path : PosixDisk.folder(of: path), W_OK) != 0
    }
  }

  /// The words of the first command, with its program's name in place of a path.
  var firstWords: [String] {
    var words = text.prefix { $0 != "|" }.split(whereSeparator: \.isWhitespace)
    if let name = words.first?.split(separator: "/").last { words[0] = name }
    return words.map(String.init)
  }

  /// False for a plain `> FILE`, but true for `> FILE && PROGRAM`.
  var runsPrograms: Bool { !isFileRedirection || text.contains(where: "|;&(`".contains) }

  /// True if the whole line is one command or pipeline that ends in `&`.
  var isBackground: Bool { outline.isBackground }

  var isWait: Bool { text.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace) == ["wait"] }

  /// Nil if the line has no pipeline to check, or the settings ask for no check.
  func makePipelineCheck(under settings: Settings, feedsPut: Bool = false) -> PipelineCheck? {
    guard settings.checksPipelines || feedsPut else { return nil }
    let outline = feedsPut ? SystemLineOutline(text, isThorough: true) : outline
    // `2>/dev/null` says that the user expects a program to fail. Its incomplete output must still not be stored.
    let commands = outline.pipedCommands.filter { feedsPut || !$0.isSilenced }.map(\.range)
    return commands.isEmpty ? nil : PipelineCheck(text, checking: commands, readerStarts: outline.readerStarts)
  }
}
