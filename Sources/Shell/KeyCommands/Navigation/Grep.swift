import Essentials
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput
import StoredValues

extension Command {
  private static let ignoresCase = Flag.bool("ignore-case", short: "i", "treat upper and lower case as the same")
  private static let keysOnly = Flag.bool("keys-only", short: "l", "print only the keys whose values match")

  package static let grep = Command(
    "grep", group: .navigation, summary: "Finds lines in values",
    parameters: [Parameter("pattern", .text), Parameter("directory", .directory, optional: true)],
    flags: [ignoresCase, keysOnly, Scope.prefix],
    details: """
      Prints key:line for every line that matches the pattern, a regular expression. Reads every value below the
      directory. On a terminal and with -w yaml, searches Kubernetes objects as kubectl prints them.
      """,
    examples: ["put /app/db/url postgres://db:5432", "grep 'postgres.*5432'", "grep -l db: /app"], effects: .readsKeys,
    output: .records
  ) { invocation in
    let pattern = try LinePattern(invocation.words[0], ignoresCase: invocation[ignoresCase])
    let range = KeyRange(prefix: invocation.prefix(at: 1))
    var listing = try Listing(invocation[keysOnly] ? ["key"] : ["key", "line"], by: invocation, hasLinesInYAML: true)
    var pages = invocation.scan(range)
    var encryptedCount = 0
    while let page = try await pages.next() {
      for kv in page {
        if EncryptedValue(kv.value) != nil { encryptedCount += 1 }
        for line in pattern.lines(in: kv.value, decodes: invocation.decodesValues) {
          if invocation[keysOnly] {
            listing.add(kv.key)
            break
          }
          listing.add([.key(kv.key), .key(line)]) { $0.showLine(line, of: kv.key) }
        }
      }
    }
    try await listing.end()
    if encryptedCount > 0 {
      invocation.console.writeErrorLine(
        "not searchable, because Kubernetes has encrypted them: \(keyCount(encryptedCount))")
    }
  }
}

extension Invocation {
  fileprivate func showLine(_ line: Data, of key: Data) {
    guard console.isTerminal, !isHex else {
      let (key, line) = (written(key), written(line))
      return console.write { output in
        key.withUnsafeBytes { output += $0 }
        output.append(UInt8(ascii: ":"))
        line.withUnsafeBytes { output += $0 }
        output.append(UInt8(ascii: "\n"))
      }
    }
    let name = terminalStyle.paint(Quoting.quoted(nameHere(key)), TerminalStyle.key)
    console.writeRaw("\(name):\(Quoting.pastable(line))\n")
  }
}
