import Foundation
import ShellOutput
import TestSupport
import Testing

@Suite("Every table on a terminal", .timeLimit(.minutes(5))) struct ConsoleTableWidthTests {
  private static let names = [38, 34, 36, 35, 37].map { "ip-10-0-12-\($0).ec2.internal" }
  private static let memberTables = [
    "member list", "status", "health 0.1s", "top 0.1 --count 1", "raft", "lab status", "endpoint status",
    "endpoint health", "endpoint hashkv",
  ]

  /// Runs the commands on five members with long names, and returns the lines that each one printed.
  private func run(_ commands: [String], after setup: [String], width: Int) throws -> [[String]] {
    let folder = TemporaryFolder()
    try folder.write(Self.names.joined(separator: "\n"), to: "nodes")
    let script = (setup + commands.flatMap { ["echo NEXT", $0] }).map { $0.replacing("FILE", with: folder.file("db")) }
    let terminal = try PseudoTerminal.run(
      Program.etch,
      arguments: ["--nodes", "5", "--data-dir", folder.path, "--keep-going"] + script.flatMap { ["-c", $0] },
      environment: ["HOME": folder.path], columns: width)
    _ = try terminal.waitForExit()
    let outputs = terminal.output.components(separatedBy: "NEXT\r\n").dropFirst()
    try #require(outputs.count == commands.count, "\(terminal.output)")
    return outputs.map { $0.components(separatedBy: "\r\n") }
  }

  /// The headings, which are bold, and the rows.
  private func table(in lines: [String], rowCount: Int) -> [String] {
    lines.drop { !$0.hasPrefix("\u{1b}[1m") }.prefix(rowCount + 1).map(\.withoutColors)
  }

  @Test("Each item has one row that fits", arguments: [80, 120])
  func fits(width: Int) throws {
    let directory = "/registry/leases/" + String(repeating: "long-name-", count: 9)
    let setup =
      Self.names.map { "put \(directory)/\($0) 1" } + [
        "lock /locks\(directory) &", "snapshot save FILE",
        "context all --endpoints " + (1...9).map { "https://127.0.0.1:\($0)" }.joined(separator: ","),
      ]
    let keyTables = ["ls -l \(directory)", "bigkeys /registry", "hotkeys /registry"]
    let otherTables = ["locks", "lease list -l", "use", "lab timeline 1", "snapshot status FILE", "hashkv FILE"]
    let commands = Self.memberTables + keyTables + otherTables
    for (command, lines) in zip(commands, try run(commands, after: setup, width: width)) {
      let rowCount = otherTables.contains(command) ? 1 : 5
      let table = table(in: lines, rowCount: rowCount)
      #expect(table.count == rowCount + 1 && table.allSatisfy { 1...width ~= $0.count }, "\(command): \(lines)")
      if table.contains(where: { $0.contains("…") }) { #expect(lines.contains { $0.contains("to see everything") }) }
      if otherTables.contains(command) { continue }
      var numbers = table.compactMap { $0.firstMatch(of: /ip-10-0-12-(\d\d)/).flatMap { Int($0.1) } }
      if keyTables.contains(command) { numbers.sort() }
      #expect(numbers == Array(34...38), "\(command): \(lines)")
    }
  }

  @Test("Problems are red, and a new member has its name")
  func problems() throws {
    // The reads wait until every member has started.
    let setup = [
      "put a 1", "endpoint health", "member add node-b http://node-b:2380 --learner",
      "lab stop ip-10-0-12-34.ec2.internal", "put a 2",
    ]
    let outputs = try run(["member list", "status", "lab status", "raft"], after: setup, width: 80)
    for (lines, word) in zip(outputs, ["no answer", "no answer", "stopped", "stopped"]) {
      let table = table(in: lines, rowCount: 6)
      try #require(table.count == 7 && table.allSatisfy { $0.count <= 80 }, "\(lines)")
      #expect(lines.contains { $0.contains("ip-10-0-12-34") && $0.contains("\u{1b}[31m\(word)\u{1b}[m") }, "\(lines)")
      #expect(table[6].contains("node-b ") && table[6].contains("unstarted"), "\(lines)")
    }
    let status = outputs[1]
    #expect(status[1...5].allSatisfy { $0.hasPrefix("ip-10-0-12-") }, "\(status)")
    #expect(status.contains { $0.hasPrefix("\u{1b}[31mcluster is ") }, "\(status)")
    #expect(status.contains { $0.hasPrefix("  node-b (") }, "\(status)")
  }
}
