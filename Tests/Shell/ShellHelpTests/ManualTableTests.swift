import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellHelp
@testable import ShellTestSupport

@Suite("The manual's tables agree with the program", .timeLimit(.minutes(5)))
struct ManualTableTests {
  @Test("The man page has the manual's exit statuses")
  func manPage() { #expect(CommandTable.standard.manualPage.contains("The password is wrong.")) }

  @Test(
    "Scripts and single commands differ as their table says",
    arguments: [
      ("Asks for confirmation | yes | no | no", "del --prefix /", "1\n", "1\n"),
      (
        "are literal or refused until `:set patterns on` | are literal", "get /z*z --count-only -w fields | grep Count",
        "", "\"Count\" : 0\n"
      ),
      ("works until a compaction | is unavailable", "undo > out; test -s out && echo works", "works\n", ""),
      ("| the value | the key and the value", "get /zz > out; cat out", "1", "/zz\n1\n"),
    ])
  func modes(row: String, line: String, inScript: String, alone: String) async throws {
    #expect(ManualDocument.named("scripts.md").markdown.contains(row))
    let folder = TemporaryFolder()
    #expect(try await folder.bash(#""$ETCH" --nodes 1 -c 'put /zz 1' -c '\#(line)'"#).text == "OK\n" + inScript)
    #expect(
      try await folder.bash(#""$ETCH" --data-dir d put /zz 1; "$ETCH" --data-dir d \#(line)"#).text == "OK\n" + alone)
  }

  @Test(
    "The limits are the server's defaults",
    arguments: [("1.5 MiB", "max-request-bytes", "1572864"), ("128", "max-txn-ops", "128")])
  func limits(text: String, flag: String, value: String) async throws {
    #expect(ManualDocument.named("promises.md").markdown.contains("| \(text) by default (`--\(flag)`)"))
    let help = try await Program.run(Program.etch, ["serve", "--help"]).text
    #expect(help.split(separator: "--").contains { $0.hasPrefix(flag) && $0.contains(value) })
  }

  @Test("The fault lab's page names every lab command")
  func lab() {
    let page = ManualDocument.named("fault-lab.md").markdown
    #expect(CommandTable.standard.family("lab").map(\.name).filter { !page.contains($0) } == [])
  }
}
