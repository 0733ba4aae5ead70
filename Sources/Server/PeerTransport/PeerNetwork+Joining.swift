import EtcdAPI
import EtcdServer
import NIOCore

extension PeerNetwork {
  /// Asks for the members of the cluster that this member joins (etcd's server/etcdserver/cluster_util.go).
  ///
  /// - Parameters:
  ///   - urls: peer URLs of its members. They are tried in order until one answers.
  ///   - added: the peer URLs of a member that was just added. An answer without this member may be outdated, so it is
  ///     used only if no answer includes the member.
  /// - Throws: the error of each URL.
  public func fetchCluster(
    from urls: [String], expecting added: [String]? = nil, timeout: Duration = .seconds(10)
  ) async throws(EtcdError) -> (clusterID: UInt64, members: [Member]) {
    var failures: [String] = []
    var fallback: (clusterID: UInt64, members: [Member])?
    for text in urls {
      let (membersAnswer, versionsAnswer): (PeerAnswer, PeerAnswer)
      do throws(EtcdError) {
        let url = try EtcdURL(text)
        membersAnswer = try await ask(.members, at: url, within: TimeAmount(timeout))
        versionsAnswer = try await ask(.versions, at: url, within: TimeAmount(timeout))
      } catch {
        failures.append("\(text): \(error.cause ?? error.message)")
        continue
      }
      guard case .members(let clusterID, let members) = membersAnswer, !members.isEmpty else {
        failures.append("\(text): the peer returned an empty member list")
        continue
      }
      if case .versions(_, let version) = versionsAnswer { try Self.checkCompatibility(with: version, of: text) }
      guard let added else { return (clusterID, members) }
      if members.contains(where: { Set($0.peerUrls) == Set(added) }) { return (clusterID, members) }
      fallback = fallback ?? (clusterID, members)
    }
    if let fallback { return fallback }
    throw EtcdError(
      .unavailable,
      "cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs",
      cause: failures.isEmpty ? "--initial-cluster lists no other member" : failures.joined(separator: "; "),
      remedy: "list the peer URLs of running members in --initial-cluster")
  }

  /// Refuses to join a cluster whose version this member doesn't support.
  private static func checkCompatibility(with version: String, of url: String) throws(EtcdError) {
    let newest = NodeConfiguration.newestClusterVersion
    guard let cluster = MinorVersion(version), cluster > newest else { return }
    throw EtcdError(
      .failedPrecondition, "incompatible with current running cluster",
      cause: "the cluster at \(url) has version \(version), and this member supports at most "
        + "\(newest.major).\(newest.minor)",
      remedy: "join a cluster whose version this member supports")
  }
}
