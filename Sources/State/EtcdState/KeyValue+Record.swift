import Essentials
import EtcdAPI
import MVCC

extension KeyValue {
  /// Converts a put's record. A tombstone becomes a message with only the key and, as in a watch event, the mod
  /// revision.
  public init(_ record: Record, withValue: Bool = true) {
    self.init()
    key = record.withKey { Data($0) }
    createRevision = record.createRevision
    modRevision = record.modRevision
    version = record.version
    lease = record.lease
    if withValue && record.valueCount > 0 { value = record.withValue { Data($0) } }
  }
}

extension EtcdError {
  /// etcd's error for a revision that can't be read, with its cause and remedy.
  init(_ error: RevisionError, wanted revision: Int64) {
    switch error {
    case .compacted(let oldest):
      self = .compacted.explained(
        cause: "revision \(revision) was requested, but the history up to revision \(oldest) was compacted",
        remedy: "use a revision after \(oldest)")
    case .future(let current):
      self = .futureRevision.explained(
        cause: "revision \(revision) doesn't exist yet; the current revision is \(current)",
        remedy: "use revision \(current) or earlier")
    }
  }
}
