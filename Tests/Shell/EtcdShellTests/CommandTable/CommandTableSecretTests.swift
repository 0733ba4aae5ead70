import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("Stored secrets in every command", .timeLimit(.minutes(5)))
struct CommandTableSecretTests {
  private static let secrets = [
    ("/app/password", "hunter2"), ("/app/db", "postgres://ann:hunter2@db"), ("/app/config", #"{"token":"hunter2"}"#),
  ]
  /// Showing values is the purpose of these commands.
  private static let readers = ["get", "log", "diff", "grep", "export", "watch", "await"]

  @Test(
    "A command that was not asked for a value does not show a secret",
    arguments: Command.names { $0.keyParameter != nil && !(readers + ["browse", "edit"]).contains($0.name) })
  func hides(name: String) async throws {
    let command = Command.named(name)
    for (key, value) in Self.secrets {
      for flags in ["", "--dry-run", "--long"] where flags.isEmpty || command.hasSwitch(String(flags.dropFirst(2))) {
        let node = try EtcdNode.boot()
        _ = try await node.txn(TxnRequest([.put(key, value)]))
        let stage = try Stage(on: node, mode: .prompt, isTerminal: true)
        let line = command.line(
          flags, key: command.keyParameter?.kind == .directory ? "/app" : key, target: "/secrets/copy")
        for step in [line, "undo --dry-run", "undo"] {
          let outcome = await stage.run(step)
          #expect(!(outcome.output + outcome.errors).contains("hunter2"), "\(step) after \(line): \(outcome.output)")
        }
        await stage.session.end()
      }
    }
  }

  /// Each flag that takes a value gets a wrong one, which fails conditions such as `--swap-with-value` and `--if-rev`.
  @Test(
    "No error quotes a stored secret or a secret variable",
    arguments: Command.names {
      $0.keyParameter != nil && $0.effects.isDisjoint(with: [.keepsRunning, .waits, .writesFiles]) && $0.name != "edit"
    })
  func errors(name: String) async throws {
    let command = Command.named(name)
    let flags = command.flags.filter { $0.kind != .file }.map { $0.needsValue ? "--\($0.name)=77" : "--\($0.name)" }
    var failureCount = 0
    for (key, value) in Self.secrets {
      for flag in flags + ["", "--command-timeout $PASSWORD"] {
        let node = try EtcdNode.boot()
        _ = try await node.txn(TxnRequest([.put(key, value), .put("/copy", value)]))
        let stage = try Stage(on: node)
        stage.session.changeVariables { $0.setParameter(Array("hunter2".utf8), as: "PASSWORD") }
        let line = command.line(flag, key: key)
        let outcome = await stage.run(line)
        #expect(!outcome.errors.contains("hunter2"), "\(line): \(outcome.errors)")
        if outcome.status != 0 { failureCount += 1 }
        await stage.session.end()
      }
    }
    #expect(failureCount > 0)
  }

  @Test(
    "A variable is hidden if it has received a secret from any command",
    arguments: Command.names { $0.keyParameter != nil && !$0.effects.contains(.keepsRunning) && $0.name != "edit" })
  func variables(name: String) async throws {
    let command = Command.named(name)
    let switches = command.flags.filter { $0.kind == .bool }.map { "--\($0.name)" }
    let formats = ["ndjson", "yaml", "table", "fields"].map { "-w \($0)" }
    let past = name == "await" ? "--rev 1 " : ""
    for flag in [""] + (command.effects.contains(.waits) ? [] : switches) + formats {
      let node = try EtcdNode.boot()
      for value in ["port hunter2", "port hunter2!"] {
        _ = try await node.txn(TxnRequest([.put("/app/password", value)]))
      }
      let stage = try Stage(on: node)
      let line = command.line(past + flag, key: command.keyParameter?.kind == .directory ? "/app" : "/app/password")
      await stage.run("let result = \(line)")
      let variables = stage.session.variables
      if variables.values["result"]?.contains("hunter2".utf8) == true {
        #expect(variables.traced["result"]?.isSecret == true, "\(line)")
      }
      await stage.session.end()
    }
  }

  @Test("A script's dry run, echo and assertions hide a secret", arguments: secrets)
  func script(key: String, value: String) async throws {
    let node = try EtcdNode.boot()
    _ = try await node.txn(TxnRequest([.put(key, value)]))
    for line in ["assert value(\(key)) = x", "put \(key) '\(value)2'", "del \(key)"] {
      let stage = try Stage(on: node)
      stage.session.change { ($0.echoes, $0.writes) = (true, .dryRun(isAtomic: false, runsKeptPrograms: false)) }
      let outcome = await stage.run(line)
      let shown = outcome.output + outcome.errors
      #expect(shown.contains("***") && !shown.contains("hunter2"), "\(shown)")
    }
  }

  @Test("get shows a secret, and ls -l shows other values")
  func shows() async throws {
    let node = try EtcdNode.boot()
    _ = try await node.txn(TxnRequest([.put("/app/password", "hunter2"), .put("/app/host", "example.org")]))
    let stage = try Stage(on: node, mode: .prompt, isTerminal: true)
    #expect(await stage.run("get /app/password").output.contains("hunter2"))
    #expect(await stage.run("ls -l /app").output.contains("example.org"))
    await stage.session.end()
  }
}
