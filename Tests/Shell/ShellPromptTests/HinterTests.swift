import Foundation
import Testing

@testable import EtcdShell
@testable import ShellPrompt

@Suite("Hints for missing arguments")
struct HinterTests {
  @Test("Each line of Hints.txt shows its hint")
  func table() throws {
    let file = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Hints.txt")
    let hinter = Hinter(translator: Translator(table: .standard))
    for line in try String(contentsOf: file, encoding: .utf8).split(separator: "\n").dropFirst() {
      let bar = line.firstIndex(of: "|")!
      let typed = String(line[..<bar])
      let expected = String(line[line.index(after: bar)...])
      #expect(hinter.hint(typed) ?? "" == expected, "typed: \(typed)")
    }
  }

  @Test func pipedPutTakesNoValue() {
    let hinter = Hinter(translator: Translator(table: .standard))
    #expect(hinter.hint("get /a | put /b ") == nil)
    #expect(hinter.hint("ls | each k put /b ")?.contains("value") == true)
  }
}
