import EtcdAPI
import TestSupport

@testable import EtcdServer
@testable import PeerTransport
@testable import ServerTestSupport

/// A simulated member in a cluster of two with a real etcd. It votes for etcd and acknowledges its entries, so that etcd can
/// lead and serve clients.
struct Puppet {
  let station: Station
  let etcd: RealEtcd
  /// The member ID of etcd.
  let other: UInt64

  var id: UInt64 { station.id }

  /// - Parameter arguments: additional arguments for etcd.
  static func start(_ release: RealEtcd.Release, arguments: [String] = []) async throws -> Puppet {
    let port = FreePort.pick()
    let url = "http://127.0.0.1:\(port)"
    let etcd = RealEtcd.member(release, beside: [("puppet", url)], RealEtcd.Options(arguments: arguments))
    let ids = [etcd.peerURL, url].map { MemberIdentity.memberID(peerURLs: [$0], clusterToken: "etcd-cluster") }
    let station = try await Station.start(ids[1], cluster: MemberIdentity.clusterID(memberIDs: ids), port: port)
    station.node.answerQuestions { station.tell($0, version: "\(release.rawValue).0") }
    station.links.setMembers([Station.member(ids[0], [etcd.peerURL])])
    return Puppet(station: station, etcd: etcd, other: ids[0])
  }

  /// Answers etcd's messages as a follower from now on.
  ///
  /// - Parameter matches: decides whether to accept an append, as if its previous entry were in the log.
  func follow(where matches: @escaping @Sendable (RaftMessage) -> Bool = { _ in true }) {
    let links = station.links
    station.node.listen { message in
      guard let reply = Self.reply(to: message, matches) else { return }
      links.send([reply])
    }
  }

  private static func reply(to message: RaftMessage, _ matches: (RaftMessage) -> Bool) -> RaftMessage? {
    var reply = RaftMessage()
    (reply.from, reply.to, reply.term) = (message.to, message.from, message.term)
    switch message.type {
    case .msgPreVote: reply.type = .msgPreVoteResp
    case .msgVote: reply.type = .msgVoteResp
    case .msgHeartbeat:
      reply.type = .msgHeartbeatResp
      reply.context = message.context
    case .msgApp:
      reply.type = .msgAppResp
      reply.index = message.entries.last?.index ?? message.index
      if !matches(message) {
        reply.index = message.index
        reply.reject = true
      }
    default: return nil
    }
    return reply
  }
}
