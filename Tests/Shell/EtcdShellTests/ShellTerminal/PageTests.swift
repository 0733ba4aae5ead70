import Testing

@testable import EtcdShell
@testable import ShellTerminal

@Suite("Paging of long output", .timeLimit(.minutes(1)))
struct PageTests {
  @Test(
    "Rows are counted for a screen of ten columns",
    arguments: [
      ("", 0), ("a\n", 1), ("a\nb\n", 2), ("\n\n", 2), ("0123456789\n", 1), ("0123456789a\n", 2),
      ("\u{1b}[36m0123456789\u{1b}[m\n", 1),
    ])
  func rows(text: String, count: Int) { #expect(Page.rows(of: Array(text.utf8), columns: 10) == count) }

  @Test("Quitting the pager ends a command that is still printing")
  func left() async throws {
    let session = CapturedSession(StubEtcd(), mode: .prompt).session
    // `true` exits at once, like a user who leaves the pager.
    let page = Page(on: session.console, size: (columns: 80, rows: 3), program: ["true"])
    let console = Console(sink: page, isTerminal: true)
    try await page.run(on: nil) {
      while true {
        console.writeLine("one more")
        try await Task.sleep(for: .milliseconds(1))
      }
    }
    await page.end()
  }
}
