import EtcdAPI
import EtcdClient
import Keyspace

// Rules about machines that belong to different clusters. The advice never favors a side, because the right data may be
// on either: after a recovery, it is on the side with fewer members, and perhaps with the lower revision.
extension Rules {
  private static let remedyForSplit = """
    save a snapshot of each cluster, and decide which has the right data before you stop or replace any member; see \
    `help incidents split brain`
    """
  static let remedyForLoneMembers = """
    etcd ignores --initial-cluster once it has data. Save a snapshot of each cluster, and direct all clients to one. \
    Check its peer URLs with `member list`, correct them with `member update`, and add the other machines with \
    `member add NAME URL --wait`
    """

  static func foreignClusters(_ observation: Observation) -> [Finding] {
    observation.probes(.foreign).compactMap { probe in
      guard let id = probe.header?.clusterID else { return nil }
      let problem =
        "belongs to another cluster: its cluster ID is \(memberText(id)), not \(memberText(observation.clusterID))"
      // The endpoint may simply be wrong if no member has this address, or if that member's peers still hear from it.
      guard let member = probe.member, observation.isHeardByPeers(member) != true else {
        return Finding(
          .foreignCluster, .unhealthy, of: probe, "\(probe.endpoint) \(problem)",
          remedy: "if an endpoint is simply wrong, correct it in all clients. Otherwise, \(remedyForSplit)")
      }
      var remedy = remedyForSplit
      // A closed peer port suggests an unrelated server: the member would listen there even with the wrong data.
      if observation.ports.contains(where: { $0.use == .peer && $0.member == member.title && $0.isRefused }) {
        remedy = """
          nothing listens at the peer URL of \(probe.name), so find out which server has its client address. Keep that \
          server's data, and the member's existing data directory
          """
      }
      return Finding(.foreignCluster, .unhealthy, of: probe, "\(probe.nameAndEndpoint) \(problem)", remedy: remedy)
    }
  }

  /// Reports other clusters that list one of this cluster's members as their own.
  static func rivalClusters(_ observation: Observation) -> [Finding] {
    let ownURLs = observation.members.flatMap(\.peerUrls).filter { !ClusterIdentity.isLocal($0) }
    let unlisted = observation.servers.filter { server in
      !observation.probes.contains { $0.endpoint == server.endpoint }
    }
    func listsOwnMember(_ server: ServerSummary) -> Bool {
      if !server.members.isEmpty { return server.members.flatMap(\.peerUrls).contains(where: ownURLs.contains) }
      // The server's member list is unavailable, so look for its connection attempts in the local member's log.
      guard let localProbe = observation.localProbe else { return false }
      return isContactedByUnknownPeers(localProbe, observation)
    }
    return unlisted.filter { $0.hasLeader && listsOwnMember($0) }.map {
      Finding(.foreignCluster, .unhealthy, "\($0.address) belongs to another cluster", remedy: remedyForSplit)
    }
  }

  static func splitBrain(_ observation: Observation) -> [Finding] {
    let clusters = observation.separateClusters
    let names = clusters.map(\.nameAndEndpoint)
    guard clusters.count > 1 else { return [] }
    guard observation.servingLeaders.count > 1 else {
      let text = "\(proseList(names)) belong to separate clusters, although they have the same cluster ID"
      return [Finding(.twoLeaders, .unhealthy, text, remedy: remedyForLoneMembers)]
    }
    return [
      Finding(
        .twoLeaders, .unhealthy,
        "the cluster has split: \(proseList(names)) are each acting as the leader and serving reads",
        remedy: remedyForSplit)
    ]
  }
}

extension Observation {
  /// Adds a description of each separate cluster to the findings. After a real split, also removes one-sided advice.
  func describingSeparateClusters(in findings: [Finding]) -> [Finding] {
    let sides = servers.groupedByCluster
    let lines = sides.count > 1 ? sides.flatMap(\.lines) : []
    var findings = findings
    if findings.contains(where: { [.foreignCluster, .twoLeaders].contains($0.code) }) {
      let isSplit = findings.contains { [.twoLeaders, .splitOff].contains($0.code) } || !hasOnlyStrayEndpoints
      for index in findings.indices {
        let isAboutSplit = [.foreignCluster, .twoLeaders, .splitOff].contains(findings[index].code)
        if isAboutSplit {
          guard !lines.isEmpty else { continue }
          findings[index].sharedText = "the machines belong to separate clusters"
          findings[index].evidence = lines
        } else if isSplit {
          // Drop the other findings' advice, which assumes that the examined cluster is the one to keep.
          findings[index].remedy = nil
          findings[index].commands = []
        }
      }
    } else if let index = findings.firstIndex(where: { [.splitOff, .staleEndpoint].contains($0.code) }) {
      findings[index].evidence += lines
    } else if !lines.isEmpty {
      var note = Finding(.configuration, .note, "a configured machine runs a server outside this cluster")
      note.evidence = lines
      findings.append(note)
    }
    return findings
  }

  /// True if the other clusters are known to share no member's address with this one.
  private var hasOnlyStrayEndpoints: Bool {
    let outsiders = servers.filter { !includes($0) }
    return outsiders.allSatisfy(isDisjoint)
      && probes(.foreign).allSatisfy { probe in
        probe.member == nil && outsiders.contains { $0.endpoint == probe.endpoint }
      }
  }

  /// True if the server's cluster shares no peer URL with this one; false if either member list is unknown.
  func isDisjoint(from server: ServerSummary) -> Bool {
    !members.isEmpty && !server.members.isEmpty
      && Set(members.flatMap(\.peerUrls)).isDisjoint(with: server.members.flatMap(\.peerUrls))
  }

  /// True if the server is one of the members, under another address.
  func includes(_ server: ServerSummary) -> Bool {
    guard let header = server.header, header.clusterID == clusterID else { return false }
    return members.contains { $0.id == header.memberID } && (server.members.isEmpty || server.members == members)
  }
}

extension ServerSummary {
  package var member: Member? { members.first { $0.id == header?.memberID } }

  /// The address by which other machines know the server.
  package var address: String {
    let urls = [endpoint] + (member?.clientUrls ?? [])
    return String(ClusterIdentity.address(urls.preferring { !ClusterIdentity.isLocal($0) }[0]))
  }
}

extension [ServerSummary] {
  /// The servers, grouped by cluster ID and member list. Separate clusters can have the same ID.
  fileprivate var groupedByCluster: [[ServerSummary]] {
    var groups: [[ServerSummary]] = []
    for server in sorted(by: { $0.address < $1.address }) {
      let index = groups.firstIndex {
        $0[0].header?.clusterID == server.header?.clusterID && $0[0].members == server.members
      }
      if let index { groups[index].append(server) } else { groups.append([server]) }
    }
    return groups
  }

  /// Describes the cluster to which all of these servers belong.
  fileprivate var lines: [String] {
    let addresses = list(Set(map(\.address)).sorted())
    guard let newest = compactMap(\.header).max(of: \.revision) else {
      return ["at \(addresses): running, but not answering, like a member without quorum"]
    }
    let quorum = contains(where: \.hasLeader) ? "has quorum" : "no quorum"
    let names = self[0].members.map(\.title).sorted()
    return [
      "at \(addresses): cluster \(memberText(newest.clusterID))",
      "  \(quorum); revision \(newest.revision); members: \(names.isEmpty ? "hidden by authentication" : list(names))",
    ]
  }
}
