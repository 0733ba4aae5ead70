import Foundation
import TestSupport
import Testing

@testable import KeyCommands
@testable import ShellLanguage

@Suite("The patterns of grep", .timeLimit(.minutes(5)))
struct LinePatternTests {
  private static let host = "paymentsgateway.production.internal.example.org:80"

  @Test("-o keeps bytes that aren't text, also with rare syntax", arguments: ["", "(?!x)"])
  func partsOfBinary(rareSyntax: String) throws {
    let pattern = try LinePattern([Word(rareSyntax + "a.b")], isWholeWord: true)
    let line = [0xff] + "e\u{301} a".utf8 + [0xfe] + "b aéb ca-b a-bc".utf8
    #expect(line.withUnsafeBytes(pattern.matchingParts) == [Data([0x61, 0xfe, 0x62]), "aéb".data])
  }

  @Test("-o doesn't read the rest of the line again for each match")
  func manyParts() throws {
    let line = [UInt8](repeating: UInt8(ascii: "a"), count: 50_000)
    #expect(line.withUnsafeBytes(try LinePattern([Word("a|(a+)+b")]).matchingParts).count == line.count)
  }

  @Test("Ctrl-C ends a search that backtracks forever, and the keys stay")
  func interruption() throws {
    let terminal = try PseudoTerminal.run(Program.etch)
    try terminal.wait(for: "etch:memory")
    try terminal.run(":set pager off")
    // The first page of the scan ends with the 32nd key.
    for number in 1...32 { try terminal.run("put /a\(number) found") }
    try terminal.run("put /host \(Self.host)")
    terminal.type(#"grep '^(?!x)([a-z]+\.?)+$'"# + "\r")
    try terminal.wait(for: "/a9")
    terminal.type("\u{3}")
    try terminal.wait(for: "etch:memory")
    #expect(try terminal.run("get /host").contains(Self.host))
  }
}
