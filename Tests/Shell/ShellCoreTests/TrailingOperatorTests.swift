import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("A line that ends with &&, || or |", .timeLimit(.minutes(10)))
struct TrailingOperatorTests {
  private static let operators = ["&&", "||", "|"]

  private func run(_ lines: String, in mode: Session.Mode) async throws -> (Stage.Outcome, contents: [String: String]) {
    let stage = try await Stage(for: .named("get"), mode: mode)
    var outcome = await stage.run(lines)
    outcome.bytes += ((try? stage.folder.read("out.txt")) ?? "").utf8
    let contents = try await stage.contents()
    await stage.session.end()
    return (outcome, contents)
  }

  @Test("The operator never becomes a key", arguments: Command.names { $0.keyParameter != nil })
  func everyCommand(name: String) async throws {
    let command = Command.named(name)
    for (index, parameter) in command.parameters.enumerated() where parameter.namesKeys && !parameter.isPattern {
      let words = command.words(key: "/app/port").map(\.text).prefix(index)
      for sign in Self.operators {
        let line = ([name] + words + [sign]).joined(separator: " ")
        for mode in [Session.Mode.script, .prompt] {
          let outcome = try await run(line, in: mode).0
          #expect(outcome.status == 128 && outcome.requests.isEmpty, "\(line): \(outcome.errors)")
        }
      }
    }
  }

  @Test(
    "The prompt treats the lines as one",
    arguments: [
      "get /missing &&⏎del /app/port", "get /app/port &&⏎del /app/port", "get /missing ||⏎del /app/port",
      "cd /app &&⏎put a 1 &&⏎get a", "cat /missing &&⏎del /app/port", "echo a && get /missing &&⏎del /app/port",
      "get /app/port |⏎tr 8 9 |⏎put /app/port", "ls /app |⏎sort -r |⏎head -1 > out.txt",
      "get /app/port > out.txt &&⏎del /app/port", "assert version(/none) = 1 &&⏎del /app/port",
      "txn del /app/db &&⏎del /top", "etcdctl get /app/port &&⏎etcdctl del /app/port",
    ],
    ["\n", " # why\n\n  "])
  func joined(line: String, lineBreak: String) async throws {
    let (expected, expectedContents) = try await run(line.replacing("⏎", with: " "), in: .prompt)
    let (found, contents) = try await run(line.replacing("⏎", with: lineBreak), in: .prompt)
    #expect(found.status == expected.status && contents == expectedContents)
    #expect(found.output == expected.output && found.errors == expected.errors)
  }

  @Test("The prompt reads on after a here-document")
  func hereDocument() async throws {
    let contents = try await run("put /a <<END &&\nx\nEND\nput /b y", in: .prompt).contents
    #expect(contents["/a"] == "x\n@3" && contents["/b"] == "y@4")
  }

  @Test(
    "If a script refuses the line, or it fails, the lines that continue it don't run",
    arguments: [
      "get /missing &&", "get /app/port |", "ls /app | sort |", "time get /app &&",
      "txn if mod(/a) = 0 then get /app |",
      "alias g get /app\ng &&", "!true &&", "get /missing &&\n\n# why\nget /other &&",
    ],
    [false, true])
  func refused(line: String, isBatched: Bool) async throws {
    let stage = try await Stage(for: .named("get"))
    stage.session.change { $0.writes = isBatched ? .batched : .direct }
    let expected = try await stage.contents()
    let outcome = await stage.run(":set keep-going on\n\(line)\n  del /app/port")
    #expect(outcome.status != 0, "\(outcome.errors)")
    #expect(try await stage.contents() == expected)
    await stage.session.end()
  }

  @Test(
    "As a value, a pattern or text, the operator needs quotes",
    arguments: [
      "echo a &&", "echo a |", "put /a &&", "put /a |", "grep -F |", "grep -e ||", "find &&", "keys ||",
      "ls -r /app --exclude &&", "txn put /a &&", "txn put /a 1; put /b ||", "assert value(/top) != &&",
      "let a = echo &&", "get /app &&",
    ])
  func text(line: String) async throws {
    let refused = try await run(line, in: .script).0
    #expect(refused.status == 128 && refused.errors.contains("quote it"), "\(refused.errors)")
    let quoted = line.replacing(/[&|]+$/) { "'\($0.output)'" }
    for mode in [Session.Mode.script, .prompt] {
      let (outcome, contents) = try await run("put /top 1\n\(quoted)\nput /after 1", in: mode)
      #expect(outcome.status == 0 && contents["/after"] != nil, "\(outcome.errors)")
    }
  }

  @Test("At a terminal, Enter after the operator runs nothing yet", arguments: ["xterm", "dumb"])
  func terminal(type: String) throws {
    let terminal = try PseudoTerminal.prompt(environment: ["TERM": type, "NO_COLOR": "1"])
    terminal.type("put /a kept\r")
    try terminal.wait(for: "OK")
    terminal.type("get /backup &&\r  del /a\r")
    try terminal.wait(for: "the rest of the line was not run")
    terminal.type("get /a |\rtr a-z A-Z\r")
    try terminal.wait(for: "KEPT")
  }
}
