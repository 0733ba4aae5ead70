import EtcdAPI
import Foundation
import Testing

@testable import Keyspace
@testable import ShellTestSupport

@Suite("Reading the keys of a command's commits", .timeLimit(.minutes(5)))
struct CommitReaderTests {
  /// Saves the previous values of commits of 20 keys each.
  private func read(_ keys: [String]) async throws -> StubEtcd {
    let etcd = StubEtcd(keys: keys)
    let commits = keys.chunks(of: 20).enumerated().map { index, names in
      var commit = RecordedWrite.Commit(revision: Int64(index + 2))
      for name in names { commit.add(.with { $0.key = name.data }) }
      return commit
    }
    let values = try await PreviousValues(of: commits, on: etcd, limit: .max)
    #expect(values.byRevision.values.map(\.count) == commits.map { _ in 20 })
    return etcd
  }

  @Test("counts each key only a few times if every commit spans the store")
  func interleaved() async throws {
    let keys = (100..<200).flatMap { day in (10..<30).map { host in "/\(host)/\(day)" } }
    #expect(try await read(keys).countedKeys < 25 * keys.count)
  }

  @Test("reads sorted keys as ranges")
  func sorted() async throws {
    #expect(try await read((1000..<3000).map { "/\($0)" }).asked.requests == 200)
  }
}
