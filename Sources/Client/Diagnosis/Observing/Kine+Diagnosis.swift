import Keyspace

extension Kine {
  /// The only finding for kine, an etcd API on top of SQL. The usual rules would report its lack of a leader.
  static var finding: Finding { Finding(.behindProxy, .unknown, "\(description); \(limits)", remedy: remedy) }
}

extension Observation {
  package var isKine: Bool { Kine.isListed(in: members) }
}
