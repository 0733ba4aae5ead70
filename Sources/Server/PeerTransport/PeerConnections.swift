import EtcdAPI
import EtcdServer
import Logging
import NIOCore

/// The connections with all other members of a node's cluster. Used on its event loop only.
final class PeerConnections {
  /// The maximum number of peers to track that aren't in this node's member list.
  private static let maxUnknownPeers = 16

  let context: PeerContext
  private var remotes: [UInt64: RemoteMember] = [:]
  var whenClosed: (() -> Void)?  // Called once.

  init(_ context: PeerContext) { self.context = context }

  // MARK: Called by the node

  func send(_ messages: [RaftMessage]) {
    // Send each run of consecutive messages for the same member together.
    var rest = messages[...]
    while let first = rest.first {
      let end = rest.firstIndex { $0.to != first.to } ?? rest.endIndex
      remotes[first.to]?.send(Array(rest[..<end]))
      rest = rest[end...]
    }
  }

  func send(_ snapshot: SnapshotMessage) {
    let member = snapshot.message.to
    guard let remote = remotes[member] else {
      context.node?.reportSnapshot(to: member, isDelivered: false)
      return
    }
    SnapshotUpload(snapshot, to: remote, context).begin()
  }

  func setMembers(_ members: [Member]) {
    let others = members.filter { $0.id != context.identity.memberID }
    for (id, remote) in remotes where remote.isMember && !others.contains(where: { $0.id == id }) {
      remote.stop()
      remotes[id] = nil
      context.logger.info("removed remote peer", metadata: ["removed-remote-peer-id": "\(hexadecimal(id))"])
    }
    for member in others {
      let remote = remotes[member.id] ?? RemoteMember(member.id, at: member.peerUrls, context)
      remotes[member.id] = remote
      remote.join(at: member.peerUrls)
    }
  }

  func ask(
    _ member: UInt64, _ question: PeerQuestion, within timeout: TimeAmount,
    then: @escaping (Result<PeerAnswer, EtcdError>) -> Void
  ) {
    context.caller.ask(
      question, as: context.identity, at: remotes[member]?.urls.inOrder[...] ?? [],
      until: .now() + timeout, then: then)
  }

  // MARK: Members

  /// The peer with this ID, if it is in the node's member list.
  func member(_ id: UInt64) -> RemoteMember? { if let remote = remotes[id], remote.isMember { remote } else { nil } }

  /// Stores the URLs of a sender that isn't in the node's member list yet, so that the node can reply to it.
  func addUnknownPeer(_ id: UInt64, at urls: String?) {
    guard remotes[id] == nil, id != context.identity.memberID, let urls, !urls.isEmpty,
      remotes.values.count(where: { !$0.isMember }) < Self.maxUnknownPeers
    else { return }
    remotes[id] = RemoteMember(id, at: urls.split(separator: ",").map(String.init), context)
    context.logger.info(
      "added new remote peer", metadata: ["remote-peer-id": "\(hexadecimal(id))", "remote-peer-urls": "\(urls)"])
  }

  func close() {
    context.close()
    for remote in remotes.values { remote.stop() }
    remotes = [:]
    whenClosed?()
    whenClosed = nil
  }
}
