import Foundation
import TestSupport
import Testing

@testable import ShellHelp
@testable import ShellTestSupport

@Suite("The five-node tutorial on the embedded cluster", .timeLimit(.minutes(20)))
struct EmbeddedTutorialTests {
  private static let nodes = ["node-1", "node-b", "node-c", "node-d", "node-e"]
  private static let allPairs = nodes.flatMap { first in nodes.filter { $0 > first }.map { "\(first) \($0)" } }
  private static let pairs = Array(allPairs.prefix(TestTier.current == .release ? allPairs.count : 1))
  private let folder = TemporaryFolder()

  private func typeSteps(at terminal: PseudoTerminal, killing killed: String = "node-1 node-b") async throws {
    var steps: [(line: String, output: [String])] = []
    for case .code("etch-session", let lines) in ManualDocument.named("getting-started.md").blocks {
      for line in lines.map({ $0.replacing("node-1 node-b", with: killed) }) {
        if line.hasPrefix("> ") {
          steps.append((String(line.dropFirst(2)), []))
        } else {
          steps[steps.count - 1].output.append(line)
        }
      }
    }
    try #require(steps.count > 20)
    for (line, expected) in steps {
      func isAsShown() throws -> Bool {
        let output = try terminal.run(line)
        return expected.isEmpty ? !output.contains("Error") : expected.allSatisfy { output.contains($0 + "\r\n") }
      }
      if line == "cluster-health" {
        // The test types faster than an election ends.
        try await eventually { try isAsShown() }
      } else {
        try #require(try isAsShown(), "\(terminal.screen.text)")
      }
    }
  }

  @Test("can be typed at the prompt of plain etch, where a lease, a lock and a watch outlast it", arguments: pairs)
  func typed(killing pair: String) async throws {
    let killed = pair.replacing("node-1", with: "default")
    let terminal = try PseudoTerminal.run(Program.etch, environment: ["NO_COLOR": "1"], columns: 200)
    try terminal.wait(for: "etch:memory>")
    // The next line's event could overtake one that arrives just as that line ends; see `PromptSink.endReading`.
    func awaitEvent(_ text: String) async throws { try await eventually { terminal.output.contains(text) } }
    func prepare(_ lines: String...) throws {
      for line in lines { try #require(try !terminal.run(line).contains("Error"), "\(terminal.screen.text)") }
    }
    try prepare("watch '' --prefix &", "let lease = lease grant 1200", "put leased 1 --lease $lease")
    try await awaitEvent("PUT leased@")
    try prepare("lock door --ttl 1200 &")
    try await typeSteps(at: terminal, killing: killed)

    #expect(try terminal.run("jobs").contains("holding"), "\(terminal.screen.text)")
    #expect(try !terminal.run("lease revoke $lease --yes").contains("Error"), "\(terminal.screen.text)")
    try await awaitEvent("DELETE leased@")
    // The holder learns of this deletion only from its own watch, which it opened before the node grew.
    terminal.type("del door/ --prefix --yes\r")
    try terminal.wait(for: "was deleted, or its lease was revoked")
    try await awaitEvent("DELETE door/")
    _ = try terminal.run("put last 1")
    try await awaitEvent("PUT last@")
    let events = terminal.output.matches(of: /\[1\] \S+ (PUT|DELETE) ([a-z]+)\S*@(\d+)/).map {
      "\($0.1) \($0.2) \($0.3)"
    }
    #expect(
      events == [
        "PUT leased 2", "PUT door 3", "PUT one 4", "PUT two 5", "DELETE leased 6", "DELETE door 7", "PUT last 8",
      ])
  }

  @Test("runs as a piped command file", arguments: pairs, ["", "--nodes 1 --data-dir d --warnings-as-errors"])
  func piped(killing pair: String, flags: String) async throws {
    let killed = flags.isEmpty ? pair.replacing("node-1", with: "default") : pair
    let script = try String(contentsOfFile: Self.script, encoding: .utf8)
    try folder.write(script.replacing("node-b node-c", with: killed), to: "tutorial.etch")
    let output = try await folder.bash(
      #"cat tutorial.etch | "$ETCH" \#(flags)"#, timeout: .seconds(600))
    #expect(output.status == 0 && output.text.hasSuffix("cluster is healthy\n"), "\(output)")
    let hashes = output.text.matches(of: /(?:node-.|default),? +up\b.*\b3,? +(\w+)\n/).map(\.1)
    #expect(hashes.count == 5 && Set(hashes).count == 1, "\(output)")
  }

  @Test("prints the name of a member that has not published it yet")
  func unpublishedName() async throws {
    let output = try await folder.bash(
      #""$ETCH" --nodes 3 -c 'member add b http://b:2380 --learner' -c 'member add c http://c:2380'"#)
    let setting = try #require(output.text.matches(of: /ETCD_INITIAL_CLUSTER=(.*)/).last?.1, "\(output)")
    #expect(setting.contains("b=http://b:2380") && setting.contains("c=http://c:2380"), "\(output)")
  }

  @Test("can be paused before a new member starts")
  func paused() async throws {
    let output = try await folder.bash(
      #"""
      "$ETCH" --nodes 1 --data-dir d -c 'set one uno' -c 'member add node-b http://10.10.10.12:2380' >/dev/null 2>&1
      "$ETCH" --nodes 1 --data-dir d --keep-going -c "lab start ''" -c 'lab start all' -c 'get one'
      "$ETCH" --nodes 1 --data-dir d get one
      """#)
    #expect(output.text == "node-b started\none\nuno\none\nuno\n", "\(output)")
    #expect(output.errorText.contains("the name of the node is empty"), "\(output)")
  }

  @Test("is what a standalone node's refusals lead to", arguments: ["member add b http://b:2380", "lab start b"])
  func refusal(line: String) async throws {
    let output = try await folder.bash(#""$ETCH" --data-dir d put a 1; "$ETCH" --data-dir d \#(line)"#)
    #expect(output.status != 0 && output.errorText.contains("--nodes 1"), "\(output)")
  }

  @Test("forgives a mistyped or running node in lab start")
  func slips() async throws {
    let output = try await folder.bash(
      #""$ETCH" --nodes 3 --keep-going -c 'lab kill node-2' -c 'lab start node2' -c 'lab start node-1 node-2'"#)
    #expect(output.text.hasSuffix("node-2 started\n") && output.errorText.contains("did you mean node-2?"), "\(output)")
  }

  // MARK: The reader's own cluster

  private static let script = Repository.file("Sources/etch/etch.docc/five-nodes.etch")

  /// Calls `body` with the variable that names a cluster, and expects its keys, revision and members to stay.
  private func besideOwnCluster(_ body: (TestEnvironment.Changes) async throws -> Void) async throws {
    let own = try await RealEtcd.start(.etch)
    defer { own.stop() }
    func state() async throws -> String {
      let output = try await own.etch("-c", "get --prefix '' --consistency s -w json", "-c", "member list")
      #expect(output.status == 0, "\(output)")
      return output.text
    }
    try #require(try await own.etch("put", "one", "mine").status == 0)
    let before = try await state()
    try await body(["ETCDCTL_ENDPOINTS": own.clientURL, "NO_COLOR": "1"])
    let after = try await state()
    #expect(after == before)
  }

  /// The command in the first match of `pattern` in a file of the repository.
  private func command(_ pattern: String, in file: String) throws -> String {
    let text = try String(contentsOfFile: Repository.file(file), encoding: .utf8)
    let match = try #require(text.firstMatch(of: try Regex(pattern, as: (Substring, Substring).self)))
    return String(match.1)
  }

  @Test(
    "leaves the reader's cluster alone when run as documented",
    arguments: ["README.md", "Sources/etch/etch.docc/getting-started.md", "Sources/etch/etch.docc/five-nodes.etch"])
  func documentedScript(in file: String) async throws {
    let line = try command(#"(etch [^`\n]*<) \S*five-nodes\.etch"#, in: file)
    try await besideOwnCluster { environment in
      let output = try await folder.bash("\(line) '\(Self.script)'", environment: environment, timeout: .seconds(600))
      #expect(output.status == 0 && output.text.hasSuffix("cluster is healthy\n"), "\(output)")
    }
  }

  @Test(
    "leaves the reader's cluster alone when typed at a documented prompt",
    arguments: [
      ("README.md", #"swift run (etch[^#\n]*)"#, false),
      ("Sources/etch/etch.docc/getting-started.md", #"## Quickstart[^`]*`(etch[^`]*)`"#, false),
      ("Sources/etch/etch.docc/getting-started.md", #"## Tutorial[^`]*`(etch[^`]*)`"#, true),
    ])
  func documentedPrompt(in file: String, pattern: String, isTutorial: Bool) async throws {
    let arguments = try command(pattern, in: file).split(separator: " ").dropFirst().map(String.init)
    try await besideOwnCluster { environment in
      let terminal = try PseudoTerminal.run(Program.etch, arguments: arguments, environment: environment, columns: 200)
      try terminal.wait(for: "Ctrl-D exits")
      try terminal.waitForScreen { $0.lines[$0.cursorRow].hasPrefix("etch:") }
      try #require(try terminal.run("put /app/port 8080").contains("OK"), "\(terminal.screen.text)")
      if isTutorial { try await typeSteps(at: terminal) }
    }
  }

  @Test("The commands in the manual's transcripts leave the reader's cluster alone")
  func transcripts() async throws {
    try await besideOwnCluster { environment in
      var count = 0
      for document in ManualDocument.all {
        let folder = TemporaryFolder()
        for case .code("console", let lines) in document.blocks {
          for line in lines where line.hasPrefix("$ ") {
            _ = try await folder.bash(String(line.dropFirst(2)), environment: environment)
            count += 1
          }
        }
      }
      #expect(count > 20)
    }
  }

  @Test(
    "stops before its first write on a cluster that isn't embedded",
    arguments: ["etch", "etch --keep-going", #"env -u ETCDCTL_ENDPOINTS etch --endpoints "$ETCDCTL_ENDPOINTS""#])
  func realCluster(command: String) async throws {
    try await besideOwnCluster { environment in
      let output = try await folder.bash("cat '\(Self.script)' | \(command)", environment: environment)
      #expect(output.status != 0 && output.text.isEmpty, "\(output)")
      #expect(output.errorText.contains("This tutorial needs an embedded node"), "\(output)")
    }
  }

  @Test("doesn't take a cluster that is down for an embedded node")
  func outage() async throws {
    let own = try await RealEtcd.start(.etch)
    own.stop()
    let output = try await folder.bash(
      "etch --dial-timeout 1s --command-timeout 1s < '\(Self.script)'",
      environment: ["ETCDCTL_ENDPOINTS": own.clientURL])
    #expect(output.status != 0 && output.text.isEmpty, "\(output)")
  }
}
