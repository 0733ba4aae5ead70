import EtcdAPI

// Lets an operation continue through other members while it takes down the members at the configured endpoints.
extension RemoteEtcd {
  /// Whether an advertised address may take the place of the configured endpoints.
  package func trusts(_ url: String) async -> Bool {
    guard let endpoint = try? Endpoint(url) else { return false }
    return await memberDialer.trusts(endpoint)
  }

  /// Returns a new client for `urls`. It verifies each connection to a URL that the user didn't configure, because
  /// another server may take an address while its member is down.
  package func client(for urls: [String]) throws(EtcdError) -> RemoteEtcd {
    var configuration = configuration
    configuration.endpoints = urls
    configuration.roster = nil
    configuration.waitObserver = nil
    configuration.onAuthDisabled = {}
    return try RemoteEtcd(configuration, sharing: memberDialer)
  }
}
