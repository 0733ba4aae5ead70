import TestSupport
import Testing

@Suite("ls", .timeLimit(.minutes(2)))
struct ListTests {
  private static let yaml = "# \(String(repeating: "billing ", count: 12))\nname: a\nlevel: "

  @Test("A listing cuts a value once, at its end")
  func listing() throws {
    let terminal = try PseudoTerminal.prompt()
    try terminal.wait(for: "etch:memory")
    try terminal.run("put /config/app.yaml $'\(Self.yaml.replacing("\n", with: "\\n"))info'")
    let shown = try terminal.run("ls -l /config")
    #expect(shown.contains(/# billing billing[ a-z]*…\s/) && !shown.contains("bytes") && !shown.contains("everything"))
  }

  @Test("A listing keeps the end of a value that was not cut before")
  func listingOfImages() throws {
    let terminal = try PseudoTerminal.prompt()
    try terminal.wait(for: "etch:memory")
    try terminal.run("put /images/api-canary images.eu-west.example.com/shop/backend/services/api:1.26.0")
    #expect(try terminal.run("ls -l /images").contains(/…\S*api:1.26.0/))
  }

  @Test("Only a plain listing on the screen has columns")
  func columns() throws {
    let terminal = try PseudoTerminal.plainPrompt()
    try terminal.wait(for: "etch:memory")
    try terminal.run("put /app/db/url 1 && put '/app/a b' 1 && put /app/port 1")
    #expect(try terminal.run("ls /app").contains(#"/app/a\ b  /app/db/   /app/port"#))
    for line in ["ls -1 /app", "ls -r /app", "ls /app | cat"] {
      #expect(try terminal.run(line).contains("\r\n/app/port\r\n"), "\(line)")
    }
    #expect(try terminal.run("ls -a --rev -1 /app").contains(#"/app/a\ b  /app/db/\#r\#n"#))
    #expect(try terminal.run("pwd").contains("(top level)"))
    #expect(try terminal.run("cd /app && ls").contains(#"a\ b  db/   port"#))
  }
}
