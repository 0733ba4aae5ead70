import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("Inexact names in every command", .timeLimit(.minutes(5)))
struct CommandTableKeyTests {
  private static let keys = ["/shop/a/port", "/shop/b/port", "/shop/b/host", "/other/port"]
  /// `await` ends only with a change, `browse` needs a terminal, `monitor` a port, and `import` and `find` have patterns of their own.
  private static let commands = Command.names {
    $0.keyParameter != nil && !["await", "browse", "monitor", "import", "find"].contains($0.name)
  }

  private func stage(_ mode: Session.Mode = .prompt, isTerminal: Bool = false) async throws -> Stage {
    let node = try EtcdNode.boot()
    _ = try await node.txn(TxnRequest(Self.keys.map { .put($0, "port 80") }))
    _ = try await node.call(RPCs.roleAdd, .with { $0.name = "app" }, at: nil)
    return try Stage(on: node, mode: mode, isTerminal: isTerminal)
  }

  private func run(_ line: String, in mode: Session.Mode = .prompt, isTerminal: Bool = false) async throws -> Stage.Step
  {
    let stage = try await stage(mode, isTerminal: isTerminal)
    let before = try await stage.contents()
    let outcome = await stage.run(line)
    let step = Stage.Step(line: line, outcome: outcome, before: before, after: try await stage.contents())
    await stage.session.end()
    return step
  }

  /// Revision 1 has no keys.
  private func revision(for name: String) -> String { ["diff", "revert"].contains(name) ? "--rev 1" : "" }

  private func exactName(for command: Command) -> String {
    command.keyParameter?.kind == .directory ? "/shop/a" : "/shop/a/port"
  }

  @Test("A name without its slash has the effect of the full name, or none", arguments: commands)
  func missingSlash(name: String) async throws {
    let command = Command.named(name)
    let exact = try await run(command.line(key: exactName(for: command)))
    let typed = try await run(command.line(key: String(exactName(for: command).dropFirst())))
    if [.reads, .readsOne].contains(command.keyParameter?.use), !command.effects.contains(.backsUp) {
      #expect(typed.outcome.status == exact.outcome.status)
      #expect(command.steady(typed.outcome.output).count == command.steady(exact.outcome.output).count)
      #expect(typed.outcome.errors.contains("not found; using /shop/a"))
    } else {
      #expect(typed.outcome.status != 0 && typed.after == typed.before)
      #expect(typed.outcome.errors.contains("has no leading slash"))
    }
  }

  @Test("A pattern selects its matches, or is refused", arguments: commands)
  func pattern(name: String) async throws {
    let command = Command.named(name)
    let step = try await run(command.line(revision(for: name), key: "/shop/*/port"))
    let output = step.outcome.output
    switch command.keyParameter?.use {
    case .reads:
      #expect(step.outcome.status == 0 && step.after == step.before, "\(step.outcome.errors)")
      #expect(!output.contains("host") && !output.contains("other"), "\(output)")
      // A watch has nothing to show yet.
      if !command.effects.contains(.keepsRunning) {
        #expect(output.contains("a/") && output.contains("b/"), "\(output)")
      }
    case .changes:
      #expect(step.outcome.status == 0 && step.after.keys.sorted() == ["/other/port", "/shop/b/host"])
      #expect(step.outcome.errors.contains("[y/N]"))
    default:
      #expect(step.outcome.status != 0 && step.after == step.before)
      #expect(step.outcome.errors.contains("/shop/*/port"))
    }
  }

  @Test("A pattern without matches changes nothing, and says so", arguments: commands)
  func noMatch(name: String) async throws {
    let command = Command.named(name)
    let step = try await run(command.line(revision(for: name), key: "/shop/*/nothing"), isTerminal: true)
    #expect(step.after == step.before && !step.outcome.output.contains("port\n"))
    if !command.effects.contains(.keepsRunning) { #expect(!step.outcome.errors.isEmpty, "\(step.outcome.output)") }
  }

  /// For `lock`, the keys in a directory are clients that came first.
  @Test(
    "A directory is read as one, and is never changed without a question", arguments: commands.filter { $0 != "lock" })
  func directory(name: String) async throws {
    let command = Command.named(name)
    let step = try await run(command.line(revision(for: name), key: "/shop/b"))
    if step.after != step.before { #expect(step.outcome.errors.contains("[y/N]")) }
    guard command.keyParameter?.use == .reads, !command.effects.contains(.keepsRunning) else { return }
    #expect(step.outcome.status == 0 && step.outcome.output.contains("host"), "\(step.outcome.output)")
  }

  @Test("A script takes every name as it is", arguments: commands)
  func script(name: String) async throws {
    let step = try await run(Command.named(name).line(key: "shop/*/port"), in: .script)
    #expect(step.before.allSatisfy { step.after[$0.key] == $0.value })
    #expect(!step.outcome.output.contains("/shop/") && !step.outcome.errors.contains("using"))
  }

  @Test(
    "--exclude leaves out keys and directories",
    arguments: Command.names { $0.flags.contains { $0.name == "exclude" } },
    ["/shop/b", "/*/b/*"])
  func exclusions(name: String, pattern: String) async throws {
    let command = Command.named(name)
    guard command.keyParameter != nil, !["await", "browse"].contains(name), !command.effects.contains(.keepsRunning)
    else { return }
    let flags = "--exclude '\(pattern)' \(revision(for: name))" + (command.hasSwitch("prefix") ? " --prefix" : "")
    let line =
      name == "import" ? "export / > out.json\ndel --prefix /shop/a\nput /shop/b/port 1\nimport out.json \(flags)" : nil
    let step = try await run(line ?? command.line(flags, key: "/shop/", target: "/copy/"), in: .script)
    #expect(step.outcome.status == 0, "\(step.outcome.errors)")
    #expect(!step.outcome.output.contains("b/") && !step.outcome.output.contains("host"), "\(step.outcome.output)")
    #expect(step.after["/shop/b/host"] == step.before["/shop/b/host"] && step.after["/copy/b/host"] == nil)
    if name == "import" {
      #expect(step.after["/shop/b/port"]?.hasPrefix("1@") == true && step.after["/shop/a/port"] != nil)
    } else {
      #expect(command.effects.writes ? step.after != step.before : step.outcome.output.contains("a"))
    }
  }

  @Test(
    "A watch reports only the selected keys",
    arguments: [
      ("/shop/*/port", Session.Mode.prompt), ("shop/*/port", .prompt), ("--prefix / --exclude '/*/*/host'", .script),
    ])
  func watch(selection: String, mode: Session.Mode) async throws {
    let stage = try await stage(mode)
    for key in ["/shop/b/host", "/shop/c/port"] { _ = try await stage.node.txn(TxnRequest([.put(key, "new")])) }
    var output = await stage.run("watch \(selection) --rev 3 &").output
    try await eventually {
      output += await stage.run("sleep 0").output
      return output.contains("/shop/c/port")
    }
    let awaited = await stage.run("await \(selection) --rev 3").output
    #expect(awaited.contains("/shop/c/port") && !(output + awaited).contains("host"), "\(output)\(awaited)")
    await stage.session.end()
  }

  @Test(
    "A final star stands for the keys of a directory", arguments: ["rm /shop/b/*", "del /shop/b/*", "cd /shop/b\nrm *"])
  func finalStar(line: String) async throws {
    #expect(try await run(line).after.keys.sorted() == ["/other/port", "/shop/a/port"])
  }

  @Test("A comparison needs its slash too, unless it is quoted")
  func comparison() async throws {
    let step = try await run("txn if version(shop/a/port) = 0 then put /shop/a/port default")
    #expect(
      step.after == step.before && step.outcome.errors.contains("version(/shop/a/port)"), "\(step.outcome.errors)")
    #expect(try await run("assert 'version(shop/a/port)' = 0").outcome.status == 0)
  }

  @Test(
    "A write warns of an exclusion that protects nothing", arguments: ["del -r /shop", "rm -r /shop", "mv -r /shop /x"])
  func unusedExclusion(line: String) async throws {
    let errors = try await run("\(line) --exclude host --exclude /shop/c", in: .script).outcome.errors
    #expect(errors.contains("/shop/c matches none") && !errors.contains("host"), "\(errors)")
  }

  @Test("A quoted name that looks like a pattern is only itself")
  func literal() async throws {
    let step = try await run("put '/shop/*/port' star\ndel '/shop/*/port'")
    #expect(step.outcome.status == 0 && step.after == step.before)
  }
}
