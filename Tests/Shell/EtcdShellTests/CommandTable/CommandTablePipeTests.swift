import EmbeddedCluster
import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellTestSupport

@Suite("A typed pipe gets the table that the screen shows", .timeLimit(.minutes(10)))
struct CommandTablePipeTests {
  /// The lines that print a table, where the command's examples don't, or take too long.
  private static let lines = [
    "ls": ["ls -l /app", "ls -lr /app"], "lease list": ["lease list -l"], "use": ["use"], "health": ["health 1ms"],
    "locks": ["locks", "locks /jobs"],
  ]
  private static let commands = Command.names { command in
    let isOwnTable = command.output == .records && !EtcdctlCommands.names.contains(command.name)
    // `monitor` needs a port for other clients, and `bench` prints a report.
    return lines[command.name] != nil || (isOwnTable && command.name != "monitor" && !command.name.hasPrefix("bench"))
  }

  private func makeStage() async throws -> Stage {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 3))
    let stage = try Stage(on: cluster, lab: cluster, mode: .prompt, isTerminal: true)
    stage.session.change { $0.isPaging = false }
    await stage.run("put /app/db/host db\nput /app/port 8080\nput /app/port 8081\nput /app/owner me --ttl 600")
    return stage
  }

  /// What a program receives from the line, or prints if it is given.
  private func piped(_ line: String, to program: String = "cat", on stage: Stage) async throws -> [String] {
    await stage.run("\(line) | \(program) > out.txt")
    return try stage.folder.read("out.txt").split(separator: "\n").map(String.init)
  }

  @Test("grep finds every name that the screen shows", arguments: commands)
  func names(name: String) async throws {
    let stage = try await makeStage()
    await stage.run("context prod --endpoints 127.0.0.1:1\nlock /jobs/backup &")
    try await eventually { await stage.run("locks").output.contains("held") }
    let command = Command.named(name)
    var names: [Substring] = []
    for line in Self.lines[name] ?? command.examples.filter(command.isRun) {
      let screen = await stage.run(line).output
      let shown = screen.matches(of: /node-\d|prod|\/(?:app|jobs)\/[\w\/]*/).map(\.output)
      let rows = try await piped(line, to: "grep -E 'node-|prod|/app|/jobs'", on: stage)
      for name in shown { #expect(rows.contains { $0.contains(name) }, "\(line): \(name) is not in \(rows)") }
      #expect(!rows.contains { $0.contains(/, (,|\d+,)|\e/) }, "\(line): \(rows)")
      names += shown
    }
    #expect(!names.isEmpty || command.group == .navigation)
    await stage.session.end()
  }

  @Test("grep finds a server's member by its name, which differs from its endpoint")
  func remoteMember() async throws {
    let etcd = try await RealEtcd.start(.etch)
    let terminal = try PseudoTerminal.plainPrompt(["--endpoints", etcd.clientURL])
    try terminal.wait(for: "> ")
    for line in ["status", "health 1ms", "raft", "top 0.1 --count 1"] {
      // Capitals tell the result from the echo of the typed line.
      let shown = try terminal.run("\(line) | grep '^\(etcd.name) ' | tr a-z A-Z")
      #expect(shown.contains(etcd.name.uppercased() + " "), "\(shown)")
    }
  }

  @Test("Only a pager gets the headings, and no program gets the values of ls -l")
  func headings() async throws {
    let stage = try await makeStage()
    let rows = try await piped("ls -l /app", on: stage)
    #expect(rows.map { $0.split(separator: " ").last } == ["/app/db/", "/app/owner", "/app/port"])
    let paged = try await piped("ls -l /app", to: try await stage.folder.makeCat(named: "less"), on: stage)
    #expect(paged.count == 4 && paged[0].hasPrefix("SIZE  REVISION") && paged[0].hasSuffix("ENTRY"), "\(paged)")
    #expect(try await piped("time status", on: stage).first?.hasPrefix("node-1  ") == true)
    await stage.session.end()
  }

  @Test("Files, aliases, scripts, other formats and etcdctl's commands keep their form, but stored results don't")
  func unchanged() async throws {
    let stage = try await makeStage()
    try stage.folder.write("ls -l /app | cat > \(stage.folder.file("out.txt"))\n", to: "setup.etch")
    await stage.run("alias save ls -l /app | cat > out.txt")
    for line in ["ls -l /app > out.txt", "save", "source setup.etch", "member list > out.txt"] {
      try stage.folder.write("", to: "out.txt")
      await stage.run(line)
      #expect(try stage.folder.read("out.txt").contains(", "), "\(line)")
    }
    #expect(await stage.run("let row = ls -l /app | tail -1\necho $row").output.hasSuffix("  /app/port\n"))
    #expect(await stage.run("ls -l /app | tail -1 | put /row\nget /row").output.contains("  /app/port"))
    #expect(try await piped("ls -l /app -w json", on: stage).first?.hasPrefix("[{") == true)
    #expect(try await piped("du /app", on: stage).allSatisfy { $0.contains("\t") })
    await stage.session.end()
  }

  @Test("log gives a pipe the revision on each line")
  func log() async throws {
    let stage = try await makeStage()
    await stage.run("put /app/port $'80\\nit\\'s 82\\n'\ndel /app/port")
    #expect(
      try await piped("log /app/port", to: "grep @", on: stage)
        == [
          "/app/port@3 PUT 8080", "/app/port@4 PUT 8081", "/app/port@6 PUT 80", "/app/port@6 it's 82",
          "/app/port@7 DELETE",
        ])
    #expect(try await piped("log /app/owner", to: "tail -1", on: stage) == ["/app/owner@5 PUT me"])
    await stage.session.end()
  }
}
