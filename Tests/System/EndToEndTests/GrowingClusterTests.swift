import EtcdClient
import Foundation
import TestSupport
import Testing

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

  /// The client that runs the commands.
  enum Client: String {
    case etch
    case etcdctl34

    var program: String? { self == .etch ? Program.etch : RealEtcd.program("etcdctl", .v34) }

    func addition(of letter: String, at url: String) -> [String] {
      ["member", "add", "node-\(letter)"] + (self == .etch ? [url] : ["--peer-urls=\(url)"])
    }
  }

  @Test("A cluster of five works without any two members, which catch up later")
  func five() async throws { try await growToFive(with: .etch) }

  func growToFive(with client: Client) async throws {
    let cluster = GrowingCluster()
    func run(_ arguments: [String]) async throws -> Program.Output {
      try await Program.run(
        client.program!, ["--endpoints", cluster.endpoints] + arguments, environment: .defaultTimeouts)
    }
    /// Repeats a command until it succeeds, because a new member takes a while to become healthy.
    func insist(_ arguments: [String]) async throws -> Program.Output {
      var output = try await run(arguments)
      try await eventually(orElse: "\(arguments) never succeeds: \(output)") {
        if output.status != 0 { output = try await run(arguments) }
        return output.status == 0
      }
      return output
    }

    try await cluster.start("a")
    for letter in GrowingCluster.letters.dropFirst() {
      let printed = try await insist(client.addition(of: letter, at: cluster.peerURL(letter)))
      try await cluster.start(letter, GrowingCluster.variables(in: printed.text))
      _ = try await insist(["endpoint", "health"])
    }

    let etcd = try RemoteEtcd(.init(endpoints: cluster.endpoints.split(separator: ",").map(String.init)))
    let watch = try await etcd.watch(.with { $0.key = "pair".data })
    _ = try await watch.responses.next()
    var written: [String] = []
    for (first, second) in TestTier.sample(GrowingCluster.pairs, every: 5) {
      await cluster.kill(first)
      await cluster.kill(second)
      let pair = "\(first)\(second)"
      #expect(try await insist(["put", "pair", pair]).text.hasSuffix("OK\n"))
      #expect(try await run(["get", "pair", "--print-value-only"]).text == "\(pair)\n")
      written.append(pair)
      try await cluster.start(first)
      try await cluster.start(second)
    }
    var seen: [String] = []
    while seen.count < written.count, let response = try await watch.responses.next() {
      seen += response.values
    }
    #expect(seen == written)
    await etcd.close()

    // Without a quorum, writes fail and serializable reads work.
    _ = try await insist(["endpoint", "health"])
    for letter in ["a", "c", "e"] { await cluster.kill(letter) }
    let refused = try await run(["put", "pair", "none"])
    #expect(refused.status != 0)
    if client == .etch { #expect(refused.errorText.contains("no leader"), "\(refused)") }
    #expect(try await run(["get", "pair", "--consistency=s", "--print-value-only"]).text == written.last! + "\n")
    for letter in ["a", "c", "e"] { try await cluster.start(letter) }
    _ = try await insist(["put", "pair", "all"])
    try await expectEqualData(at: cluster.running.map { cluster.clientURL($0) })
  }
}

extension GrowingCluster {
  /// All pairs of two different members.
  static var pairs: [(String, String)] {
    letters.enumerated().flatMap { index, first in letters.dropFirst(index + 1).map { (first, $0) } }
  }
}
