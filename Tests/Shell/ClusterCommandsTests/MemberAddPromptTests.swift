import Foundation
import TestSupport
import Testing

@Suite("member add on the prompt's in-memory node", .timeLimit(.minutes(10)))
struct MemberAddPromptTests {
  private static let add = "member add node-b http://node-b:2380"
  private let folder = TemporaryFolder()

  private func openPrompt(_ arguments: [String] = []) throws -> PseudoTerminal {
    let terminal = try PseudoTerminal.run(
      Program.etch, arguments: arguments, environment: ["NO_COLOR": "1"], columns: 200)
    try terminal.wait(for: "etch:")
    return terminal
  }

  private func isStandalone(_ terminal: PseudoTerminal) throws -> Bool {
    try terminal.run("lab status").contains("this is a single node")
  }

  @Test("asks first, and changes nothing if the answer is no")
  func question() throws {
    let terminal = try openPrompt()
    #expect(try terminal.run("lab start node-b").contains("run: \(Self.add)"))
    for answer in ["n", "y"] {
      #expect(try isStandalone(terminal))
      terminal.type(Self.add + "\r")
      try terminal.wait(for: "nothing will work until you start node-b")
      terminal.type(answer + "\r")
      try terminal.wait(for: answer == "n" ? "etch:memory>" : "etch:no quorum 1/2>")
    }
    #expect(terminal.output.contains("default=http://localhost:2380"))
    terminal.type("lab start node-b\r")
    try terminal.wait(for: " 2/2>")
    #expect(try terminal.run("lab kill node-b").contains("the cluster has lost quorum"))
  }

  @Test(
    "changes nothing if the addition is invalid, or isn't carried out",
    arguments: [
      ([], "member add node-b http://localhost:2380 --yes", "Peer URLs already exists"),
      ([], "member add default http://node-b:2380 --yes", "already exists"),
      ([], "member add default http://node-b:2380 --wait", "member named default already exists"),
      ([], "member add '' http://node-b:2380 --yes", "is empty"),
      ([], "\(add) --wait --dry-run", "as a learner"),
      ([], "explain \(add)", "MemberAdd"),
      (["--readonly"], "\(add) --yes", "read-only"),
      (["--listen", "127.0.0.1:0"], "\(add) --yes", "standalone"),
    ] as [([String], String, String)])
  func unchanged(arguments: [String], line: String, expected: String) throws {
    let terminal = try openPrompt(arguments)
    #expect(try terminal.run(line).contains(expected), "\(terminal.screen.text)")
    #expect(!terminal.output.contains("run: member replace"))
    #expect(try isStandalone(terminal))
  }

  @Test("warns that background locks may end, and refuses a name twice after it has grown")
  func lockAndSecondName() throws {
    let terminal = try openPrompt()
    _ = try terminal.run("lock door --ttl 1200 &")
    #expect(try terminal.run("\(Self.add) --yes").contains("locks and leases end"), "\(terminal.screen.text)")
    for name in ["default", "node-b"] {
      #expect(try terminal.run("member add \(name) http://x:2380 --yes").contains("already exists"))
    }
  }

  @Test("works in a sourced file too")
  func script() async throws {
    try folder.write("\(Self.add) --learner\n", to: "add.etch")
    let terminal = try openPrompt()
    _ = try terminal.run("source \(folder.path)/add.etch")
    #expect(try !isStandalone(terminal))
  }

  @Test("keeps the IDs, the history, users, leases and undo", arguments: ["--learner", "--wait --yes"])
  func keepsData(flags: String) throws {
    let terminal = try openPrompt()
    let lines = [
      "put a 1", "put a 2", "compact 3 --yes", "put a 3", "role add reader", "role grant-permission reader read a",
      "user add root:secret", "user grant-role root root", "auth enable --yes", "let l = lease grant 600",
      "put b 1 --lease $l", "put c 1",
    ]
    for line in lines { try #require(try !terminal.run(line).contains("Error"), "\(terminal.screen.text)") }
    func state(savedAs name: String) throws -> String {
      let reads = ["get '' --prefix -w fields", "get a --rev 3", "role get reader", "user get root", "auth status"]
      for read in reads { _ = try terminal.run("\(read) >> \(folder.path)/\(name)") }
      return try String(contentsOfFile: "\(folder.path)/\(name)", encoding: .utf8).replacing(/"RaftTerm".*/, with: "")
    }
    let before = try state(savedAs: "before")
    try #require(before.contains("ClusterID") && before.contains("true"), "\(before)")
    #expect(try !terminal.run("\(Self.add) \(flags)").contains("Error"), "\(terminal.screen.text)")
    #expect(try !isStandalone(terminal))
    #expect(try state(savedAs: "after") == before)
    #expect(try terminal.run("get a --rev 2").contains("compacted"))
    #expect(try terminal.run("lease timetolive $l --keys").contains("600s"), "\(terminal.screen.text)")
    #expect(try !terminal.run("undo --yes").contains("Error"), "\(terminal.screen.text)")
    #expect(try terminal.run("get c").contains("not found"), "\(terminal.screen.text)")
    terminal.type("exit\r")
    try terminal.wait(for: "its 2 keys will be lost")
  }

  @Test("names the next step, and leaves out a notice that has become untrue")
  func nextSteps() throws {
    let terminal = try openPrompt()
    try terminal.run("\(Self.add) --yes")
    #expect(try terminal.run("status").contains("run: lab start node-b"))
    #expect(try terminal.run("docker run -d quay.io/coreos/etcd").contains("lab start NODE"))
    #expect(try terminal.run("lab kill node-a").contains("the nodes are default, node-b"))
    terminal.type("member remove node-b\r")
    let question = try terminal.wait(for: "[y/N]")
    #expect(question.contains("node-b has not been started") && question.contains("1 of 2 members is up"))
    terminal.type("n\r")
    try terminal.run("lab start node-b")
    try terminal.waitForScreen { $0.lines[$0.cursorRow].hasSuffix(" 2/2>") }
    let pasted = try terminal.run("lab kill node-b && lab start node-b && put a 1")
    #expect(pasted.contains("OK") && !pasted.contains("lost quorum"))
  }

  @Test("suggests a cluster that keeps the keys, if the node can't grow")
  func adviceKeepsKeys() throws {
    let directory = folder.file("data")
    let advice = try openPrompt(["--data-dir", directory]).run("\(Self.add) --yes")
    #expect(advice.contains("--nodes 1 --from-snapshot \(directory) --data-dir \(directory)-cluster"))
  }
}
