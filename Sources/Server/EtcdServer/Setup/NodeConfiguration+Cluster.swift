import EtcdAPI
import EtcdState
import Raft
import Replication

/// Derives the member and its cluster from the configuration.
extension NodeConfiguration {
  /// The IDs of the member and the cluster by etcd's rule, for a directory that has none yet.
  ///
  /// - Throws: an error if the cluster to join doesn't have this member.
  var identity: LogMetadata {
    get throws(EtcdError) {
      var identity = LogMetadata()
      switch bootstrap {
      case .joining(let clusterID, let members):
        // The cluster doesn't know the name of an added member yet, only its peer URLs.
        guard let own = members.first(where: { Set($0.peerUrls) == Set(peerURLs) }) else {
          throw EtcdError(
            .failedPrecondition, "the cluster has no member with the peer URLs \(peerURLs.joined(separator: ","))",
            cause: """
              the cluster's peer URLs are \
              \(members.map { $0.peerUrls.joined(separator: ",") }.joined(separator: " "))
              """,
            remedy: "check --initial-advertise-peer-urls; if this member was never added to the cluster, add it first",
            run: ["member add \(name) \(peerURLs.joined(separator: ","))"])
        }
        identity.nodeID = own.id
        identity.clusterID = clusterID
      case .alone, .together:
        let members = initialMembers
        guard let own = members.first(where: { $0.name == name }) else {
          preconditionFailure("\(name) is not among the initial members")
        }
        identity.nodeID = own.id
        identity.clusterID = MemberIdentity.clusterID(memberIDs: members.map(\.id))
      }
      return identity
    }
  }

  /// The first members of a new cluster, ascending by ID; empty when joining a cluster.
  var initialMembers: [Member] {
    let initialMembers: [InitialMember] =
      switch bootstrap {
      case .alone: [InitialMember(name: name, peerURLs: peerURLs)]
      case .together(let all): all
      case .joining: []
      }
    return initialMembers.map { Member($0, clusterToken: clusterToken) }.sorted { $0.id < $1.id }
  }

  /// The command that publishes a member's name and client URLs.
  func attributes(of id: UInt64) -> LogCommand {
    var attributes = MembershipClusterMemberAttrSetRequest()
    attributes.memberID = id
    attributes.memberAttributes.name = name
    attributes.memberAttributes.clientUrls = clientURLs
    return .memberAttributes(attributes)
  }

  /// Whether this member must publish its name and client URLs, given the cluster's current record of it.
  func mustPublish(over member: Member?) -> Bool {
    guard let member else { return true }
    // A member that has never published has no client URLs. It has a name only if it is an initial member.
    let isNew = member.clientUrls.isEmpty && (member.name.isEmpty || member.name == name)
    let isOutdated = member.name != name || member.clientUrls != clientURLs
    return isNew || (publishesAttributes && isOutdated)
  }

  // MARK: Times, in ticks

  var raftSettings: Raft.Settings {
    var settings = Raft.Settings()
    settings.electionTicks = max(1, ticks(electionTimeout))
    settings.hasPreVote = hasPreVote
    settings.messageBytes = entriesPerMessageSize
    return settings
  }

  var timeouts: Timeouts {
    Timeouts(
      request: ticks(requestTimeout), leaderless: 2 * ticks(electionTimeout),
      // etcd retries a read index request after 500 ms, whatever the heartbeat interval.
      confirmation: max(1, ticks(.milliseconds(500))))
  }

  private func ticks(_ time: Duration) -> Int { Int((time / heartbeatInterval).rounded(.up)) }
}

extension Member {
  /// An initial member. It publishes its client URLs later.
  package init(_ initialMember: InitialMember, clusterToken: String) {
    self.init()
    id = MemberIdentity.memberID(peerURLs: initialMember.peerURLs, clusterToken: clusterToken)
    name = initialMember.name
    peerUrls = initialMember.peerURLs
  }
}
