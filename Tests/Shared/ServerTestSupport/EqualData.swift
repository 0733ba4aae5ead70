import EtcdAPI
import EtcdClient
import TestSupport
import Testing

/// Waits until every member has the newest revision, and compares their data.
func expectEqualData(at endpoints: [String]) async throws {
  let etcd = try RemoteEtcd(.init(endpoints: endpoints))
  let newest = try await etcd.range(RangeRequest("a")).header.revision
  var hashes: Set<UInt32> = []
  for endpoint in endpoints {
    try await eventually(orElse: "\(endpoint) has not reached revision \(newest)") {
      let answer = try await etcd.hashKV(HashKVRequest(), at: endpoint)
      guard answer.header.revision >= newest else { return false }
      hashes.insert(answer.hash)
      return true
    }
  }
  #expect(hashes.count == 1)
  await etcd.close()
}
