import TestSupport
import Testing

@testable import ShellCore
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("Selecting the nodes of the lab", .timeLimit(.minutes(5))) struct LabNodeTests {
  private let lab = StubLab()

  private func partition(_ groups: String) async throws {
    let captured = CapturedSession(StubEtcd(), lab: lab)
    try await captured.run("lab partition \(groups)")
  }

  @Test(
    "Spaces separate groups if all nodes are listed",
    arguments: [
      ("node-1,node-2 node-3", [["node-1", "node-2"], ["node-3"]]),
      ("leader node-2 , node-3", [["node-1"], ["node-2", "node-3"]]),
      ("node-1 node-2 node-3", [["node-1"], ["node-2"], ["node-3"]]),
      ("node-1 node-2", [["node-1", "node-2"]]),
      ("node-1 node-2|node-3", [["node-1", "node-2"], ["node-3"]]),
    ])
  func groups(typed: String, expected: [[String]]) async throws {
    try await partition(typed)
    #expect(lab.done == [.partition(expected)])
  }

  @Test("A partition that cuts nothing is refused", arguments: ["node-1,node-2,node-3", "node-1, node-2, node-3"])
  func oneGroup(typed: String) async {
    let error = await #expect(throws: ShellError.self) { try await partition(typed) }
    #expect(error?.message == "this partition would not disconnect any nodes")
    #expect(lab.done.isEmpty)
  }

  @Test("connect shows a stale read and keeps the cluster, and lab start all starts the stopped nodes")
  func staleRead() throws {
    // The write after the partition may have to wait for several rounds of an election.
    let terminal = try PseudoTerminal.run(
      Program.etch, arguments: ["--nodes", "5"],
      environment: ["NO_COLOR": "1"], columns: 120)
    func run(_ line: String, expecting text: String) throws {
      try terminal.waitForScreen { $0.lines[$0.cursorRow].hasPrefix("etch:") && $0.lines[$0.cursorRow].hasSuffix(">") }
      terminal.type(line + "\r")
      try terminal.wait(for: text)
    }
    try run("put /color red", expecting: "OK")
    try run("connect node-2", expecting: "connected to node-2")
    try terminal.waitForScreen { $0.lines[$0.cursorRow].hasSuffix(" via node-2>") }
    try run("get /color", expecting: "red\r\n")
    try run("lab partition node-2 node-3,node-4,node-5", expecting: "cut: node-2 | node-3,node-4,node-5")
    try run("connect all", expecting: "connected to the whole cluster")
    try run("put /color blue", expecting: "OK")
    try run("connect node-2", expecting: "connected to node-2")
    try run("get /color --consistency s", expecting: "red\r\n")
    try run("get /color", expecting: "this session uses only node-2")
    try run("put /color green", expecting: "cut off from the leader")
    try run("lab kill node-1 node-2", expecting: "node-2 killed")
    // The keys are counted on a node that is running.
    try run("connect 127.0.0.1:\(FreePort.pick())", expecting: "[y/N]")
    terminal.type("n\r")
    try run("lab start all", expecting: "node-1 started")
    try terminal.wait(for: "node-2 started")
    try run("lab start all", expecting: "no node is stopped")
    try run("connect all", expecting: "connected to the whole cluster")
    try run("get /color", expecting: "blue\r\n")
  }

  @Test("A node that was just removed is no second cluster")
  func removedNode() async throws {
    let terminal = try PseudoTerminal.plainPrompt(["--nodes", "3"])
    try terminal.wait(for: " 3/3>")
    try terminal.run("move-leader node-1")
    var shown = ""
    // etcd refuses a removal until the members have been connected for five seconds.
    try await eventually(every: .milliseconds(250)) {
      shown = try terminal.run("member remove node-3 --yes && status")
      return shown.contains("removed from cluster")
    }
    #expect(shown.contains("cluster is healthy"), "\(shown)")
  }

  @Test("A refused learner names the learner that is in the way")
  func secondLearner() throws {
    let terminal = try PseudoTerminal.plainPrompt(["--nodes", "1"])
    try terminal.wait(for: " 1/1>")
    try terminal.run("member add first http://first:2380 --learner")
    #expect(try terminal.run("member add second http://second:2380 --learner").contains("has the learner first"))
  }
}
