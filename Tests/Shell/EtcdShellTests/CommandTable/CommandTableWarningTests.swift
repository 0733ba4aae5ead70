import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("Warnings and results of every command", .timeLimit(.minutes(10)))
struct CommandTableWarningTests {
  private func example(of command: Command) -> String { command.examples.first(where: command.isRun)! }

  @Test(
    "As an error, a warning about the node comes before the command's first request",
    arguments: [Session.Mode.script, .prompt, .oneShot])
  func unmeantNode(mode: Session.Mode) async throws {
    let stage = try Stage(on: EtcdNode.boot(), mode: mode)
    stage.session.change { $0.warningsAsErrors = .on }
    for command in CommandTable.standard.commands where command.needsNode {
      // These are refused here anyway.
      if [.lab, .remote].contains(command.place) || command.place == .session && mode == .oneShot { continue }
      stage.session.script.nodeDoubt = .warning(Warning("this is the wrong node"))
      let outcome = await stage.run(example(of: command))
      #expect(outcome.errors.contains("the wrong node") && outcome.requests == [], "\(command.name): \(outcome.errors)")
    }
    await stage.session.end()
  }

  @Test(
    "The examples in help give no warning",
    // The first leaves a single member without quorum, and the second has no clients to monitor.
    arguments: TestTier.sample(Command.names { !["member add", "monitor"].contains($0.name) }, every: 3))
  func examples(name: String) async throws {
    let command = Command.named(name)
    // A rolling operation warns that a single member is unavailable meanwhile.
    let steps = try await Stage(for: command).runExamples(of: command) { $0.contains("--dry-run") ? nil : $0 }
    for step in steps { #expect(!step.outcome.errors.contains("warning: "), "\(step.line): \(step.outcome.errors)") }
  }

  @Test(
    "A command that works on files warns of every flag that selects a cluster",
    arguments: ["--endpoints=a:1", "--ssh=a", "--local", "--discovery-srv=a", "--nodes=3", "--data-dir=a"])
  func ignoredFlags(flag: String) throws {
    let commands = CommandTable.standard.commands.filter { $0.place == .offline && $0.group == .maintenance }
    for line in commands.map(example) + ["defrag --data-dir d"] {
      func warnings(_ flags: [String]) throws -> [Warning] {
        let arguments = ["etch"] + flags + line.split(separator: " ").map(String.init)
        return try Launch(arguments: arguments.map { Array($0.utf8) }, environment: [:], isInteractive: false).warnings
      }
      #expect(try warnings([]).isEmpty, "\(line)")
      let isUsed =
        (flag == "--local" && line.hasPrefix("snapshot restore"))
        || (flag == "--data-dir=a" && line.contains("--data-dir"))
      if flag == "--ssh=a", line.contains("--data-dir") {
        #expect(throws: ShellError.self) { try warnings([flag]) }
      } else {
        #expect(try warnings([flag]).count == (isUsed ? 0 : 1), "\(line)")
      }
    }
  }

  @Test(
    "The counts in a result are those of the keys that changed",
    arguments: [
      "cp /app/port /other", "cp /app/port /new", "cp --prefix /app/ /copy/", "mv /app/port /other",
      "mv --prefix /app/ /copy/", "mv --prefix /app/ /new/", "mv /app/port /other --if-rev 9",
      "import backup.ndjson --strip /app --into /copy", "import backup.ndjson --strip /app --into /copy --prune",
      "revert --prefix /copy/ --rev 2",
    ], [Session.Mode.script, .prompt])
  func counts(line: String, mode: Session.Mode) async throws {
    let stage = try await Stage(for: .named("mv"), mode: mode)
    await stage.run("export /app/ backup.ndjson\nput /copy/port 1\nput /copy/old 1")
    let before = try await stage.contents()
    let output = await stage.run(line + " -w json").output.lines().last ?? ""
    let after = try await stage.contents()
    let result = try JSONSerialization.jsonObject(with: Data(output.utf8)) as? [String: Any]
    #expect(result?["created"] as? Int == after.keys.count { before[$0] == nil })
    #expect(result?["overwritten"] as? Int == after.count { before[$0.key] != nil && before[$0.key] != $0.value })
    #expect(result?["deleted"] as? Int == before.keys.count { after[$0] == nil })
    await stage.session.end()
  }

  @Test(
    "assert --fails-with accepts etch's and etcdctl's words for a missing key, wherever the output goes",
    arguments: ["get", "ls", "tree", "log", "lease of", "revert", "diff"].map { "\($0) /app/por" } + [
      "mv /app/por /b", "cp /app/por /b", "get /app", "get app/port",
    ])
  func wordings(line: String) async throws {
    func run(_ line: String, isTerminal: Bool) async throws -> ShellError? {
      let captured = CapturedSession(try EtcdNode.boot(), isTerminal: isTerminal)
      var failure: ShellError?
      do {
        try await captured.run("put /app/port 1\n\(line)")
      } catch {
        failure = ShellError(any: error)
      }
      await captured.session.end()
      return failure
    }
    let onTerminal = try #require(await run(line, isTerminal: true))
    let inPipe = try #require(await run(line, isTerminal: false))
    for text in [onTerminal.message, inPipe.inOwnWords.message, inPipe.message] {
      for isTerminal in [true, false] {
        #expect(try await run("assert --fails-with '\(text)' \(line)", isTerminal: isTerminal) == nil, "\(text)")
      }
    }
    #expect(try await run("assert --fails-with denied \(line)", isTerminal: false) != nil)
  }

  @Test("No alias replaces a command")
  func aliases() async throws {
    let stage = try Stage(on: EtcdNode.boot())
    for name in CommandTable.standard.firstWords where name != "!" {
      #expect(await stage.run("alias \(name) echo replaced").errors.contains("is already a command"), "\(name)")
    }
    await stage.session.end()
  }
}
