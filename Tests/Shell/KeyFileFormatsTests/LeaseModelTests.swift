import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("A successful import or revert has done all of its work", .timeLimit(.minutes(5)))
struct LeaseModelTests {
  private struct Result: Decodable { var skipped: [[String: String]]? }

  private static let leases: [Int64] = [1, 2, 3]
  private let folder = TemporaryFolder()

  private func changeKeys(on etcd: EtcdNode, leases: [Int64], using random: inout SeededGenerator) async throws {
    for key in (0..<4).map({ "/k/\($0)" }) {
      switch Int.random(in: 0..<4, using: &random) {
      case 0: break
      case 1: _ = try await etcd.deleteRange(DeleteRangeRequest(KeyRange(key: key.data)))
      default:
        var request = PutRequest(key, ["a", "b"].randomElement(using: &random)!)
        request.lease = ([0, 0] + leases).randomElement(using: &random)!
        _ = try await etcd.put(request)
      }
    }
  }

  @Test(
    "Each key has its value and its lease, or is listed as skipped",
    arguments: ["import FILE", "import FILE /k --prune --max-delete 9", "revert --prefix /k/ --rev REVISION"],
    ["", "--skip-leased", "--yes"])
  func model(command: String, flag: String) async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    var successCount = 0
    for round in 0..<60 {
      let etcd = try EtcdNode.boot()
      let shell = CapturedSession(etcd)
      for id in Self.leases + [9] { _ = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (id, 600) }) }
      _ = try await etcd.put(PutRequest("/k/fixed", "1"))
      try await changeKeys(on: etcd, leases: Self.leases, using: &random)
      let wanted = try await RestoredKey.all(on: etcd)
      let line = command.replacing("FILE", with: folder.file("f")).replacing("REVISION", with: "\(etcd.revision)")
      try await shell.run("export /k/ \(folder.file("f"))")
      _ = try await etcd.leaseRevoke(.with { $0.id = 3 })
      try await changeKeys(on: etcd, leases: [1, 2], using: &random)
      _ = try await etcd.put(PutRequest("/k/lock/9", lease: 9))
      let before = try await RestoredKey.all(on: etcd)

      let output = try? await shell.run("\(line) \(flag) -w json").output
      let after = try await RestoredKey.all(on: etcd)
      #expect(after.last == before.last, "the lock must survive round \(round)")
      if let output {
        successCount += 1
        let skipped =
          try JSONDecoder().decode(Result.self, from: Data(output.utf8)).skipped?.map { $0["key"]!.data } ?? []
        for var kv in wanted where !skipped.contains(kv.key) {
          // A revert can't bring back an ended lease. A permanent key gets that value only with --yes, or has it already.
          let isPermanent = before.contains {
            $0.key == kv.key && $0.lease == 0 && (flag == "--yes" || $0.value == kv.value)
          }
          if command.hasPrefix("revert"), kv.lease == 3, isPermanent { kv.lease = 0 }
          #expect(after.contains(kv), "round \(round)")
        }
        #expect(after.filter { skipped.contains($0.key) } == before.filter { skipped.contains($0.key) })
        // With --yes, a key may leave its lease, but a revert never hands it to another one.
        var leases: [Int64] = flag == "--yes" ? [0] : []
        if flag == "--yes", command.hasPrefix("import") { leases += Self.leases }
        for kv in before where kv.lease != 0 {
          #expect(after.contains { $0.key == kv.key && (leases + [kv.lease]).contains($0.lease) }, "round \(round)")
        }
      } else {
        #expect(flag != "--skip-leased" && after == before, "round \(round)")
      }
      await etcd.close()
    }
    #expect(successCount >= 3)
  }
}
