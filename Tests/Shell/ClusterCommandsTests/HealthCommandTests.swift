import Diagnosis
import EmbeddedCluster
import EtcdAPI
import Foundation
import TestSupport
import Testing

@testable import ClusterCommands
@testable import ShellTerminal

@Suite("status, health and top in the fault lab", .timeLimit(.minutes(5)))
struct HealthCommandTests {
  @Test("health names a slow disk, as one object and with a monitor's exit status")
  func slowDisk() async throws {
    let lines = ["put a 1", "lab disk node-2 300ms", "health 3s -w json"]
    var findings: [[String: Any]] = []
    // A stall of the machine may cost the member its fsyncs.
    try await eventually {
      let output = try await Program.run(Program.etch, ["--nodes", "3"] + lines.flatMap { ["-c", $0] })
      let last = try #require(output.text.split(separator: "\n").last)
      let report = try #require(try JSONSerialization.jsonObject(with: Data(last.utf8)) as? [String: Any])
      findings = (report["findings"] as? [[String: Any]] ?? []).filter { $0["member"] as? String == "node-2" }
      return output.status == 1 && findings.first?["code"] as? String == "slow-disk"
    }
    #expect(findings[0]["figure"] as? Double ?? 0 > 100 && findings[0]["limit"] as? Double == 100)
  }

  @Test("status keeps its columns in a pipe, and a stopped member is no leader in JSON")
  func columns() async throws {
    let lines = ["put a 1", "lab kill node-3", "put a 2", "status", "status -w ndjson"]
    let output = try await Program.run(Program.etch, ["--nodes", "3", "--keep-going"] + lines.flatMap { ["-c", $0] })
    let rows = output.text.split(separator: "\n").filter { $0.hasPrefix("node-1, ") }
    #expect(rows.map { $0.components(separatedBy: ", ").count } == [10], "\(output)")
    #expect(output.text.contains(#"{"endpoint":"node-3","name":"node-3","state":"down""#), "\(output)")
  }

  @Test("cluster-health never calls a new member unreachable in a healthy cluster")
  func newMember() async throws {
    let lines = ["member add node-b http://node-b:2380", "lab start node-b", "cluster-health"]
    // The member publishes its address a moment after it begins to serve.
    for _ in 0..<TestTier.count(everyday: 3, merge: 15) {
      let output = try await Program.run(Program.etch, ["--nodes", "1"] + lines.flatMap { ["-c", $0] })
      #expect(output.text.contains("cluster is"), "\(output)")
      #expect(output.status != 0 || !output.text.contains("unreachable"), "\(output)")
    }
  }

  @Test("top fits 80 columns, and says that the quorum is lost")
  func top() async throws {
    let cluster = try await EmbeddedCluster.boot(.init(nodeCount: 3))
    _ = try await cluster.put(PutRequest("/a", "1"))
    for name in ["node-1", "node-2"] { try await cluster.perform(.kill(name)) }
    var seen = await Examiner(cluster, lab: cluster).observe(.statusOnly)
    await cluster.close()
    seen.probes[2].member?.name = "ip-10-0-143-201.eu-central-1.compute.internal"
    var view = LoadView(place: "lab", interval: "2s", seen)
    _ = view.handle(.answer(.success(seen)))
    let lines = view.lines.map(\.text)
    #expect(lines[2].contains("SIZE") && lines[3].contains(" kB") && lines[3].count == 80, "\(lines)")
    #expect(lines[3].hasPrefix("ip-10-0-143-201…") && lines[6].contains("widen the terminal"), "\(lines)")
    #expect(lines[7].hasPrefix("there is no quorum"), "\(lines)")
  }
}
