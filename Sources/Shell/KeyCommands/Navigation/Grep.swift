import Essentials
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import StoredValues

extension Command {
  static let ignoresCase = Flag.bool("ignore-case", short: "i", "treat upper and lower case as the same")
  private static let keysOnly = Flag.bool("keys-only", short: "l", "print only the keys whose values match")

  package static let grep = Command(
    "grep", group: .navigation, summary: "Searches values for lines that match a pattern",
    parameters: [Parameter("pattern", .text), Parameter("directory", .directory, .reads, optional: true)],
    flags: [ignoresCase, keysOnly, Scope.prefix],
    details: """
      Prints key:line for every line that matches the pattern. The search reads every value under the directory.
      Kubernetes objects are searched both as YAML and in their stored form. A script gets the stored lines if they
      match; -w yaml always prints lines of YAML.

      The pattern is an extended regular expression, as in `grep -E`, with Perl's additions such as `\\d` and `(?i)`.
      `\\<` and `\\>` match at the start and the end of a word, and also match the angle bracket itself. Inside square
      brackets, escape `[` and `\\` with a backslash.

      Rare syntax, such as back references and lookahead, can be very slow, and may keep one core busy even after Ctrl-C.
      """,
    examples: ["put /app/db/url postgres://db:5432", "grep 'postgres.*5432'", "grep -l db: /app"], effects: .readsKeys,
    output: .records
  ) { invocation in
    var search = try ValueSearch(invocation.words[0], ignoresCase: invocation[ignoresCase])
    var listing = Listing(invocation[keysOnly] ? ["key"] : ["key", "line"], by: invocation, hasLinesInYAML: true)
    var pages = invocation.scan(KeyRange(prefix: invocation.prefix(at: 1)))
    var nextPage = try await pages.next(valueBytes: KeyScan.printedBytes)
    if pages.count == 0, invocation.words.count == 2, !invocation[Scope.prefix], !invocation.isPattern(at: 1),
      !invocation.words[1].bytes.isEmpty
    {
      // The argument may name a single key, as it would name a file.
      pages = invocation.scan(KeyRange(key: invocation.words[1].data))
      nextPage = try await pages.next(valueBytes: KeyScan.printedBytes)
    }
    var encryptedCount = 0
    search.decodes = !invocation.isHex && (invocation.format == .yaml || invocation.session.settings.decodesValues)
    search.prefersStored = invocation[keysOnly] || (invocation.format != .yaml && !invocation.audience.hasPerson)
    while let page = nextPage {
      let matches = try await search.lines(in: page.map(\.value))
      for (kv, lines) in zip(page, matches) {
        // The name of the encryption key is in plain text, and can match.
        if lines.isEmpty, EncryptedValue(kv.value) != nil { encryptedCount += 1 }
        for line in lines {
          if invocation[keysOnly] {
            listing.add(kv.key)
            break
          }
          listing.add([.key(kv.key), .key(line)]) { write(line, of: kv.key, for: $0) }
        }
      }
      nextPage = try await pages.next(valueBytes: KeyScan.printedBytes)
    }
    try await listing.end()
    if pages.count == 0 {
      if invocation.isPattern(at: 1) { throw ShellError.noMatch(for: invocation.words[1]) }
      invocation.noteEmpty("there are no keys to search", under: invocation.prefix(at: 1))
      await invocation.warnOfWildcard(in: invocation.directory(at: 1))
    } else if listing.isEmpty {
      invocation.noteEmpty("no values match \(invocation.words[0].shown)", under: invocation.directory(at: 1))
      if invocation.session.console.isErrorTerminal, RegexTokens(invocation.words[0].text).all.contains(#"\|"#) {
        invocation.note(#"\| matches a literal |; separate alternatives with | alone, as in `grep -E`"#)
      }
    }
    if encryptedCount > 0 {
      invocation.console.writeErrorLine(
        "could not search \(keyCount(encryptedCount)) encrypted by Kubernetes")
    }
  }
}

private func write(_ line: Data, of key: Data, for invocation: Invocation) {
  guard invocation.audience == .person, !invocation.isHex else {
    return invocation.console.writeLine(invocation.written(key) + [UInt8(ascii: ":")] + invocation.written(line))
  }
  let name = invocation.terminalStyle.paint(Quoting.name(invocation.nameHere(key), isKey: true), TerminalStyle.key)
  invocation.console.writeRaw("\(name):\(Quoting.pastable(line))\n")
}
