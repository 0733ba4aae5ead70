import Foundation
import TestSupport
import Testing

/// Runs a script in Tours for each of etcd's Python clients, which uses its whole API: keys, ranges, transactions, watches,
/// leases, locks, members, snapshots and users. The scripts also run against etcd, to check their expectations.
@Suite(.timeLimit(.minutes(5))) struct PythonTourTests {
  @Test("The client etcd3 works", .needsPython("etcd3", packages("etcd3")), arguments: servers)
  func etcd3(_ release: RealEtcd.Release) async throws {
    try await tour("etcd3", release, stops: 8)
  }

  @Test("The client aetcd works", .needsPython("aetcd", packages("aetcd")), arguments: servers)
  func aetcd(_ release: RealEtcd.Release) async throws {
    try await tour("aetcd", release, stops: 7)
  }

  @Test(
    "The client etcd3gw works with the JSON gateway", .needsPython("etcd3gw", packages("etcd3gw")),
    arguments: servers)
  func etcd3gw(_ release: RealEtcd.Release) async throws {
    try await tour("etcd3gw", release, stops: 7)
  }

  private static let servers: [RealEtcd.Release] = [.etch, .v35]

  /// The packages that a script needs, with the versions for which it was written.
  private static func packages(_ tour: String) -> [String] {
    let script = try! String(contentsOf: script(tour), encoding: .utf8)
    return script.split(separator: "\n")[0].split(separator: " ").dropFirst(2).map(String.init)
  }

  private static func script(_ tour: String) -> URL {
    URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Tours/\(tour)_tour.py")
  }

  private func tour(_ name: String, _ release: RealEtcd.Release, stops: Int) async throws {
    let etcd = try await RealEtcd.start(release)
    let output = try await Program.run("python3", [Self.script(name).path, "127.0.0.1", "\(etcd.clientPort)"])
    #expect(output.status == 0, "\(output)")
    #expect(output.text.split(separator: "\n").count == stops, "\(output)")
  }
}
