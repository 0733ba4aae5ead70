import EtcdAPI
import Keyspace

/// A reason why a new member will probably be unable to join. Most are only warnings, because members may share a
/// machine, and a cluster may be migrating to TLS.
package struct PeerURLWarning: Sendable {
  package let text: String
  /// Resolves the problem, if it is run before the member is added.
  package private(set) var command: SuggestedCommand?
  /// True if no cluster can work with this URL.
  package private(set) var isMistake = false

  /// - Parameter members: the members that the new member has to connect to.
  package static func all(forAdding urls: [String], to members: [Member]) -> [PeerURLWarning] {
    if members.isEmpty { return [] }
    return loopbackWarnings(urls, members) + schemeWarnings(urls, members) + clientURLWarnings(urls, members)
  }

  /// Warnings about the peer URLs that a member also advertises to clients.
  package static func clientURLWarnings(_ urls: [String], _ members: [Member]) -> [PeerURLWarning] {
    urls.compactMap { url in
      // Unix sockets have no host and port to compare.
      guard url.hasPrefix("http"), let owner = members.first(where: { $0.hasAddress(url) }) else { return nil }
      return PeerURLWarning(
        text:
          "the peer URL \(url) is also the client URL of \(owner.title); a client port does not accept Raft traffic",
        isMistake: true)
    }
  }

  /// Warns if loopback peer URLs would keep the new member and the existing members from reaching each other.
  private static func loopbackWarnings(_ urls: [String], _ members: [Member]) -> [PeerURLWarning] {
    let localMembers = members.filter(\.hasOnlyLocalPeerURLs)
    let isNewURLLocal = urls.allSatisfy(ClusterIdentity.isLocal)
    guard isNewURLLocal else { return localMembers.map(loopbackWarning(about:)) }
    guard localMembers.isEmpty else { return [] }
    return [PeerURLWarning(text: "members on other machines cannot reach the new peer URL \(list(urls))")]
  }

  private static func loopbackWarning(about member: Member) -> PeerURLWarning {
    let text = """
      a new member on another machine cannot reach \(member.title) at its peer URL \(list(member.peerUrls)). Before \
      adding a member, make \(member.title) listen on a reachable address (--listen-peer-urls), and update its peer URL
      """
    let id = memberText(member.id)
    guard let url = likelyPeerURL(of: member) else {
      return PeerURLWarning(text: "\(text) with `member update \(id) URL`")
    }
    return PeerURLWarning(text: text, command: "member update \(id) \(url)")
  }

  /// The member's peer URL, with the host that it advertises to clients.
  private static func likelyPeerURL(of member: Member) -> String? {
    let clientURLs = member.clientUrls.filter { !ClusterIdentity.isLocal($0) }.compactMap { try? EtcdURL($0) }
    guard let client = clientURLs.first,
      let peer = try? EtcdURL.peerURLs(member.peerUrls).first, let port = peer.port
    else { return nil }
    let host = client.host.contains(":") ? "[\(client.host)]" : client.host
    return "\(peer.scheme.rawValue)://\(host):\(port)"
  }

  private static func schemeWarnings(_ urls: [String], _ members: [Member]) -> [PeerURLWarning] {
    func schemes(_ urls: [String]) -> Set<EtcdURL.Scheme> { Set(urls.compactMap { try? EtcdURL($0).scheme }) }
    guard let usual = Array(schemes(members.flatMap(\.peerUrls))).only, let new = Array(schemes(urls)).only,
      usual.isTLS != new.isTLS
    else { return [] }
    let text = """
      the new peer URL \(list(urls)) uses \(new.rawValue), but the other members use \(usual.rawValue). If the new \
      member listens with \(usual.rawValue) like the others, specify a peer URL that starts with \(usual.rawValue)://
      """
    return [PeerURLWarning(text: text)]
  }
}
