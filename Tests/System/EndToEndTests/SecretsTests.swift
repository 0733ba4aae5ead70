import EtcdAPI
import Foundation
import TestSupport
import Testing

/// Passwords, tokens and values stay out of logs, errors and the list of processes, and files are private. For the history,
/// see `SecretFinderTests`; for the log of the data folder, `AdvisoryTests`.
@Suite(.timeLimit(.minutes(1))) struct SecretsTests {
  private static let secret = "geheim"

  // MARK: Logs

  @Test("A server's log has no passwords, tokens or values, even when it logs everything")
  func serverLog() async throws {
    let folder = TemporaryFolder()
    let port = FreePort.pick()
    let url = "http://127.0.0.1:\(port)"
    let server = try await ServedProcess.start(
      [
        "--data-dir", folder.file("data"), "--listen-client-urls", url, "--advertise-client-urls", url, "--log-level",
        "debug", "--experimental-warning-apply-duration", "1ns", "--bcrypt-cost", "4", "--discovery-password",
        Self.secret + "1",
      ],
      environment: [
        "ETCD_DISCOVERY_PASSWORD": Self.secret + "2", "ETCD_ROOT_PASSWORD": "\"\(Self.secret)3\"",
        "ETCD_ETCH_TEST": "1",
      ])
    func run(_ arguments: String...) async throws -> Program.Output {
      try await etch(["--endpoints", url] + arguments)
    }
    let root = ["--user", "root:\(Self.secret)"]
    #expect(try await run("put", "a", Self.secret).status == 0)
    #expect(try await run("user", "add", "root:\(Self.secret)").status == 0)
    let script = """
      user add joe --new-user-password \(Self.secret)
      user passwd joe --interactive=false
      \(Self.secret)
      watch a --prev-kv &
      txn if value(a) = \(Self.secret) then put a \(Self.secret) else get a
      put b \(Self.secret) --ttl 100
      del a --prev-kv
      auth enable
      """
    let scripted = try await run("-c", script)
    #expect(scripted.status == 0, "\(scripted)")
    #expect(try await etch(["--endpoints", url] + root + ["put", "a", Self.secret]).status == 0)
    #expect(try await run("--user", "root:\(Self.secret)x", "get", "a").status != 0)
    // Through the gateway, too, with a token that is valid and one that isn't.
    let login = try await HTTPClient.request(
      "POST", "/v3/auth/authenticate", body: #"{"name":"root","password":"\#(Self.secret)"}"#, to: port)
    let token = String(try #require(login.body.firstMatch(of: /"token":"([^"]+)"/)).output.1)
    for header in [token, Self.secret + ".1"] {
      _ = try await HTTPClient.request(
        "POST", "/v3/kv/put", headers: [("Authorization", header)], body: #"{"key":"YQ==","value":"Z2VoZWlt"}"#,
        to: port)
    }
    _ = await server.end(by: SIGTERM)
    #expect(server.log.contains("ETCD_ETCH_TEST"))
    #expect(server.log.contains("apply request took too long"))
    for hidden in [Self.secret, "Z2VoZWlt", token] {
      let lines = server.log.split(separator: "\n").filter { $0.contains(hidden) }
      #expect(lines == [])
    }
  }

  // MARK: Errors

  @Test(
    "Errors don't repeat passwords",
    arguments: [
      ["--user", "joe:geheim", "--endpoints", "ENDPOINT", "get", "a"],
      ["--user", "joe:geheim", "--endpoints", "ENDPOINT", "--command-timeout", "x", "get", "a"],
      ["--user", "joe", "--password", "geheim", "--endpoints", "ENDPOINT", "--dial-timeout", "1s", "get", "a"],
      ["--user", "joe:geheim", "gett", "a"], ["--user=joe:geheim", "--nope", "get", "a"],
      ["--endpoints", "ENDPOINT", "user", "add", "joe:geheim"],
      ["--endpoints", "ENDPOINT", "user", "add", "joe", "geheim"], ["-c", "login joe:geheim"],
      ["-c", "login joe geheim"], ["-c", "time login joe geheim"], ["-c", "user joe:geheim"],
      ["-c", "login joe " + String(repeating: "geheim", count: 100)], ["-c", "login joe:geheim;"],
      ["-c", "user add joe:geheim; get a"], ["-c", "user add “joe:geheim”"], ["-c", "login joe --password “geheim”"],
      ["-c", "ETCDCTL_PASSWORD=geheim etcdctl gett a"], ["-c", "ETCDCTL_USER=joe:geheim etcdctl get a"],
      ["-c", "let password = geheim"], ["-c", "login joe –password=geheim"], ["-password=geheim", "get", "a"],
      ["--command-timeout", "--password=geheim", "get", "a"], ["--user joe:geheim", "get", "a"],
      ["--echo", "-c", "put /a '-----BEGIN PRIVATE KEY-----\ngeheim=='"],
      ["--echo", "-c", "put /db/password --geheim"],
      ["--check", "-c", "put /db/password << E\ngeheim\nE "],
      ["-c", "connect joe:geheim@127.0.0.1:1"], ["-c", "connect http://joe:geheim/x@127.0.0.1:1"],
      ["-c", "connect http://joe:geheim@127.0.0.1:1"], ["--endpoints", "http://joe:geheim@127.0.0.1:1", "get", "a"],
    ])
  func errors(_ arguments: [String]) async throws {
    // Nothing listens there.
    let endpoint = "127.0.0.1:\(FreePort.pick())"
    let output = try await etch(arguments.map { $0 == "ENDPOINT" ? endpoint : $0 }, environment: .defaultTimeouts)
    #expect(output.status != 0)
    #expect(!output.errorText.contains(Self.secret) && !output.text.contains(Self.secret), "\(output)")
  }

  @Test(
    "Errors keep the words that are no password",
    arguments: [
      ("login joe take", #"login does not take the extra argument "***""#),
      ("x=$(login joe:x && get a)", #"does not take the extra argument "&&""#),
      ("user add joe —no-password", "—no-password"), ("127.0.0.1:1", "127.0.0.1:1"),
      ("user grant-role joe reader system:admin", "system:admin"), ("version /secrets/id=7", "/secrets/id=7"),
    ])
  func otherWords(line: String, kept: String) async throws {
    #expect(try await etch("-c", line, environment: .defaultTimeouts).errorText.contains(kept))
  }

  // MARK: The list of processes

  @Test(
    "Other users can't read passwords in the list of processes",
    .enabled("only Linux has /proc") { FileManager.default.fileExists(atPath: "/proc/self/cmdline") },
    arguments: [
      ["--user", "joe:geheim"], ["--user=joe:geheim"], ["--user", "joe", "--password", "geheim"], ["--password=geheim"],
      ["--debug", "--user", "joe:geheim"],
    ])
  func processList(_ arguments: [String]) async throws {
    // The command's parent is etch.
    let output = try await etch(arguments + ["--data-dir", TemporaryFolder().path, "-c", "!cat /proc/$PPID/cmdline"])
    #expect(output.text.contains("--data-dir"), "\(output)")
    #expect(!output.text.contains(Self.secret))
  }

  // MARK: Files

  @Test("Only their owner can read the files that etch writes, whatever the umask is")
  func files() async throws {
    let folder = TemporaryFolder()
    let port = FreePort.pick()
    let script = """
      umask 0
      cd "$2"
      "$1" --data-dir data -c 'put a 1' -c 'export "" export' -c 'snapshot save snapshot' >/dev/null
      "$1" --nodes 3 --data-dir cluster -c 'put a 1' >/dev/null
      "$1" snapshot restore snapshot --data-dir restored >/dev/null 2>&1
      "$1" --from-snapshot snapshot --data-dir copy -c 'put a 1' >/dev/null
      printf '#!/bin/sh\\ncp -p "$1" edited' >editor
      chmod 700 editor
      EDITOR=./editor "$1" --data-dir data edit a >/dev/null
      "$1" serve --data-dir served --auto-tls --listen-client-urls https://127.0.0.1:$3 \\
        --advertise-client-urls https://127.0.0.1:$3 --listen-peer-urls http://127.0.0.1:0 2>log &
      until grep -q 'ready to serve' log; do sleep 0.01; done
      kill $!
      wait
      rm log
      find . -mindepth 1 -perm /077
      """
    let output = try await Program.run(
      "sh", ["-c", script, "sh", Program.etch, folder.path, "\(port)"],
      environment: ["HOME": folder.path])
    #expect(output.text == "", "\(output)")
    for name in [
      "data", "export", "snapshot", "cluster", "restored", "copy", "edited", "served/fixtures/client/key.pem",
    ] {
      #expect(FileManager.default.fileExists(atPath: folder.file(name)), "\(name): \(output)")
    }
  }
}
