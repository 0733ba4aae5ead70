import TestSupport

extension RealEtcd {
  /// The peer URL that all twins advertise. The IDs of a member and its cluster derive from it.
  static let twinPeerURL = "http://127.0.0.1:1"

  /// Starts a server that has the same IDs as all others started by this function.
  static func startTwin(_ release: Release, _ flags: [String] = []) async throws -> RealEtcd {
    let identity = ["--initial-advertise-peer-urls", twinPeerURL, "--initial-cluster", "node-a=\(twinPeerURL)"]
    // Under a sanitizer, a login with the usual cost takes longer than etcdctl waits.
    return try await start(release, Options(arguments: identity + ["--bcrypt-cost", "4"] + flags))
  }
}
