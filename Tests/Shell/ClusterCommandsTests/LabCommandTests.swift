import EtcdAPI
import Testing

@testable import ShellCore
@testable import ShellLanguage
@testable import ShellPrompt
@testable import ShellTestSupport

@Suite("Commands of the lab", .timeLimit(.minutes(5))) struct LabCommandTests {
  let lab = StubLab()
  let captured: CapturedSession

  init() { captured = CapturedSession(StubEtcd(), lab: lab) }

  /// Returns the output of a line, or its error as a script would print it.
  private func run(_ line: String) async throws -> String {
    do {
      return try await captured.run(line).output
    } catch let error as ShellError {
      return "\(error.column.map { "\($0): " } ?? "")\(error.text())"
    }
  }

  @Test(
    "Each command prints what it did",
    arguments: [
      ("lab stop node-2", LabAction.stop("node-2"), "node-2 stopped\n"),
      ("lab kill node-2", .kill("node-2"), "node-2 killed\n"),
      ("lab pause node-2", .pause("node-2"), "node-2 paused\n"),
      ("lab start node-4", .start("node-4"), "node-4 started\n"),
      (
        "lab partition node-1,node-2|node-3", .partition([["node-1", "node-2"], ["node-3"]]),
        "cut: node-1,node-2 | node-3\n"
      ),
      (
        "lab partition node-1 , node-2 | node-3", .partition([["node-1", "node-2"], ["node-3"]]),
        "cut: node-1,node-2 | node-3\n"
      ),
      ("lab partition node-1", .partition([["node-1"]]), "cut: node-1 | the others\n"),
      (
        "lab delay node-1 node-2 200ms", .delay(.milliseconds(200), from: "node-1", to: "node-2"),
        "messages from node-1 to node-2 are delayed by 200ms\n"
      ),
      (
        "lab delay node-1 node-2 0s", .delay(.zero, from: "node-1", to: "node-2"),
        "messages from node-1 to node-2 are no longer delayed\n"
      ),
      (
        "lab drop node-1 node-2 30%", .drop(0.3, from: "node-1", to: "node-2"),
        "30% of messages from node-1 to node-2 are dropped\n"
      ),
      (
        "lab drop node-1 node-2 2.5", .drop(0.025, from: "node-1", to: "node-2"),
        "2.5% of messages from node-1 to node-2 are dropped\n"
      ),
      ("lab disk node-2 1s", .slowDisk("node-2", by: .seconds(1)), "each fsync on node-2 is delayed by 1s\n"),
      ("lab heal", .heal, "removed all network and disk faults\n"),
    ])
  func actions(line: String, action: LabAction, output: String) async throws {
    #expect(try await run(line) == output)
    #expect(lab.done == [action])
  }

  @Test(
    "Errors name the cause and the remedy",
    arguments: [
      ("lab stop node-9", "10: there is no node named \"node-9\"\n  remedy: the nodes are node-1, node-2, node-3"),
      ("lab stop x", "10: there is no node named \"x\"\n  remedy: the nodes are node-1, node-2, node-3"),
      ("lab stop node-1 x", "17: there is no node named \"x\"\n  remedy: the nodes are node-1, node-2, node-3"),
      ("lab partition node-1,node-1", "15: node-1 is listed more than once"),
      (
        "lab partition node-1|",
        "15: one of the groups in the partition is empty\n  remedy: list at least one node in each group, as in `lab partition a,b|c,d,e`"
      ),
      (
        "lab delay node-1 node-1 5ms",
        "18: node-1 is both the source and the destination\n  remedy: specify two different nodes"
      ),
      ("lab delay node-1 node-2 long", "25: bad time \"long\": expected a duration such as 5s, 1m30s or 500ms"),
      ("lab drop node-1 node-2 101%", "24: invalid percentage \"101%\": expected a value such as 30%"),
      (
        "lab drop node-1 node-2 -5",
        "24: unknown shorthand flag: '5' in -5\n  remedy: if a key or value begins with a dash, put -- before it"
      ),
    ])
  func refusals(line: String, expected: String) async throws {
    #expect(try await run(line) == expected)
    #expect(lab.done == [])
  }

  @Test("An error about a node points at its name in the line")
  func stoppedAlready() async throws {
    _ = try await run("lab stop node-2")
    #expect(try await run("lab stop node-2") == "10: node-2 is stopped\n  remedy: lab start node-2")
  }

  @Test("lab status shows nodes, quorum and network, and raft the position in each log")
  func tables() async throws {
    _ = try await run("lab partition node-1\nlab stop node-3")
    let status = try await run("lab status")
    #expect(
      status == """
        node-1, up, leader, 2, 8, , 
        node-2, up, follower, 2, 8, , 
        node-3, stopped, , , , , 
        quorum: 2 of 3 members are up and connected, 2 are needed
        cut: node-1 | the others

        """)
    let raft = try await run("raft")
    #expect(
      raft == """
        node-1, leader, 2, 9, 8, 7, 6, replicate
        node-2, follower, 2, 9, 8, 7, 6, replicate
        node-3, stopped, , , , , , 

        """)
    let lines = try await run("raft -w ndjson").split(separator: "\n")
    #expect(lines.last == #"{"member":"node-3","role":"stopped"}"#)
  }

  @Test("The timeline shows when things happened")
  func timeline() async throws {
    _ = try await run("lab stop node-3")
    _ = try await run("lab start node-3")
    #expect(try await run("lab timeline") == "1.500, node-3 stopped\n3.000, node-3 started\n")
    #expect(try await run("lab timeline 1 -w json") == #"[{"seconds":"3.000","event":"node-3 started"}]"# + "\n")
  }

  @Test("Without an embedded cluster, the commands explain how to start one")
  func noLab() async throws {
    let single = CapturedSession(StubEtcd())
    let error = await #expect(throws: ShellError.self) {
      try await single.run("lab status")
    }
    #expect(error?.message == "lab status needs an embedded cluster; this is a single node")
    #expect(error?.remedy?.contains("`--nodes 1`") == true && error?.commands == [.system("etch --nodes 5")])
  }

  @Test("Tab completes node names, also within groups")
  func completion() async {
    let completer = Completer(waitingFor: captured.session)
    func complete(_ line: String) async -> [String] {
      await completer.complete(line, cursor: line.utf8.count).candidates.map(\.insertion)
    }
    #expect(await complete("lab stop ") == StubLab.names)
    #expect(await complete("lab delay node-1 node-") == StubLab.names)
    #expect(await complete("lab partition node-2|node-1,n") == ["node-2|node-1,node-3"])
  }

  @Test("Events are printed as they happen, without the trivial ones")
  func events() {
    let quorum = LabQuorum(voterCount: 5, reachableCount: 2)
    let removal = "the removed node-3 has ended"
    let kinds: [(LabEvent.Kind, String, notice: String?)] = [
      (.campaigns("node-3", term: 5), "node-3 campaigns for term 5", nil),
      (.leads("node-3", term: 5), "node-3 leads term 5", "node-3 leads term 5"),
      (.commits(7...7), "entry 7 is committed", nil), (.commits(7...9), "entries 7 to 9 are committed", nil),
      (
        .quorumLost(quorum), "no quorum: 2 of 5 members are up and connected, 3 are needed",
        "the cluster has lost quorum"
      ),
      (.removed("node-3"), removal, "node-3 stopped because it was removed from the cluster"),
    ]
    for (kind, text, notice) in kinds {
      #expect(kind.text == text)
      #expect(kind.notice == notice)
    }
  }
}
