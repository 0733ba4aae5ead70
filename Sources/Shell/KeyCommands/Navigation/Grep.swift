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
    flags: [ignoresCase, keysOnly],
    details: """
      Prints key:line for every line that matches the pattern, a regular expression. Reads every value below the
      directory. On a terminal and with -w yaml, searches Kubernetes objects as kubectl prints them.
      """,
    examples: ["put /app/db/url postgres://db:5432", "grep 'postgres.*5432'", "grep -l db: /app"]
  ) { invocation in
    let pattern = try LinePattern(invocation.words[0], ignoresCase: invocation[ignoresCase])
    let range = KeyRange(prefix: DirectoryPath.prefix(of: invocation.directory(at: 1)))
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
    guard console.isTerminal, !isHex else { return showLine(written(key) + [UInt8(ascii: ":")] + written(line)) }
    let name = terminalStyle.paint(Quoting.quoted(nameHere(key)), TerminalStyle.key)
    console.writeRaw("\(name):\(Quoting.pastable(line))\n")
  }
}

/// Searches for plain bytes if the pattern has no special characters, which is fast and works with any value; otherwise
/// for a regular expression in the line's text.
private struct LinePattern {
  private let literal: [UInt8]
  private let expression: Regex<AnyRegexOutput>?

  init(_ word: Word, ignoresCase: Bool) throws(ShellError) {
    literal = word.bytes
    guard ignoresCase || word.bytes.contains(where: { Self.special.contains($0) }) else {
      expression = nil
      return
    }
    do {
      expression = try Regex(word.text).ignoresCase(ignoresCase)
    } catch {
      throw ShellError(
        "\(word.shown) is not a regular expression", cause: "\(error)",
        remedy: "put \\ before characters to match literally",
        at: word)
    }
  }

  private static let special = Set("\\^$.|?*+()[]{}".utf8)

  /// The lines of a value that match.
  func lines(in value: Data, decodes: Bool) -> [Data] {
    func lines(in text: Data) -> [Data] { text.split(separator: UInt8(ascii: "\n")).filter(matches) }
    guard decodes, let object = KubernetesObject(value) else { return lines(in: value) }
    let found = lines(in: Data(object.yaml()))
    // kubectl leaves out the managed fields, and prints secrets in Base64.
    return found.isEmpty && !lines(in: value).isEmpty ? [Data("(matches only as it is stored)".utf8)] : found
  }

  private func matches(_ line: Data) -> Bool {
    if let expression { return String(decoding: line, as: UTF8.self).contains(expression) }
    guard let first = literal.first else { return true }
    return line.withUnsafeBytes { line in
      guard line.count >= literal.count else { return false }
      return (0...(line.count - literal.count)).contains { start in
        line[start] == first && line[start..<(start + literal.count)].elementsEqual(literal)
      }
    }
  }
}
