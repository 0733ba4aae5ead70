import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore

@Suite("The prompt's greeting, history, jobs and end", .timeLimit(.minutes(5)))
struct PromptMannersTests {
  private let home = TemporaryFolder()

  private func prompt(_ arguments: String...) throws -> PseudoTerminal {
    try PromptTests.start(arguments, home: home, environment: ["NO_COLOR": "1"])
  }

  @Test(arguments: [
    "put /db/password hunter2", "set /api/Token x", "put /db/password --ttl 5 x", "put --ttl 5 /db/password x",
    "put /db/password -- -x", "time put /secrets/db x", "txn if value(/db/password) = x then get a",
    "pt /db/password x",
    "value(\"/db/password\") = \"x\"", "put /db/password <<E\nx\nE", "put a 1\nput /db/password x",
    "put /db/password 'x",
    #"put /c {"user":"u","password":"x"}"#, "put /c password=x", "put /c 'password: x'", #"put /c {"Token" : "x"}"#,
    "put /c <<E\ndb:\n  secret_key: x\nE", "put /s/password=x", #"put /c "{\"secret\":\"x\"}""#,
    "put /c <password>x</password>", "put /db/password -x1",
  ])
  func secretValue(_ line: String) { #expect(SecretFinder(table: .standard).holdsSecret(line)) }

  @Test(arguments: [
    "get /db/password", "get /db/password --rev 3", "put /db/password < file", "put /db/password $x", "put /a word",
    "cp /secrets/a /b", "user passwd joe", "edit /db/password", "get /db/password | wc -c",
    "get session:token:1", #"put /c {"user":"u","kind":"admin"}"#, "put /c a=b",
  ])
  func noSecretValue(_ line: String) { #expect(!SecretFinder(table: .standard).holdsSecret(line)) }

  @Test("A secret value is not saved in the history, and exit asks before it loses keys")
  func historyAndExit() throws {
    let terminal = try prompt()
    for (line, answer) in [
      ("put /db/password hunter2", "OK"), ("cd /secrets", "/secrets/> "), ("put db hunter3", "OK"),
      ("put /port 80", "OK"), ("exit", "its 3 keys will be lost. Continue? [y/N] "), ("n", "/secrets/> "),
      ("exit 3", "[y/N] "),
    ] {
      terminal.type(line + "\r")
      try terminal.wait(for: answer)
    }
    terminal.type("y\r")
    #expect(try terminal.waitForExit() >> 8 == 3)
    let history = try home.read(".etch_history")
    #expect(history.contains("/port") && !history.contains("hunter"))
  }

  @Test("Long endpoints don't run into the next line of the greeting")
  func greeting() throws {
    let terminal = try prompt(
      "--endpoints", (0..<4).map { _ in "http://127.0.0.1:\(FreePort.pick())" }.joined(separator: ","))
    try terminal.wait(for: "\r\nType help to list the commands")
  }

  @Test("An embedded node shows no address at which it doesn't listen")
  func addresses() throws {
    let terminal = try prompt()
    terminal.type("member list\rcluster-health\r")
    #expect(try !terminal.wait(for: "cluster is healthy").contains("localhost"))
  }

  @Test("locks finds the locks in a directory, and unwatch ends the only job or all")
  func jobs() async throws {
    let script = """
      lock /locks/a &
      lock /other/b &
      locks /locks/ | grep -c held
      unwatch
      unwatch --all
      watch a &
      unwatch
      watches
      """
    let output = try await Program.run(Program.etch, ["--keep-going"], input: Array(script.utf8))
    #expect(output.text.hasSuffix("\n1\n"), "\(output)")
    #expect(output.errorText.contains("2 jobs are running: 1, 2"))
  }

  @Test("connect takes a user, and asks for the password")
  func connectAsUser() async throws {
    let etcd = try await RealEtcd.start(.etch, .init(arguments: ["--bcrypt-cost", "4"]))
    let setup = "user add root:secret\nrole add root\nuser grant-role root root\nauth enable"
    _ = try await Program.run(Program.etch, ["--endpoints", etcd.clientURL], input: Array(setup.utf8))
    let terminal = try prompt()
    for (line, answer) in [
      ("connect \(etcd.clientURL) --user root", "Password for root: "), ("secret", "connected to root@"),
      ("put a 1", "OK"),
    ] {
      terminal.type(line + "\r")
      try terminal.wait(for: answer, seconds: 60)
    }
  }
}
