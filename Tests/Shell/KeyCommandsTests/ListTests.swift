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
}
