import Essentials
import EtcdAPI

// Previews of range deletions and lease revocations. They are only displayed: the real change is a single request.
extension ChangeSet {
  static func deleting(_ ranges: [KeyRange], on etcd: any Etcd, at revision: Int64) -> ChangeSet {
    ChangeSet { emit in
      for (index, range) in ranges.enumerated() {
        var scan = KeyScan(range, on: etcd, at: revision, keysOnly: true)
        while let page = try await scan.next() {
          for kv in page where !ranges[..<index].contains(where: { $0.contains(kv.key) }) {
            try await emit(Step(changes: [KeyChange(key: kv.key, old: kv)]))
          }
        }
      }
    }
  }

  package static func revoking(_ lease: Int64, on etcd: any Etcd) -> ChangeSet {
    ChangeSet { emit in
      let found = try await etcd.leaseTimeToLive(
        .with {
          $0.id = lease
          $0.keys = true
        })
      if found.grantedTtl <= 0 { throw EtcdError.leaseNotFound }
      let keys = found.keys.sorted { $0.lexicographicallyPrecedes($1) }
      for batch in keys.chunks(of: 1000) {
        let pairs = try await etcd.pairs(of: Array(batch))
        for kv in batch.compactMap({ pairs[$0] }) { try await emit(Step(changes: [KeyChange(key: kv.key, old: kv)])) }
      }
    }
  }
}

extension Compare {
  /// Evaluates the comparison as etcd does. A missing key fails any value comparison, and its other fields are 0.
  package func holds(for found: KeyValue?) -> Bool {
    let kv = found ?? KeyValue()
    let (isLess, isEqual) =
      switch target {
      case .value: (kv.value.lexicographicallyPrecedes(value), kv.value == value)
      case .create: (kv.createRevision < createRevision, kv.createRevision == createRevision)
      case .mod: (kv.modRevision < modRevision, kv.modRevision == modRevision)
      case .lease: (kv.lease < lease, kv.lease == lease)
      default: (kv.version < version, kv.version == version)
      }
    if target == .value, found == nil { return false }
    return switch result {
    case .less: isLess
    case .greater: !isLess && !isEqual
    case .notEqual: !isEqual
    default: isEqual
    }
  }
}
