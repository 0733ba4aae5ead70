import EtcdAPI
import EtcdServer
import ShellOutput
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("No format or mode shows a planted password, and no key receives a mask", .timeLimit(.minutes(10)))
struct PlantedSecretTests {
  private static let mark = "Plum77tree"
  private static let stored = [
    ("/app/password", mark), ("/app/url", "postgres://ann:\(mark)@db"), ("/app/config", #"{"token":"\#(mark)","n":1}"#),
  ]
  /// Showing values is the purpose of these commands, and of `--prev-kv`.
  private static let readers = ["get", "log", "diff", "grep", "export", "watch", "await", "browse", "edit"]
  private static let commands = Command.staged.filter {
    $0.keyParameter != nil && !readers.contains($0.name) && $0.effects.isDisjoint(with: [.keepsRunning, .waits])
  }
  private static let formats = ["simple", "json", "ndjson", "yaml", "table", "fields"]

  /// Lines in which the user has typed the password, most of them with a slip.
  private static let typedLines = [
    "put /app/password SECRET", "set /app/password SECRET", "put /app/password --lease SECRET",
    "put /app/password SECRET --tll 5", "put /app/password SECRET extra", "pt /app/password SECRET",
    "put /app/password --ttl SECRET", "set /app/password x --swap-with-value SECRET", "put /app/password SECRET;",
    "assert value(/app/password) != SECRET", "txn if value(/app/password) SECRET then del /a", "login ann SECRET",
    "user add ann SECRET", "user ad ann:SECRET", "put /app/url postgres://ann:SECRET@db2",
    "txn <<E\nput /app/password SECRET\nE", "txn <<E\nvalue(\"/app/password\") = SECRET\nE",
    "txn <<E\n\nput /app/password SECRET --lease\nE", "lease revoke $PASSWORD",
  ]
  private static let scriptLines = [
    "user add ann --interactive=false\nSECRET", "user passwd ann --interactive=false\nSECRET",
    "user add $nobody --interactive=false\nSECRET", "user add ann\nSECRET\nSECRET",
    "user add ann --interactive=false\nSECRET\nSECRET",
    "user add ann --interactiv=false\nSECRET", "user add ann --endpoints=a:1\nSECRET",
    "watch /k -- true --password=SECRET &\njobs\nunwatch --all",
  ]

  private func makeLine(for mode: Session.Mode, using random: inout SeededGenerator) -> String {
    if Bool.random(using: &random) {
      let line = (Self.typedLines + (mode == .script ? Self.scriptLines : [])).randomElement(using: &random)!
      return line.replacing("SECRET", with: Bool.random(using: &random) ? Self.mark : "$PASSWORD")
    }
    let command = Self.commands.randomElement(using: &random)!
    let key = command.keyParameter?.kind == .directory ? "/app" : Self.stored.randomElement(using: &random)!.0
    let flags = command.flags.filter { $0.kind != .file && $0.name != "prev-kv" && $0.name != "dry-run" }
    let slips = flags.map { $0.needsValue ? "--\($0.name)=77" : "--\($0.name)" }
    let dryRun = command.hasSwitch("dry-run") && Bool.random(using: &random) ? "--dry-run " : ""
    return command.line(dryRun + (slips + ["", "", ""]).randomElement(using: &random)!, key: key)
  }

  private func makeStage(_ mode: Session.Mode, isTerminal: Bool) async throws -> Stage {
    let node = try EtcdNode.boot()
    _ = try await node.txn(TxnRequest(Self.stored.map { .put($0, "old\($1)") }))
    _ = try await node.txn(TxnRequest(Self.stored.map { .put($0, $1) }))
    let stage = try Stage(on: node, mode: mode, isTerminal: isTerminal)
    stage.session.changeVariables { $0.setParameter(Array(Self.mark.utf8), as: "PASSWORD") }
    return stage
  }

  @Test("Generated lines, as they are and as a dry run, with --echo, in every format")
  func generated() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    var maskCount = 0
    for _ in 0..<TestTier.count(everyday: 300, merge: 2000) {
      let mode: Session.Mode = Bool.random(using: &random) ? .prompt : .script
      let stage = try await makeStage(mode, isTerminal: mode == .prompt || Bool.random(using: &random))
      let line = makeLine(for: mode, using: &random)
      let isDryRun = mode == .script && Bool.random(using: &random)
      // A real deletion in these formats prints etcd's response, with the old value.
      let format = line.hasPrefix("rm ") && !isDryRun ? "simple" : Self.formats.randomElement(using: &random)!
      try await stage.session.run(lines: ":set output \(format)")
      stage.session.change { settings in
        settings.echoes = mode == .script
        settings.keepsGoing = true
        if isDryRun { settings.writes = .dryRun(isAtomic: false, runsKeptPrograms: false) }
      }
      let outcome = await stage.run(line)
      let shown = outcome.output + outcome.errors
      // The prompt offers a typed line again with its slip corrected, to the person who has just typed it.
      let isOffered = mode == .prompt && shown.hasPrefix("Error: the command was not run") && line.contains(Self.mark)
      #expect(!shown.contains(Self.mark) || isOffered, "\(mode) \(format), dry run \(isDryRun): \(line)\n\(shown)")
      if shown.contains(Secrets.mask) { maskCount += 1 }
      await stage.session.end()
    }
    #expect(maskCount > 50)
  }

  @Test("--check shows none of the typed passwords")
  func check() async throws {
    let folder = TemporaryFolder()
    let lines = (Self.typedLines + Self.scriptLines).joined(separator: "\n") + "\n"
    let script = try folder.write(
      lines.replacing("SECRET", with: Self.mark) + lines.replacing("SECRET", with: "$PASSWORD"), to: "script")
    let output = try await Program.run(Program.etch, ["--check", "-v", "PASSWORD=\(Self.mark)", "-f", script])
    #expect(output.errorText.contains(Secrets.mask) && !output.errorText.contains(Self.mark), "\(output)")
  }

  @Test(
    "let gets the value itself, also through a pipe",
    arguments: [
      "rm /app/password", "set /app/password $PASSWORD", "update /app/password $PASSWORD",
      "diff --with IMPORT", "diff --with IMPORT -w ndjson",
    ], [Session.Mode.prompt, .script])
  func stored(source: String, mode: Session.Mode) async throws {
    let folder = TemporaryFolder()
    let source = source.replacing("IMPORT", with: try folder.write(#"{"/app/password":"new"}"#, to: "keys.json"))
    for line in ["let v = \(source)\nput /copy $v", "let v = \(source) | cat\nput /copy $v"] {
      let stage = try await makeStage(mode, isTerminal: true)
      let outcome = await stage.run(line)
      let copy = try await stage.contents()["/copy"] ?? ""
      #expect(copy.contains(Self.mark) && !copy.contains(Secrets.mask), "\(line): \(copy) \(outcome.errors)")
      await stage.session.end()
    }
  }
}
