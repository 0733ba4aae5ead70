import EtcdAPI

// The reasons for not using the server at an address that a member advertises.
extension ConnectionFailure {
  static let unresponsive = ConnectionFailure(
    cause: """
      the connection is open, but the server doesn't respond: it may be frozen, overloaded or cut off from the \
      network
      """,
    remedy: "check the server's log", kind: .unresponsive)

  static func otherCluster(id: UInt64) -> ConnectionFailure {
    ConnectionFailure(
      cause: "the server at this address belongs to a different cluster",
      remedy: """
        use --endpoints to specify an address that reaches this member, or correct the member's \
        --advertise-client-urls
        """,
      kind: .otherCluster(id: id))
  }

  static func notAMember(at endpoint: Endpoint) -> ConnectionFailure {
    unverified(endpoint, because: "the server at this address is not in the cluster's member list")
  }

  static func unidentified(at endpoint: Endpoint) -> ConnectionFailure {
    unverified(
      endpoint,
      because: """
        the server requires a login before it reports its cluster ID, so etch can't confirm that it belongs to \
        this cluster
        """)
  }

  static func unproven(at endpoint: Endpoint) -> ConnectionFailure {
    unverified(
      endpoint,
      because: """
        etch could not confirm that the server at this address is in sync with this cluster; it may belong to a \
        different cluster with the same IDs
        """
    )
  }

  static func plaintext(at endpoint: Endpoint) -> ConnectionFailure {
    ConnectionFailure(
      cause: "the member's address doesn't use TLS, so no credentials were sent",
      remedy: """
        configure the member with an https client URL; to send your credentials unencrypted, add \(endpoint.text) \
        to --endpoints
        """,
      kind: .unverified)
  }

  private static func unverified(_ endpoint: Endpoint, because cause: String) -> ConnectionFailure {
    ConnectionFailure(
      cause: cause, remedy: "if you trust \(endpoint.text), add it to --endpoints",
      kind: .unverified)
  }
}
