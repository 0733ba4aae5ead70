import Platform
import ShellCore
import ShellInput
import ShellLanguage
import ShellSyntax

extension ScriptReader {
  /// Sets `looksLikeShellScript` if a statement runs etcdctl or etch. Does nothing for a pipe, which can't be reread.
  func lookForClientLines(_ table: CommandTable) async {
    guard await mayHaveClientLines(table), let copy = makeCopy() else { return }
    // Read the statements, because the line may be part of a value.
    copy.use(table.parser.systemLineRule)
    do {
      while let statement = try await copy.nextStatement() {
        if case .own = LineKind(statement, table, Settings()), !LineKind.substitutesClient(statement, table),
          !statement.beginsBlock || !LineKind.callsClient(statement.commandWords[...].typedText, table)
        {
          continue
        }
        looksLikeShellScript = true
        return
      }
    } catch {
      looksLikeShellScript = true  // etch can't read the text, but Bash may.
    }
  }

  /// True if a quick scan finds a line that seems to run etcdctl or etch.
  private func mayHaveClientLines(_ table: CommandTable) async -> Bool {
    guard let copy = makeCopy() else { return false }
    while !Task.isCancelled {
      copy.takeBufferedLines { !Self.mayNameClient($0) }  // Quickly skips the buffered lines that can't match.
      guard let line = try? await copy.nextLine(prompt: "") else { break }
      guard line.withUnsafeBytes(Self.mayNameClient) else { continue }
      let isCommentOrShellLine = "#!".utf8.contains(line.trimmed.first ?? 0)
      if !isCommentOrShellLine, LineKind.callsClient(line, table) { return true }
    }
    return false
  }

  /// True if the line contains `etch` or `etcd`. For speed, it finds each `c` with memchr and checks around it.
  private static func mayNameClient(_ line: UnsafeRawBufferPointer) -> Bool {
    guard let base = line.baseAddress else { return false }
    var position = 0
    while let found = memchr(base + position, Int32(UInt8(ascii: "c")), line.count - position) {
      position = UnsafeRawPointer(found) - base + 1  // Just past the `c`, so `etc` would start 3 bytes earlier.
      guard position >= 3, line[position - 2] == UInt8(ascii: "t") else { continue }
      let rest = line[(position - 3)...]
      if rest.starts(with: "etch".utf8) || rest.starts(with: "etcd".utf8) { return true }
    }
    return false
  }
}
