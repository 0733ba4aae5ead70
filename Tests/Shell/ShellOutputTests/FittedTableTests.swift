import EtcdAPI
import Foundation
import ShellLanguage
import Testing

@testable import ShellOutput

@Suite("Tables that fit the terminal") struct FittedTableTests {
  private static let names = (34...38).map { "ip-10-0-12-\($0).ec2.internal" }

  private func lines(_ output: CommandOutput, width: Int, color: Bool = false, format: OutputFormat = .simple) throws
    -> [String]
  {
    var out = ByteWriter()
    try OutputWriter(format: format, terminal: TerminalStyle(color: color, width: width)).write(output, to: &out)
    return String(decoding: out.bytes, as: UTF8.self).split(separator: "\n").map(String.init)
  }

  @Test("-w table keeps its borders unless they would wrap on the terminal")
  func borders() throws {
    let table = CommandOutput.records(Records(["name", "state"], rows: [[.text(Self.names[0]), .text("up")]]))
    #expect(try lines(table, width: 38, format: .table)[3] == "| ip-10-0-12-34.ec2.internal |    up |")
    #expect(try lines(table, width: 37, format: .table).last == "ip-10-0-12-34.ec2.internal  up")
  }

  @Test func allFalseColumnGoesFirst() throws {
    let records = Records(["name", "learner", "version"], rows: [[.text("a"), .text("false"), .text("3.5.30")]])
    #expect(try lines(.records(records), width: 15)[0] == "NAME  VERSION")
  }

  @Test func typedDirectoryGoesBeforeTheName() throws {
    let records = Records(["entry"], rows: [[.text("/services/payments/" + Self.names[0])]])
    let table = records.laidOut(TableLayout(["entry": .key(in: "/services/payments/")]))
    #expect(try lines(.records(table), width: 30)[1] == "…/" + Self.names[0])
  }

  @Test("Low-priority columns go first, then cells are shortened, and then other columns go")
  func priorities() throws {
    let row: [Records.Field] = [.text(Self.names[0]), .text("1234567890123"), .text("3.5.30"), .text("up")]
    let layout = TableLayout(["name": .memberName, "index": .low, "state": .high])
    let table = CommandOutput.records(Records(["name", "index", "version", "state"], rows: [row]).laidOut(layout))
    #expect(try lines(table, width: 57).last == "ip-10-0-12-34.ec2.internal  1234567890123  3.5.30   up")
    #expect(try lines(table, width: 56)[1] == "ip-10-0-12-34.ec2.internal  3.5.30   up")
    #expect(try lines(table, width: 56)[2] == "not shown: INDEX; add -w yaml to see everything")
    #expect(try lines(table, width: 41)[1] == "ip-10-0-12-34…  3.5.30   up")
    #expect(try lines(table, width: 29)[1] == "ip-10-0-12-34…  up")
    #expect(try lines(table, width: 1)[1] == "ip-10-0-12-34…")
  }

  @Test(
    "A shortened name keeps the part that differs",
    arguments: [
      ("ip-10-0-12-3#.ec2.internal", "ip-10-0-12-31…"), ("production-control-plane-#", "produ…ol-plane-1"),
      ("production-control-plane-#.eu-west.example.com", "…1.eu-west.exam…"), ("東京の本番クラスタの制御ノード#", "東京…御ノード1"),
    ])
  func distinguishingPart(pattern: String, expected: String) {
    let names = ["1", "2"].map { pattern.replacing("#", with: $0) }
    #expect(Abbreviation.hostName.shorten(names, to: 16)?.first == expected)
  }

  @Test("Keys that would look alike stay whole, at the end of the row")
  func indistinguishable() throws {
    let filler = String(repeating: "x", count: 60)
    let keys = ["a\(filler)1\(filler)", "a\(filler)2\(filler)", "b\(filler)1\(filler)"]
    let records = Records(["key", "size"], rows: keys.map { [.key(Data($0.utf8)), .size(1)] })
    #expect(try lines(.records(records), width: 40) == ["SIZE  KEY"] + keys.map { "1 B   \($0)" })
  }

  @Test("Rows are sorted by name, and colour doesn't move the columns")
  func orderAndColor() throws {
    let rows: [[Records.Field]] = [
      [.nothing, .warning("new")], [.problem("n-10"), .text("down")], [.text("n-9"), .text("up")],
    ]
    let table = CommandOutput.records(Records(["name", "state"], rows: rows).laidOut(TableLayout(sortedBy: "name")))
    #expect(try lines(table, width: 80) == ["NAME  STATE", "n-9   up", "n-10  down", "      new"])
    let colored = try lines(table, width: 80, color: true)
    #expect(colored[2...] == ["\u{1b}[31mn-10\u{1b}[m  down", "      \u{1b}[33mnew\u{1b}[m"])
  }

  @Test("endpoint status keeps the host and the alarm", arguments: [80, 120], ["3.5.30", "3.6.4"])
  func endpointStatus(width: Int, version: String) throws {
    var status = StatusResponse()
    status.header.memberID = .max
    status.version = version
    status.raftIndex = 123_456_789
    status.errors = ["memberID:10276657743932975437 alarm:NOSPACE "]
    let endpoints = Self.names.reversed().map { EndpointStatus(endpoint: "https://\($0):2379", status: status) }
    let lines = try lines(.endpointStatus(endpoints), width: width)
    try #require(lines.count == 7 && lines.allSatisfy { $0.columnCount <= width }, "\(lines)")
    for (line, name) in zip(lines[1...], Self.names) {
      #expect(line.contains(name.prefix(13)) && line.contains("NOSPACE"))
    }
  }
}
