import TestSupport
import Testing

@Suite("A temporary copy is not mistaken for the cluster", .timeLimit(.minutes(3)))
struct BackupSourceTests {
  private let folder = TemporaryFolder()
  private var flags: [String] { ["--from-snapshot", folder.file("backup.db")] }

  init() async throws {
    let saved = try await Program.run(
      Program.etch, ["--nodes", "1", "-c", "put a 1", "-c", "snapshot save \(folder.file("backup.db"))"])
    try #require(saved.status == 0, "\(saved)")
  }

  @Test(
    "A verdict says what it applies to, and a write is refused",
    arguments: [["status"], ["cluster-health"], ["put", "a", "2"]])
  func singleCommand(words: [String]) async throws {
    let output = try await Program.run(Program.etch, flags + words)
    #expect(output.status == (words[0] == "put" ? 128 : 0) && output.errorText.contains("temporary copy"), "\(output)")
  }

  @Test("A write at the prompt says what it applies to")
  func prompt() throws {
    let terminal = try PseudoTerminal.run(
      Program.etch, arguments: flags, environment: ["HOME": folder.path, "NO_COLOR": "1"], columns: 200, rows: 24)
    try terminal.wait(for: "> ", seconds: 120)
    terminal.type("put a 2\r")
    try terminal.wait(for: "only this temporary copy was changed", seconds: 120)
  }
}
