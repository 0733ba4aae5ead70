import EtcdAPI

// Why a server at an advertised address is not used.
extension ConnectionFailure {
  static let unresponsive = ConnectionFailure(
    cause: "the server is connected but doesn't respond: it may be frozen, overloaded or disconnected",
    remedy: "check its log", kind: .unresponsive)

  static func otherCluster(id: UInt64) -> ConnectionFailure {
    ConnectionFailure(
      cause: "another cluster answers there",
      remedy: "give an address that reaches this member with --endpoints, or correct its --advertise-client-urls",
      kind: .otherCluster(id: id))
  }

  static func notAMember(at endpoint: Endpoint) -> ConnectionFailure {
    unverified(endpoint, because: "the server there is not in the cluster's member list")
  }

  static func unidentified(at endpoint: Endpoint) -> ConnectionFailure {
    unverified(endpoint, because: "the server there doesn't show its cluster ID without a login")
  }

  static func unproven(at endpoint: Endpoint) -> ConnectionFailure {
    unverified(
      endpoint,
      because:
        "the server there is not known to be in step with this cluster, and may belong to another with the same IDs")
  }

  static func plaintext(at endpoint: Endpoint) -> ConnectionFailure {
    ConnectionFailure(
      cause: "its address has no TLS, so no credentials were sent",
      remedy:
        "give that member an https client URL; to send your credentials unencrypted, add \(endpoint.text) to --endpoints",
      kind: .unverified)
  }

  private static func unverified(_ endpoint: Endpoint, because cause: String) -> ConnectionFailure {
    ConnectionFailure(
      cause: cause, remedy: "if you trust \(endpoint.text), add it to --endpoints",
      kind: .unverified)
  }
}
