import EtcdAPI

/// Recognises kine, which serves a part of etcd's API from an SQL database. k3s uses it by default.
package enum Kine {
  package static let description = "this server is kine, which emulates only the part of etcd that Kubernetes needs"
  package static let limits = """
    kine can read and watch keys, but does not support `del`, most other writes, snapshots, alarms or membership \
    changes
    """
  package static let remedy = "change objects with kubectl, and check or back up kine's database with its own tools"

  /// The times to live that etcd allows. A larger number in the place of a lease is an ID from a real etcd.
  static let leaseTTLs: ClosedRange<Int64> = 1...9_000_000_000

  /// The target number of keys in the range that a scan requests for one page (see ``PageRanges``). It is effectively
  /// unlimited, so that no range is shortened: kine needs three requests for a range that ends inside a directory.
  static let reach = Int.max / 2

  package static func isListed(in members: [Member]) -> Bool {
    members.count == 1 && members[0].id == 0 && members[0].name == "kine"
  }

  /// True if the error looks like a refusal by kine. Only the member list can confirm that the server is kine.
  package static func mayHaveSent(_ error: EtcdError) -> Bool {
    error.code == .unimplemented || ["not supported", "unsupported"].contains(where: error.message.contains)
  }

  static func refusal(_ message: String, remedy: String = remedy) -> EtcdError {
    EtcdError(.failedPrecondition, message, cause: description, remedy: remedy)
  }
}

extension Etcd {
  /// True once a ``KineAdapter`` has found that its server is kine.
  package var isKine: Bool {
    if let adapter = self as? KineAdapter { return adapter.hasFoundKine }
    return (self as? any EtcdWrapper)?.base.isKine ?? false
  }
}
