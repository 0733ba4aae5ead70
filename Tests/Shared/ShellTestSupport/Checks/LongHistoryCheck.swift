import EtcdAPI
import EtcdClient
import EtcdServer
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import Keyspace

/// Checks that a long history is read completely, in slices.
enum LongHistoryCheck {
  /// The changes are dense, then sparse, and then there are none. So slices end in each of the possible ways.
  static func run(on etcd: any Etcd, isSliced: Bool) async throws {
    let keys = (0..<5500).map { $0 < 2300 || $0 < 3400 && $0 % 50 == 0 ? "/a/\($0 % 7)" : "/b" }
    var expected: [Int64] = []
    for some in keys.chunks(of: 100) {
      let answers = try await askAll(orFail: some) { key async throws(EtcdError) in
        try await etcd.put(PutRequest(key, "v"))
      }
      expected += zip(some, answers).filter { $0.0 != "/b" }.map(\.1.header.revision).sorted()
    }

    let counting = CountingWatches(etcd)
    var found: [Int64] = []
    let extent = try await KeyHistory(range: KeyRange(prefix: "/a/".data), etcd: counting).read {
      found.append($0.revision)
    }
    #expect(found.elementsEqual(expected))
    #expect(extent.isCertain)
    #expect(counting.starts.withLock { $0.count } == (isSliced ? 6 : 1))

    // The last revision has an event, so that every release gets slices.
    found = []
    let end = try await Replay(range: .all, etcd: counting, knownEvent: 5501, last: 5501).run(from: 2) {
      found.append($0.revision)
    }
    #expect(end == .complete)
    #expect(found.elementsEqual(2...5501))
    let expectedStarts = (isSliced ? 6 : 1) + 6
    #expect(counting.starts.withLock { $0.count } == expectedStarts)
  }
}

private final class CountingWatches: EtcdWrapper {
  let base: any Etcd
  /// Of the watches that read history.
  let starts = Mutex<[Int64]>([])

  init(_ base: any Etcd) { self.base = base }

  func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response { try await base.call(rpc, request, at: endpoint) }

  func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
    if request.startRevision > 0 { starts.withLock { $0.append(request.startRevision) } }
    return try await base.watch(request)
  }
}
