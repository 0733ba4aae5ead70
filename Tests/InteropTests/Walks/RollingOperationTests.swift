import Foundation
import TestSupport
import Testing

/// Restarts, replaces and defragments members. With ETCH_WALKS=all in the environment, all of `walks.py` runs, also on etch's
/// own members. That takes more than a quarter of an hour.
@Suite(.serialized, .timeLimit(.minutes(60))) struct RollingOperationTests {
  private static let runsAll = ProcessInfo.processInfo.environment["ETCH_WALKS"] == "all"

  private func lab(_ lines: String...) async throws -> Program.Output {
    let script = (["put kept 1"] + lines + ["assert value(kept) = 1"]).flatMap { ["-c", $0] }
    return try await Program.run(Program.etch, ["--nodes", "3"] + script, timeout: .seconds(600))
  }

  @Test("An embedded cluster restarts its nodes, a dead one first, and runs the program for each")
  func restart() async throws {
    let output = try await lab(
      "lab kill node-2", "put a 1", "member restart -- sh -c 'echo turn $ETCH_MEMBER_NAME $ETCH_MEMBER_HOST'")
    let turns = output.text.split(separator: "\n").filter { $0.hasPrefix("turn") }
    #expect(output.status == 0 && turns.first == "turn node-2 node-2" && Set(turns).count == 3, "\(output)")
  }

  @Test("An embedded cluster replaces a node, and goes on with a learner that was added")
  func replacement() async throws {
    let output = try await lab(
      "lab pause node-2", "put a 1", "member replace node-2", "member add node-4 http://node-4:2380 --learner",
      "member replace node-1 http://node-4:2380", "member list")
    let listed = output.text.split(separator: "\n").filter { $0.hasSuffix(", false") }.map {
      $0.split(separator: ", ")[2]
    }
    #expect(output.status == 0 && listed.sorted() == ["node-2", "node-3", "node-4"], "\(output)")
  }

  @Test(
    "Nothing is done that would cost the quorum",
    arguments: ["member restart node-1", "member replace node-1", "member remove node-1", "defrag --rolling"])
  func refusal(line: String) async throws {
    let output = try await lab("lab stop node-2", "put a 1", line)
    #expect(output.status == 1 && output.errorText.contains("node-2 does not answer"), "\(output)")
    #expect(output.text == "OK\nnode-2 stopped\nOK\n")
  }

  @Test("A failing program ends the restart, and prints the command that resumes it")
  func failingProgram() async throws {
    let output = try await lab(
      "lab kill node-2", "put a 1",
      "member restart node-3 node-2 --wait-timeout 5m -- sh -c 'test $ETCH_MEMBER_NAME = node-2'")
    #expect(output.status == 1 && output.errorText.contains("\n  done:   restarted node-2"), "\(output)")
    #expect(output.errorText.contains("began restarting node-3, which may still be down"))
    let resume = "member restart node-3 --wait-timeout 5m0s -- sh -c 'test $ETCH_MEMBER_NAME = node-2'"
    #expect(output.errorText.contains("\n  run: \(resume)\n"), "\(output)")
  }

  private func walk(on release: RealEtcd.Release, _ arguments: [String]) async throws {
    let etcd = RealEtcd.program("etcd", release)
    try Peers.need(etcd != nil, orElse: "\(release) is not installed")
    let path = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "walks.py").path
    let output = try await Program.run(
      "python3", ["-B", path, "--etch", Program.etch, "--etcd", etcd!] + arguments, timeout: .seconds(3000))
    #expect(output.status == 0, "\(output)")
  }

  @Test("Real members are restarted and replaced under a writer", .needsEtcd35, .needsProgram("python3"))
  func basic() async throws { try await walk(on: RealEtcd.newest, ["restart-all", "replace-dead"]) }

  @Test(
    "An operation doesn't spread a failure or corrupt data, and waits for a backup", .needsEtcd35,
    .needsProgram("python3"),
    arguments: [
      "restart-without-the-data", "replace-under-a-corrupt-leader", "defragment-during-a-backup",
    ])
  func hazard(scenario: String) async throws { try await walk(on: RealEtcd.newest, [scenario]) }

  @Test(
    "Operations survive interruptions and failures", .enabled(if: runsAll), arguments: [RealEtcd.Release.newest, .etch])
  func all(release: RealEtcd.Release) async throws {
    try await walk(on: release, ["--from-etcd", try #require(RealEtcd.program("etcd", .v35))])
  }
}
