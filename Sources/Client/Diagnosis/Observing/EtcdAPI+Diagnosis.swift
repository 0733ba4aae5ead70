import EtcdAPI
import Keyspace

extension Member {
  /// The member's name, or its ID if it has never started and so has no name yet.
  package var title: String { name.isEmpty ? memberText(id) : name }

  var hasOnlyLocalPeerURLs: Bool { peerUrls.allSatisfy(ClusterIdentity.isLocal) }

  /// True if the endpoint is one of the member's client URLs, or its name, which embedded clusters use as an endpoint.
  package func hasAddress(_ endpoint: String) -> Bool {
    let address = ClusterIdentity.address(endpoint)
    return name == endpoint || clientUrls.contains { ClusterIdentity.address($0) == address }
  }
}

extension AlarmMember {
  /// Parses an entry of a status response's errors, such as `memberID:7 alarm:NOSPACE `.
  init?(text: String) {
    self.init()
    if text.contains("alarm:NOSPACE") {
      alarm = .nospace
    } else if text.contains("alarm:CORRUPT") {
      alarm = .corrupt
    } else {
      return nil
    }
    if let id = UInt64(text.filter(\.isNumber)) { memberID = id }  // The ID is the only number in the text.
  }
}

extension EtcdError {
  /// The most specific description: `connection refused` rather than `cannot reach etcd`.
  package var reason: String { cause ?? message }

  /// The reason for a sentence that already says that the server is not responding.
  var briefReason: String { connectionProblem == .refused ? "connection refused" : reason }

  /// True if permission was denied. This matches the message, because etcd doesn't always use gRPC's code for that.
  package var isDenial: Bool { message.contains("permission denied") || message.contains("user name is empty") }

  var checkFailureReason: String { isDenial ? "this check requires the root role" : reason }

  /// True if etcd responded, but won't serve this client.
  package var isRefusedAccess: Bool {
    isDenial || code == .unauthenticated || self.is(.authFailed, .notSupportedForLearner)
  }
}

extension InitialMember {
  /// `node-a at http://10.0.0.1:2380`
  package var text: String { "\(name) at \(peerURLs.joined(separator: ","))" }
}
