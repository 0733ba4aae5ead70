import ShellCore
import ShellLanguage
import Synchronization
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellSyntax
@testable import ShellTerminal
@testable import ShellTestSupport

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
    let console = Console(sink: page, to: .terminal(isColored: false))
    try await page.run(on: nil) {
      while true {
        console.writeLine("one more")
        try await Task.sleep(for: .milliseconds(1))
      }
    }
    await page.end()
  }

  @Test("A long listing reads and formats only as far as its reader goes")
  func longListing() async throws {
    final class LeavingReader: Console.Sink {
      let lineCount = Atomic(0)
      func write(_ bytes: [UInt8], toErrors: Bool) { lineCount.add(bytes.count { $0 == 10 }, ordering: .relaxed) }
      func waitForReader() async { withUnsafeCurrentTask { $0?.cancel() } }
    }
    let etcd = StubEtcd(keys: (0..<10_000).map { "/a/\($0)" })
    let session = CapturedSession(etcd, mode: .prompt, isTerminal: true).session
    let reader = LeavingReader()
    let listing = Task {
      try await session.run(
        try Tokenizer.statements(in: "ls -l /a")[0], on: Console(sink: reader, to: .terminal(isColored: false)))
    }
    await #expect(throws: (any Error).self) { try await listing.value }
    let lineCount = reader.lineCount.load(ordering: .relaxed)
    #expect(lineCount == 501)
    // All names, and the first values. The stub also returns the keys of a count.
    #expect(etcd.asked.keys < 13_000)
  }

  @Test("Held output can be shown early, and is not printed again at the end")
  func shownEarly() async throws {
    let captured = CapturedSession(StubEtcd(), mode: .prompt, isTerminal: true)
    let page = Page(on: captured.session.console, size: (columns: 80, rows: 24), program: ["true"])
    let console = Console(sink: page, to: .terminal(isColored: false))
    console.writeLine("first")
    #expect(captured.sink.output == "")
    console.showHeldOutputSoon()
    try await eventually { captured.sink.output == "first\n" }
    console.writeLine("second")
    #expect(captured.sink.output == "first\n")
    await page.end()
    #expect(captured.sink.output == "first\nsecond\n")
  }
}
