import ShellLanguage

extension Statement {
  private static let readingCommands: Set = [
    "get", "cat", "ls", "ll", "keys", "find", "tree", "du", "log", "history", "member", "members", "help",
  ]
  /// A key may contain a `|`, so the sign only counts as a pipe before a well-known program.
  private static let filters: Set = ["grep", "jq", "yq", "wc", "head", "tail", "sort", "less", "more", "base64"]

  /// The statement with its attached operators read as a Unix shell would: `ls /app|wc -l` gets a pipe, and
  /// `2>/dev/null` is dropped. Nil if there is no such operator, or the command is not one of `readingCommands`.
  var withOperatorsSeparated: Statement? {
    guard let name = words.first?.text.prefix(while: { $0 != "|" }), Self.readingCommands.contains(String(name)) else {
      return nil
    }
    let command = commandWords
    let kept = command.filter { !$0.isKeyword("2>/dev/null") && !$0.isKeyword("2>&1") }
    if kept.count < command.count { return replacingCommand(with: kept) }

    let pipe = UInt8(ascii: "|")
    guard let index = command.firstIndex(where: { $0.origin == .bare && $0.bytes.contains(pipe) }),
      let position = command[index].bytes.firstIndex(of: pipe)
    else { return nil }
    let word = command[index]
    let before = position == 0 ? [] : [word.part(0..<position)]
    let after = ([word.part(position + 1..<word.bytes.count)] + command[(index + 1)...]).drop(while: \.bytes.isEmpty)
    guard let program = after.first?.text.prefix(while: { $0 != "|" }), Self.filters.contains(String(program)) else {
      return nil
    }
    let pipeline = after.map { $0.origin == .bare ? $0.text : $0.sourceText }.joined(separator: " ")
    return replacingCommand(with: command[..<index] + before, pipedTo: pipeline)
  }
}
