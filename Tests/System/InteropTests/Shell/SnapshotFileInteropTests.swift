import Foundation
import TestSupport
import Testing

@testable import EtcdShell

@Suite(.timeLimit(.minutes(2))) struct SnapshotFileInteropTests {
  @Test("A single snapshot save chooses an endpoint that responds", .needsEtcd)
  func severalEndpoints() async throws {
    let etcd = try await RealEtcd.start(RealEtcd.releases[0])
    defer { etcd.stop() }
    let output = try await runInShell(
      "etch --endpoints unix://$PWD/missing,\(etcd.clientAddress) snapshot save f && etch snapshot status f")
    #expect(output.status == 0, "\(output)")
  }
}
