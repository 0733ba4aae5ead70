import EtcdAPI

/// Recognises kine, which serves a part of etcd's API from an SQL database. k3s uses it by default.
package enum Kine {
  package static let description = "this server is kine, which emulates only the part of etcd that Kubernetes needs"
  package static let limits = """
    kine can read and watch keys, but does not support `del`, most transactions, snapshots, alarms or membership \
    changes
    """
  package static let remedy = "change objects with kubectl, and check or back up kine's database with its own tools"

  package static func isListed(in members: [Member]) -> Bool {
    members.count == 1 && members[0].id == 0 && members[0].name == "kine"
  }

  /// kine's refusals have no common status code, so only its member list can confirm this.
  package static func mayHaveSent(_ error: EtcdError) -> Bool {
    error.code == .unimplemented || ["not supported", "unsupported"].contains(where: error.message.contains)
  }

  /// Replaces all other findings, which would mistake the lack of a leader for an outage.
  static var finding: Finding { Finding(.behindProxy, .unknown, "\(description); \(limits)", remedy: remedy) }
}

extension Observation {
  package var isKine: Bool { Kine.isListed(in: members) }
}
