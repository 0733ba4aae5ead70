import TestSupport
import Testing

@Suite("Lines from the prompt work in a script, and for a restricted user", .timeLimit(.minutes(5)))
struct ScriptLineTests {
  @Test("A line may begin with etcdctl or etch, unless it names another cluster")
  func programName() async throws {
    let lines = ["--nodes", "1", "-c", "etcdctl set one uno", "-c", "etch get one"]
    #expect(try await etch(lines).text == "uno\none\nuno\n")
    #expect(try await etch(["--check"] + lines).status == 0)
    for line in ["etcdctl --endpoints 127.0.0.1:1 del one", "export ETCDCTL_ENDPOINTS=127.0.0.1:1\netcdctl del one"] {
      let output = try await etch(lines + ["-c", line])
      #expect(output.status != 0 && output.errorText.contains(/other endpoints|change the connection/), "\(output)")
    }
  }

  @Test("A line for etcdctl has no patterns, and a missing key is no error")
  func literalNames() async throws {
    let script = ":set patterns on\nput /b/1 x\netcdctl del /b/*\netcdctl get /b/1@2\ndel /b/*\ndel /b/*"
    let output = try await etch(["--nodes", "1", "--warnings-as-errors", "-c", script])
    #expect(output.status == 0 && output.text == "OK\n0\n1\n0\n", "\(output)")
  }

  @Test(
    "A system shell's operator is never the end of a range",
    arguments: [("del a >/dev/null", "/k\nb\n"), ("get / 2>&1", "/k\nb\n"), ("del a ||", "")])
  func operators(arguments: String, listing: String) async throws {
    let script = "put /k 1\nput b 1\netcdctl \(arguments)\nsleep 0\nkeys"
    let output = try await etch(["--nodes", "1", "--keep-going", "-c", script])
    #expect(output.text == "OK\nOK\n" + listing, "\(output)")
  }

  @Test("An exclusion for another version is no mistake")
  func excludedVersion() async throws {
    let script = "put /r/release-41 x\ndel -r /r --exclude release-42"
    #expect(try await etch(["--nodes", "1", "--warnings-as-errors", "-c", script]).status == 0)
  }

  @Test("An exclusion protects the directory that it spells")
  func literalExclusion() async throws {
    let script = "put '/c/[id]/p' 1\nput /c/x 1\ndel -r /c --exclude '/c/[id]'\nkeys"
    #expect(try await etch(["--nodes", "1", "-c", script]).text == "OK\nOK\n1\n/c/[id]/p\n")
  }

  @Test("Carriage returns end a comment")
  func carriageReturns() async throws {
    let output = try await Program.run("sh", ["-c", #"printf '# seed\rput a 1\r' | "$0" --nodes 1"#, Program.etch])
    #expect(output.text == "OK\n", "\(output)")
  }

  @Test("An embedded cluster has no finding about its addresses")
  func embeddedHealth() async throws {
    let output = try await etch(["--nodes", "3", "--", Program.etch, "health", "0.1s"])
    #expect(output.text.contains("cluster is") && !output.text.contains("--advertise-client-urls"), "\(output)")
  }

  @Test("In their own directory, users get root's results, by password or certificate")
  func restrictedUser() async throws {
    let certificates = TestCertificates.shared
    let server = try await RealEtcd.start(
      .etch,
      .init(server: certificates.server, clientAuthority: certificates.authority, arguments: ["--bcrypt-cost", "4"]))
    defer { server.kill() }
    let tls = [
      "--endpoints", server.clientURL, "--cacert", certificates.authority.certificate, "--cert",
      certificates.client.certificate,
      "--key", certificates.client.key,
    ]
    var random = SeededGenerator(seed: TestSeed.make())
    let key = "'/web/\(["a*", "[a]", "a@2", "a b", "a:?"].randomElement(using: &random)!)'"
    let setup = """
      put /web/d/x 1
      put \(key) 1
      role add web
      role grant-permission web readwrite /web/ --prefix
      role grant-permission web write /drop/ --prefix
      user add client:p
      user grant-role client web
      user add root:p
      auth enable
      """
    #expect(try await etch(tls + ["-c", setup]).status == 0)
    let lines = [
      "ls /web", "tree /web", "du /web", "get /web", "get /web/*", "get \(key)", "grep 1 /web", "find x /web",
      "keys /web/",
      "log /web/d", "put \(key) 2", "undo -y", "cp \(key) /web/y", "mv /web/y /web/z", "del /web/z",
      "rm -r /web --dry-run",
    ]
    var transcripts: [[String]] = []
    for login in [["--user", "root:p"], ["--user", "client:p"], []] {
      let terminal = try PseudoTerminal.run(
        Program.etch, arguments: tls + login, environment: ["NO_COLOR": "1"], columns: 200)
      try terminal.wait(for: login.last == "root:p" ? "> " : "and write the prefix /drop/")
      let results = try lines.map { line in
        // Bracketed paste is off while a command runs. Progress is overwritten, and revisions and times differ.
        let shown = try terminal.run(line).components(separatedBy: "\u{1b}[?2004")
        let output = try #require(shown.dropFirst().first { $0.hasPrefix("l") }).dropFirst()
        let rows = output.split(separator: "\r\n").map { row in
          (row.split(separator: "\r").last ?? "").replacing(/\e\[\d*[A-Z]/, with: "")
        }.filter { !$0.isEmpty && !$0.contains("END-") && !$0.hasPrefix("note: skipping") }
        return rows.joined(separator: "\n").filter { !$0.isNumber }
      }
      #expect(results.joined().contains("/web/d/x") && !results.joined().contains("denied"), "\(results)")
      transcripts.append(results)
      #expect(try terminal.run("ls /").contains("web/"))
      if login.last == "root:p" { continue }
      #expect(try terminal.run("put /drop/k 1").contains("OK"))
      #expect(try !terminal.run("del /drop/k").contains("use `undo`"))
      #expect(try terminal.run("undo --partial").contains("skipped"))
    }
    #expect(transcripts[0] == transcripts[1] && transcripts[0] == transcripts[2], "\(transcripts)")
  }
}
