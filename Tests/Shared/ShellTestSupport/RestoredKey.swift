import EtcdServer
import Foundation

@testable import Keyspace

/// Everything that an import restores.
struct RestoredKey: Equatable {
  var key: Data
  var value: Data
  var lease: Int64

  static func all(on etcd: EtcdNode) async throws -> [RestoredKey] {
    let all = KeyRange.all
    return try await etcd.range(.with { ($0.key, $0.rangeEnd) = (all.key, all.end) }).kvs
      .map { RestoredKey(key: $0.key, value: $0.value, lease: $0.lease) }
  }
}
