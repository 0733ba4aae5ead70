import Essentials
import EtcdAPI

// The changes of requests that the server carries out by itself, in one revision. These sets are only for showing.
extension ChangeSet {
  package static func deleting(_ ranges: [KeyRange], on etcd: any Etcd, at revision: Int64 = 0) -> ChangeSet {
    ChangeSet { take in
      for (index, range) in ranges.enumerated() {
        var scan = KeyScan(range, on: etcd, at: revision, keysOnly: true)
        while let page = try await scan.next() {
          for kv in page where !ranges[..<index].contains(where: { $0.contains(kv.key) }) {
            try await take(Step(changes: [KeyChange(key: kv.key, old: kv)]))
          }
        }
      }
    }
  }

  package static func revoking(_ lease: Int64, on etcd: any Etcd) -> ChangeSet {
    ChangeSet { take in
      let found = try await etcd.leaseTimeToLive(.with { ($0.id, $0.keys) = (lease, true) })
      if found.grantedTtl <= 0 { throw EtcdError.leaseNotFound }
      for key in found.keys.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
        try await take(Step(changes: [KeyChange(key: key, old: .with { $0.key = key })]))
      }
    }
  }

  /// The changes of the branch that would run now. The transaction compares single keys, and nests no other.
  package static func running(_ request: TxnRequest, on etcd: any Etcd) -> ChangeSet {
    ChangeSet { take in
      let revision = try await etcd.currentRevision()
      let compared = try await etcd.pairs(of: request.compare.map(\.key), at: revision)
      let holds = request.compare.allSatisfy { $0.holds(for: compared[$0.key]) }
      var puts: [KeyValue] = []
      var ranges: [KeyRange] = []
      for operation in holds ? request.success : request.failure {
        switch operation.request {
        case .requestPut(let put): puts.append(KeyValue(put.key, put.value, lease: put.lease))
        case .requestDeleteRange(let deletion): ranges.append(deletion.range)
        default: break
        }
      }
      let old = try await etcd.pairs(of: puts.map(\.key), at: revision)
      for kv in puts { try await take(Step(changes: [KeyChange(key: kv.key, old: old[kv.key], new: kv)])) }
      try await deleting(ranges, on: etcd, at: revision).walk(take)
    }
  }
}

extension Compare {
  /// Decides as etcd does: a missing key has the numbers 0, and fails every comparison of its value.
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
