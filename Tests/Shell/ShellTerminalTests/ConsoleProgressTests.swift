import TestSupport
import Testing

@testable import ShellCore
@testable import ShellInput
@testable import ShellTerminal
@testable import ShellTestSupport

@Suite("The progress of long reads", .timeLimit(.minutes(5)))
struct ConsoleProgressTests {
  private static let erase = "\r\u{1b}[K"
  private let folder = TemporaryFolder()

  @Test(
    "Only a terminal shows a bar",
    arguments: [("grep x", true), ("du", true), ("export /", true), ("du > FILE", true), ("du", false)])
  func slowScan(line: String, isTerminal: Bool) async {
    let etcd = StubEtcd(keys: (10..<50).map { "/a/\($0)" }, delay: .milliseconds(1010))
    let shell = CapturedSession(etcd, isTerminal: isTerminal)
    let script = line.replacing("FILE", with: folder.file("out"))
    #expect(await shell.run(ScriptReader(name: "test", text: Array(script.utf8))) == 0)
    #expect(shell.sink.errors.contains("\r 32 / 40 [") == isTerminal)
    #expect(shell.sink.errors.contains("80%\u{1b}[K" + Self.erase) == isTerminal)
  }

  @Test("The bar stays while results go to a file, and never appears beside a pipe")
  func redirected() {
    let sink = CapturedSession.Sink()
    let console = Console(sink: sink, to: .file, isErrorTerminal: true)
    console.showStatus("1")
    console.write(String(repeating: "x", count: 100_000))
    console.showStatus("2")
    #expect(console.showsProgress && sink.errors == "\r1\u{1b}[K\r2\u{1b}[K")
    #expect(!Console(sink: sink, to: .stream, isErrorTerminal: true).showsProgress)
    #expect(!Console(sink: sink, to: .file).showsProgress)
  }

  @Test("The bar makes way for results and for a pager")
  func makesWay() {
    let screen = CollectedText()
    let console = Console(sink: screen, to: .terminal(isColored: false))
    // As after a pipeline.
    console.writeRaw(" \r")
    console.showStatus("1")
    console.write("half a")
    console.showStatus("2")
    console.writeLine(" line")
    console.showStatus("3")
    console.lendTerminal()
    console.showStatus("4")
    console.takeTerminalBack()
    #expect(screen.all == " \r\r1\u{1b}[K\(Self.erase)half a line\n\r3\u{1b}[K\(Self.erase)")
  }
}
