import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellFlags
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("The lines that hints and remedies offer can be run", .timeLimit(.minutes(2)))
struct SessionSuggestionTests {
  private static let table = CommandTable.standard

  @Test("A line in the program's texts has only flags that its command takes")
  func writtenLines() throws {
    let sources = URL(filePath: Repository.file("Sources/Shell"))
    let line = try NSRegularExpression(
      pattern: #"(?:`|remedy: "|for example |: )([a-z][a-z-]+ [^`";,\n]*--?[a-z][^`";,\n]*)"#)
    var count = 0
    for path in try FileManager.default.subpathsOfDirectory(atPath: sources.path) where path.hasSuffix(".swift") {
      let source = try String(contentsOf: sources.appending(path: path), encoding: .utf8)
      let text = source.replacingOccurrences(of: "//+ .*", with: "", options: .regularExpression) as NSString
      for match in line.matches(in: text as String, range: NSRange(location: 0, length: text.length)) {
        let words = text.substring(with: match.range(at: 1)).split(separator: " ").map(String.init)
        guard let command = Self.table[words.prefix(2).joined(separator: " ")] ?? Self.table[words[0]],
          // "put --flag before …" and "use --flag …" are sentences.
          command.syntax == .usual, !words.contains("before"), words[0] != "use"
        else { continue }
        count += 1
        let known = (command.flags + GlobalFlags.all).flatMap { ["--\($0.name)", "-\($0.shorthand ?? "-")"] }
        for word in words.prefix(while: { $0 != "--" }) {
          guard let flag = word.prefixMatch(of: /--?[a-z][a-z-]*/)?.output else { continue }
          #expect(known.contains(String(flag)), "\(path): \(words.joined(separator: " "))")
        }
      }
    }
    #expect(count > 15)
  }

  @Test(
    "A hint for a pattern or a directory offers lines that work",
    arguments: [
      "get %", "del %", "cp % /n", "mv % /n", "ls %", "tree %", "du %", "log %", "diff %", "revert %", "lease of %",
    ],
    ["'/a b*'", "'/a b'", "-- '-x*'"])
  func offeredLines(line: String, key: String) async throws {
    let captured = CapturedSession(try EtcdNode.boot(), isTerminal: true)
    try await captured.run("put '/a b/c' 1\nput -- -x/c 1")
    var text = ""
    do { try await captured.run(line.replacing("%", with: key)) } catch {
      text = captured.session.describe(ShellError(any: error))
    }
    let offers = (captured.sink.errors + text).matches(of: /\n  run: (.*)/).map(\.output.1)
    #expect(!offers.isEmpty || !key.contains("*"))
    for offer in offers { try await captured.run(String(offer)) }
  }
}
