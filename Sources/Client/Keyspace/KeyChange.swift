import Essentials
import EtcdAPI

/// A key whose value or lease differs between two revisions, or that exists at only one of them.
package struct KeyChange: Sendable {
  package var key: Data
  package var old: KeyValue?
  package var new: KeyValue?

  package init(key: Data, old: KeyValue? = nil, new: KeyValue? = nil) {
    self.key = key
    self.old = old
    self.new = new
  }

  /// True if both sides are the same.
  package var isNone: Bool { old?.value == new?.value && old?.lease == new?.lease }
}

extension KeyChange {
  package enum Kind: String, CaseIterable, Sendable { case create, overwrite, delete }

  package var kind: Kind {
    if case nil = new { .delete } else if case nil = old { .create } else { .overwrite }
  }

  /// A transaction condition that holds if the key is unchanged since `old` was read.
  package var condition: Compare { WriteCondition.modified(old?.modRevision ?? 0).compare(key) }

  package var operation: RequestOp {
    guard let new else { return .with { $0.requestDeleteRange = .with { $0.key = key } } }
    var operation = RequestOp()
    var put = PutRequest()
    put.key = key
    put.value = new.value
    put.lease = new.lease
    operation.request = .requestPut(put)
    return operation
  }
}

extension KeyValue {
  package init(_ key: Data, _ value: Data, lease: Int64 = 0) {
    self.init()
    self.key = key
    self.value = value
    self.lease = lease
  }
}

extension Data {
  /// A hash of all bytes and of `other`, to keep in place of large data. `hashValue` covers only the first 80 bytes.
  package func fingerprint(with other: some Hashable = 0) -> Int {
    var hasher = Hasher()
    withUnsafeBytes { hasher.combine(bytes: $0) }
    hasher.combine(other)
    return hasher.finalize()
  }
}
