import EtcdClient
import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport

/// Grows a cluster of `etch serve` processes from one member to five.
@Suite(.timeLimit(.minutes(10))) struct GrowingClusterTests {
  @Test("A second member joins, and cluster-health reports it as missing until it starts")
  func firstTwo() async throws {
    let cluster = GrowingCluster()
    try await cluster.start("a")
    func run(_ line: String, on letter: String = "a") async throws -> Program.Output {
      try await etch("--endpoints", cluster.clientURL(letter), "-c", line, environment: .defaultTimeouts)
    }
    let id = try await run("member list").text.prefix { $0 != "," }
    let healthy = "member \(id) is healthy: got healthy result from \(cluster.clientURL("a"))\n"
    #expect(try await run("cluster-health").text == healthy + "cluster is healthy\n")
    #expect(try await run("set one uno").text == "uno\n")
    #expect(try await run("get one --print-value-only").text == "uno\n")
    let missing = try await run("get two")
    #expect(missing.errorText.contains("100: Key not found (/two) [2]") && missing.status == 4)
    #expect(try await run("set two dos").text == "dos\n")

    let added = try await run("member add node-b \(cluster.peerURL("b"))")
    #expect(added.text.contains(/^Added member named node-b with ID [0-9a-f]+ to cluster\n\n/))
    let variables = GrowingCluster.variables(in: added.text)
    #expect(variables["ETCD_NAME"] == "node-b" && variables["ETCD_INITIAL_CLUSTER_STATE"] == "existing")
    #expect(
      Set(variables["ETCD_INITIAL_CLUSTER"]?.split(separator: ",") ?? [])
        == ["node-a=\(cluster.peerURL("a"))", "node-b=\(cluster.peerURL("b"))"])

    let waiting = try await run("cluster-health")
    #expect(waiting.text.contains("is unreachable: no available published client urls\n"))
    #expect(waiting.text.contains("member \(id) is unhealthy: got unhealthy result from"))
    #expect(waiting.text.hasSuffix("cluster is unhealthy\n") && waiting.status == 5)

    try await cluster.start("b", variables)
    let both = try await run("cluster-health")
    #expect(both.text.contains(healthy) && both.text.hasSuffix("cluster is healthy\n"), "\(both)")
    #expect(try await run("get two --print-value-only", on: "b").text == "dos\n")
  }

  @Test(
    "The first member has the same ID as in etcd",
    arguments: [("http://10.10.10.11:2380", "ffcf00e267752181"), ("http://127.0.10.11:2380", "108cf8128161508e")])
  func firstID(peerURL: String, id: String) async throws {
    let folder = TemporaryFolder("etch-cluster")
    let client = "http://127.0.0.1:\(FreePort.pick())"
    let server = try await ServedProcess.start([
      "--name", "node-a", "--data-dir", folder.path, "--listen-client-urls", client, "--advertise-client-urls", client,
      "--initial-advertise-peer-urls", peerURL,
    ])
    let list = try await etch("--endpoints", client, "member", "list")
    #expect(list.text.hasPrefix("\(id), started, node-a, \(peerURL), "), "\(list)")
    #expect(await server.end(by: SIGTERM) == 0)
  }

  @Test("A cluster of five works without any two members, which catch up later")
  func five() async throws { try await ClusterGrowthCheck.growToFive(with: .etch) }
}
