import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellFlags
@testable import ShellLanguage
@testable import ShellSyntax

@Suite("Flags are parsed as by pflag")
struct FlagTests {
  static let prefix = Flag.bool("prefix", short: "p", "a switch")
  static let limit = Flag.integer("limit", short: "l", "a number")
  static let order = Flag.choice("order", default: Order.ascending, "a choice")

  enum Order: String, FlagChoice { case ascending = "ASCEND", descending = "DESCEND" }

  static let table = CommandTable([
    Command(
      "probe", aliases: ["p"], group: .keys, summary: "A command with every kind of flag",
      parameters: [Parameter("key", .key), Parameter("value", .value, optional: true, repeated: true)],
      flags: [
        prefix, limit, order, Flag.duration("for", "a duration"), Flag.lease("lease", "a lease"),
        Flag.text("note", short: "n", "a text"),
      ], run: { _ in }),
    Command("lease grant", group: .leases, summary: "", parameters: [Parameter("ttl", .integer)], run: { _ in }),
    Command("lease list", group: .leases, summary: "", run: { _ in }),
    Command(
      "echo", group: .session, summary: "", parameters: [Parameter("w", .text, repeated: true)], syntax: .literal,
      run: { _ in }),
    .help,
  ])

  static func parse(_ line: String) throws -> CommandTable.Parsed {
    try table.parse(try Tokenizer.statements(in: line)[0].words)
  }

  @Test(
    "Flags can stand anywhere, with their value attached or in the next word",
    arguments: [
      "probe a --limit=3 --prefix", "probe --limit 3 a -p", "p -pl3 a", "p -pl 3 a", "p -l=3 a --prefix=true",
      "p -p -l 0x3 a",
      "probe --limit 9 --limit 3 a -p", "probe --prefix=false a --limit=3 --prefix=T",
    ])
  func forms(_ line: String) throws {
    let parsed = try Self.parse(line)
    #expect(parsed.words.map(\.text) == ["a"])
    #expect(parsed.flags[Self.prefix])
    #expect(parsed.flags[Self.limit] == 3)
  }

  @Test("Two dashes end the flags")
  func dashes() throws {
    let parsed = try Self.parse("probe -p a -- --limit -x")
    #expect(parsed.words.map(\.text) == ["a", "--limit", "-x"])
    #expect(parsed.wordsBeforeDashes == 1)
    #expect(try Self.parse("probe a - b").words.map(\.text) == ["a", "-", "b"])
    #expect(try Self.parse("probe a").wordsBeforeDashes == nil)
  }

  @Test("A here-document is a value even if it begins with a dash")
  func hereDocument() throws {
    #expect(try Self.parse("probe a <<EOF\n- x\nEOF").words.map(\.text) == ["a", "- x\n"])
  }

  @Test("Choices ignore case and are returned as the table spells them")
  func choices() throws {
    #expect(try Self.parse("probe a --order descend").flags[Self.order] == .descending)
    #expect(try Self.parse("probe a -w JSON").flags[GlobalFlags.format] == .json)
  }

  @Test("Global flags may stand around a command of two words")
  func families() throws {
    let parsed = try Self.parse("-w json lease --hex grant 5")
    #expect(parsed.command.name == "lease grant")
    #expect(parsed.flags[GlobalFlags.format] == .json)
    #expect(parsed.flags[GlobalFlags.hex])
    #expect(parsed.words.map(\.text) == ["5"])
  }

  @Test("The case of a command's name does not matter, except to etcdctl")
  func caseOfNames() throws {
    #expect(try Self.parse("LEASE Grant 5").command.name == "lease grant")
    #expect(try Self.parse("PROBE a").command.name == "probe")
    #expect(throws: ShellError.self) { try CommandTable.etcdctl.parse([Word("GET"), Word("a")]) }
  }

  @Test("A command that reads no flags gets its words unchanged")
  func rawWords() throws {
    #expect(try Self.parse("echo -n --limit x --").words.map(\.text) == ["-n", "--limit", "x", "--"])
  }

  @Test("--help asks for the command's help")
  func help() throws {
    let parsed = try Self.parse("lease grant --help")
    #expect(parsed.command.name == "help")
    #expect(parsed.words.map(\.text) == ["lease grant"])
    #expect(try Self.parse("lease -h").words.map(\.text) == ["lease"])
  }
}
