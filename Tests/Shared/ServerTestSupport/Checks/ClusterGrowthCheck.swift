import EtcdClient
import Foundation
import TestSupport
import Testing

/// Grows a cluster to five members, and uses it without any two of them.
enum ClusterGrowthCheck {
  /// The client that runs the commands.
  enum Client: String {
    case etch
    case etcdctl34

    var program: String? { self == .etch ? Program.etch : RealEtcd.program("etcdctl", .v34) }

    func addition(of letter: String, at url: String) -> [String] {
      ["member", "add", "node-\(letter)"] + (self == .etch ? [url] : ["--peer-urls=\(url)"])
    }
  }

  static func growToFive(with client: Client) async throws {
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
