import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellFlags
@testable import ShellTestSupport

@Suite("A suggested line is the typed line, with only the correction", .timeLimit(.minutes(10)))
struct CommandTableSuggestionTests {
  /// A key that earns a suggestion, and what a careful user would type instead.
  private struct Mistake {
    let key: String
    var target = "/copy"
    var scope = ""
    let correctKey: String
    var correctTarget = "/copy"
    var modes: [Session.Mode] = [.prompt, .script, .oneShot]
    var keepsYes = false
  }

  private static let mistakes = [
    Mistake(key: "/app", scope: "-r", correctKey: "/app"),
    Mistake(key: "/app/", scope: "-r", correctKey: "/app"),
    Mistake(key: "app", scope: "-r", correctKey: "/app", modes: [.script, .oneShot]),
    Mistake(key: "app", correctKey: "/app", modes: [.prompt]),
    Mistake(key: "'/app*'", scope: "--prefix", correctKey: "/app"),
    Mistake(key: "/routes/", scope: "-r", correctKey: "/routes"),
    Mistake(key: "/app", target: "/done/", scope: "-r", correctKey: "/app", correctTarget: "/done/app"),
    Mistake(key: "/apple", target: "/done", correctKey: "/apple", correctTarget: "/done/", keepsYes: true),
  ]

  private static let keys = [
    "/app/a", "/app/keep/b", "/apple", "/routes/", "/routes/a", "/routes/keep", "/done/apple",
  ]

  private static let writers = Command.names { command in
    command.effects.contains(.writesKeys) && command.flags.contains { $0.role == .scope } && command.name != "import"
  }

  private func stage(_ mode: Session.Mode) async throws -> Stage {
    let node = try EtcdNode.boot()
    for value in ["old", "new"] { _ = try await node.txn(TxnRequest(Self.keys.map { .put($0, value + $0) })) }
    return try Stage(on: node, mode: mode, isTerminal: true)
  }

  private func run(_ line: String, in mode: Session.Mode) async throws -> (Stage.Outcome, contents: [String: String]) {
    let stage = try await stage(mode)
    let outcome = await stage.run(line)
    let contents = try await stage.contents()
    await stage.session.end()
    return (outcome, contents)
  }

  private func suggestion(after line: String, in mode: Session.Mode) async throws -> String? {
    let errors = try await run(line, in: mode).0.errors
    return errors.firstMatch(of: /\n  run: (?:etch )?(.*)/).map { String($0.1) }
  }

  private func example(of flag: Flag) -> String {
    switch flag.kind {
    case .bool: "--\(flag.name)"
    case .integer: "--\(flag.name) 2"
    case .duration: "--\(flag.name) 7s"
    case .choice(let words): "--\(flag.name) \(words[0])"
    case .lease, .key, .file, .text: "--\(flag.name) keep"
    }
  }

  @Test(
    "Following the advice changes the keys that the corrected line changes", arguments: writers,
    [Session.Mode.prompt, .script, .oneShot])
  func followed(name: String, mode: Session.Mode) async throws {
    let command = Command.named(name)
    let untouched = try await run("version", in: mode).contents
    var writeCount = 0
    for flag in command.flags + GlobalFlags.everywhere where flag.name != "help" {
      // Without a revision, revert has no correction.
      let flags = example(of: flag) + (name == "revert" ? " --rev 2" : "")
      let hasScope = ["prefix", "recursive"].contains(flag.name)
      let takesTarget = command.parameters.last?.use == .receives
      for mistake in Self.mistakes where mistake.modes.contains(mode) && (takesTarget || mistake.target == "/copy") {
        let typed = command.line(flags, key: mistake.key, target: mistake.target)
        guard let suggested = try await suggestion(after: typed, in: mode) else { continue }
        let correctFlags = hasScope ? flags : "\(mistake.scope) \(flags)"
        let corrected = command.line(correctFlags, key: mistake.correctKey, target: mistake.correctTarget)

        let expected = try await run(corrected, in: mode).contents
        let (outcome, found) = try await run(suggested, in: mode)
        let comment: Comment = "\(typed) suggests \(suggested)\n\(outcome.errors)"
        #expect(found == expected, comment)
        if found != untouched { writeCount += 1 }
        let spellings = ["--\(flag.name)"] + (flag.shorthand.map { ["-\($0)"] } ?? [])
        let hasFlag = suggested.components(separatedBy: " ").contains(where: spellings.contains)
        #expect(hasFlag == (flag.name != "yes" || mistake.keepsYes), comment)
      }
    }
    // Outside the prompt, rm has the error of etcdctl v2, without advice.
    #expect(writeCount > 0 || (name == "rm" && mode != .prompt))
  }

  @Test(arguments: [
    ("del /app/ --exclude keep -y", "del --prefix --exclude keep /app/"),
    ("del /routes/ --exclude '*p' --prev-kv=false", "del -r --exclude '*p' --prev-kv=false /routes/"),
    ("cd /app\nmv keep new --dry-run", "mv -r --dry-run /app/keep /app/new"), ("del -r -y app", "del -r /app"),
    ("watch '/app*' --prev-kv -- echo -n 'a b' &", "watch --prefix --prev-kv /app -- echo -n 'a b' &"),
    ("grep -i -e new '/app*'", "grep --prefix -i -e new /app"),
    ("revert /routes/", "log -r /routes/"), ("revert -r /app --exclude keep", "log --prefix /app/"),
    ("diff -r /app --exclude keep", "diff -r --exclude keep --rev -1 /app/"),
    ("lease grant 60\nundo --dry-run", "undo --partial --dry-run"),
  ])
  func atThePrompt(line: String, expected: String) async throws {
    #expect(try await suggestion(after: line, in: .prompt) == expected)
  }

  @Test(
    "A correction that would lose a part of the line, or show a password, is only described",
    arguments: [
      ("del --range '/app*' /app+", Session.Mode.oneShot, "use --prefix with /app"),
      ("del -ry app", .prompt, "add the slash"), ("alias nuke del -r -y\nnuke app", .prompt, "add the slash"),
      ("del /routes/ --prev-kv > out.txt", .prompt, "add -r"),
      ("watch '/app*' -- true --password hunter2 &", .prompt, "use --prefix with /app"),
      ("let DB_PASSWORD = echo hunter2\nwatch '/app*' -- true $DB_PASSWORD &", .prompt, "use --prefix with /app"),
    ])
  func described(line: String, mode: Session.Mode, advice: String) async throws {
    let errors = try await run(line, in: mode).0.errors
    #expect(errors.contains(advice) && !errors.contains("run: "), "\(errors)")
  }

  @Test("A single command's suggestion keeps the flags that belong to its session")
  func sessionFlags() async throws {
    let folder = TemporaryFolder()
    let node = ["--data-dir", folder.file("data")]
    try #require(try await etch(node + ["put", "/app/a", "1"]).status == 0)
    let flags = ["--atomic", "--warnings-as-errors=all"]
    let terminal = try PseudoTerminal.run(Program.etch, arguments: node + flags + ["mv", "/app", "/web"])
    try terminal.wait(for: " mv -r --atomic --warnings-as-errors=all /app /web")
  }
}
