import Essentials
import EtcdAPI

extension ClusterState {
  /// Applies a membership change by etcd's rules (server/etcdserver/api/membership/cluster.go). Every member refuses
  /// the same changes, whether or not they were checked before being proposed.
  mutating func changeMembers(_ change: RaftConfChange) throws(EtcdError) {
    let id = change.nodeID
    if membership.removed.contains(id) {
      throw .memberNotFound.explained(cause: "the member was removed, and its ID can't be used again")
    }
    switch change.type {
    case .confChangeRemoveNode:
      guard membership[id] != nil else { throw .memberNotFound }
      // Refuse to remove the last voter, because nothing could be committed any more.
      guard membership.members.contains(where: { $0.id != id && !$0.isLearner }) else { throw .memberNotEnoughStarted }
      membership.remove(id)
    case .confChangeAddNode, .confChangeAddLearnerNode:
      let member = try Self.member(in: change)
      if StoredMember.isPromotion(change.context) { try promote(id) } else { try add(member) }
    case .confChangeUpdateNode:
      var member = try Self.member(in: change)
      guard let existing = membership[id] else { throw .memberNotFound }
      try checkPeerURLs(of: member)
      member.name = existing.name
      member.clientUrls = existing.clientUrls
      // Ignore the entry's learner flag. The proposer may have missed a promotion, and newer etcd omits the flag.
      member.isLearner = existing.isLearner
      membership.put(member)
    case .UNRECOGNIZED(let number):
      throw EtcdError(.dataLoss, "the log contains a membership change of unknown type \(number)")
    }
  }

  private mutating func promote(_ id: UInt64) throws(EtcdError) {
    guard var member = membership[id] else { throw .memberNotFound }
    guard member.isLearner else { throw .memberNotLearner }
    member.isLearner = false
    membership.put(member)
  }

  private mutating func add(_ member: Member) throws(EtcdError) {
    if membership[member.id] != nil { throw .memberExists }
    try checkPeerURLs(of: member)
    if member.isLearner && membership.members.count(where: \.isLearner) >= maxLearners {
      throw .tooManyLearners.explained(
        remedy: "promote or remove a learner first, or restart all members with a higher --max-learners")
    }
    membership.put(member)
  }

  private func checkPeerURLs(of member: Member) throws(EtcdError) {
    let others = membership.members.filter { $0.id != member.id }
    if others.contains(where: { !Set($0.peerUrls).isDisjoint(with: member.peerUrls) }) { throw .peerURLExists }
  }

  private static func member(in change: RaftConfChange) throws(EtcdError) -> Member {
    do {
      return try StoredMember(json: change.context).member
    } catch {
      throw EtcdError(
        .dataLoss, "the log contains a membership change that can't be decoded", cause: "\(error)")
    }
  }
}

extension ClusterState {
  /// Removes all members and keeps everything else, to use the state for a new cluster.
  public mutating func resetMembership() { membership = Membership() }
}

extension RaftConfChange {
  /// Creates the change that adds a member, with the context that etcd writes.
  public init(adding member: Member) {
    self.init()
    type = member.isLearner ? .confChangeAddLearnerNode : .confChangeAddNode
    nodeID = member.id
    context = StoredMember(member).logEntryJSON
  }

  /// Creates the change that makes a learner a voter.
  public init(promoting id: UInt64) {
    self.init()
    type = .confChangeAddNode
    nodeID = id
    context = StoredMember.promotion(of: id)
  }

  public init(removing id: UInt64) {
    self.init()
    type = .confChangeRemoveNode
    nodeID = id
  }

  /// Creates the change that sets a member's peer URLs.
  public init(updating member: Member) {
    self.init(adding: member)
    type = .confChangeUpdateNode
  }
}
