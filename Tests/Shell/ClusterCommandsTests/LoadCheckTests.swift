import EtcdAPI
import EtcdServer
import Foundation
import Synchronization
import TestSupport
import Testing

@testable import ClusterCommands
@testable import EtcdShell
@testable import Keyspace
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("Load for benchmarks and checks", .timeLimit(.minutes(1)))
struct LoadCheckTests {
  private func keys(_ etcd: EtcdNode) async throws -> [KeyValue] {
    let all = KeyRange.all
    return try await etcd.range(
      .with {
        $0.key = all.key
        $0.rangeEnd = all.end
      }
    ).kvs
  }

  @Test("A load keeps to its rate, sends no write twice and none after its time")
  func rate() async throws {
    let etcd = try EtcdNode.boot()
    var check = LoadCheck(
      clients: 20, rate: 500, count: 50, prefix: "/check/".data, keySize: 256, valueSize: 1024)
    let answered = Mutex(0)
    let figures = try await check.run(on: etcd) { answered.withLock { $0 += 1 } }
    let keys = try await keys(etcd)
    #expect(keys.count == figures.latencies.count && keys.count == answered.withLock { $0 })
    #expect(keys.count == 50 && figures.seconds >= 49.0 / 500)
    #expect(
      keys.allSatisfy { $0.key.count == 256 + 7 && $0.value.count == 1024 && $0.key.starts(with: "/check/".utf8) })
    #expect(figures.errors.isEmpty && figures.slowest > 0 && figures.deviation >= 0)
    check.duration = .zero
    #expect(try await check.run(on: etcd).latencies.isEmpty)
  }

  @Test("A load without a rate sends its total as fast as it can")
  func count() async throws {
    let etcd = try EtcdNode.boot()
    let check = LoadCheck(clients: 7, count: 1000, prefix: "/check/".data, keySize: 512, valueSize: 512)
    #expect(try await check.run(on: etcd).latencies.count == 1000)
    #expect(try await keys(etcd).count == 1000)
  }

  @Test("Errors are counted by their text")
  func errors() async throws {
    let check = LoadCheck(clients: 3, count: 10, prefix: Data(), keySize: 8, valueSize: 8)
    let figures = try await check.run(on: StubEtcd())
    #expect(figures.errors == ["not in this stub": 10] && figures.latencies.isEmpty && figures.perSecond == 0)
  }

  @Test("The figures are computed from the measured times")
  func figures() {
    let figures = LoadCheck.Figures(latencies: [1, 3, 5, 7], seconds: 2)
    #expect(figures.perSecond == 2 && figures.slowest == 7)
    #expect(abs(figures.deviation - 5.0.squareRoot()) < 1e-12)
  }
}
