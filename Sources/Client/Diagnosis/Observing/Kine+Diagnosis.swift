import Keyspace

extension Kine {
  /// Replaces all other findings, which would mistake the lack of a leader for an outage.
  static var finding: Finding { Finding(.behindProxy, .unknown, "\(description); \(limits)", remedy: remedy) }
}

extension Observation {
  package var isKine: Bool { Kine.isListed(in: members) }
}
