import Essentials
import EtcdAPI
import Keyspace

extension Etcd {
  /// The key with exactly this name, if it exists, and the store's revision.
  func pair(_ key: Data, at revision: Int64 = 0) async throws(EtcdError) -> (kv: KeyValue?, revision: Int64) {
    let response = try await range(
      .with {
        $0.key = key
        $0.revision = revision
      })
    return (response.kvs.first, response.header.revision)
  }

  func isDirectoryEmpty(_ directory: Data, at revision: Int64 = 0) async throws(EtcdError) -> Bool {
    let below = KeyRange(prefix: DirectoryPath.prefix(of: directory))
    var request = RangeRequest()
    request.range = below
    request.limit = 1
    request.keysOnly = true
    request.revision = revision
    return try await range(request).kvs.isEmpty
  }
}
