import Essentials
import EtcdAPI

/// A key whose value or lease differs between two revisions, or that exists at only one of them.
struct KeyChange: Sendable {
  var key: Data
  var old: KeyValue?
  var new: KeyValue?

  /// True if both sides are the same.
  var isNone: Bool { old?.value == new?.value && old?.lease == new?.lease }
}

extension KeyChange {
  enum Kind: String, CaseIterable, Sendable { case create, overwrite, delete }

  var kind: Kind { new == nil ? .delete : old == nil ? .create : .overwrite }

  /// Holds as long as nobody has written the key since its old side was read.
  var condition: Compare { WriteCondition.modified(old?.modRevision ?? 0).compare(key) }

  var operation: RequestOp {
    guard let new else { return .with { $0.requestDeleteRange = .with { $0.key = key } } }
    return .with { $0.requestPut = .with { ($0.key, $0.value, $0.lease) = (key, new.value, new.lease) } }
  }
}

extension KeyValue {
  init(_ key: Data, _ value: Data, lease: Int64 = 0) {
    self.init()
    (self.key, self.value, self.lease) = (key, value, lease)
  }
}

extension Data {
  /// Stands for these bytes where there are too many to keep. `hashValue` would look at the first 80 only.
  func fingerprint(with other: some Hashable = 0) -> Int {
    var hasher = Hasher()
    withUnsafeBytes { hasher.combine(bytes: $0) }
    hasher.combine(other)
    return hasher.finalize()
  }
}
