import Essentials
import EtcdAPI

// Rules that check whether the member that `--local` refers to runs as its configuration intends.
extension Rules {
  /// What a member logs when it is contacted by a peer from another cluster, or from an earlier state of its cluster.
  private static let unknownPeerMessages = ["cluster ID mismatch", "failed to find remote peer", "; ID mismatch"]
  /// Peers retry several times a second, so a longer silence means that they have stopped.
  private static let peerRetrySeconds = 10.0

  /// True if the log of this member shows that another cluster still expects it.
  static func isContactedByUnknownPeers(_ probe: Probe, _ observation: Observation) -> Bool {
    let start = observation.time - peerRetrySeconds
    let log = observation.localProbe == nil ? nil : observation.hostInspection?.log
    let warnings = log?.warnings(since: start) ?? []
    let contacts = (warnings + observation.loggedWarnings(of: probe)).filter { warning in
      warning.time >= start && unknownPeerMessages.contains { warning.message.contains($0) }
    }
    return Double(contacts.count) >= Limits.repeatedEvents
  }

  /// Reports a member that has formed its own cluster, as after a start with neither data nor other initial members.
  static func splitOffMember(_ observation: Observation) -> [Finding] {
    guard observation.members.count == 1, let probe = observation.serving.first,
      isContactedByUnknownPeers(probe, observation)
    else { return [] }
    return [
      Finding(
        .splitOff, .degraded, of: probe,
        "\(probe.name) forms a cluster by itself, but other members keep contacting it, so it may have split off",
        remedy: """
          run `etch --local status` on the other machines, and decide which side has the right data. Then stop the \
          other side, but keep its data; see `help incidents split brain`
          """)
    ]
  }

  /// Reports a single-member cluster whose configuration lists more members. etcd reads `--initial-cluster` only at its
  /// first start, and installing a package may start etcd before it has been configured.
  static func missingConfiguredMembers(_ observation: Observation) -> [Finding] {
    guard let installation = observation.installation, installation.initialMembers.count > 1,
      let member = observation.members.only, observation.localProbe?.member == member, !observation.isBehindProxy
    else { return [] }
    let names = proseList(installation.initialMembers.map(\.name))
    let text = "the configuration lists \(names), but \(member.title) at \(list(member.peerUrls)) is the only member"
    // A loopback peer URL that the configuration doesn't list shows that etcd started before it was configured.
    if member.hasOnlyLocalPeerURLs, !installation.initialMembers.contains(where: { $0.peerURLs == member.peerUrls }) {
      return [Finding(.splitOff, .degraded, of: member, text, remedy: remedyForLoneMembers)]
    }
    guard observation.servers.isEmpty else { return [] }  // Other rules report servers that are in another cluster.
    let remedy =
      "run `etch --local status` on the other machines. If they were removed, use `member add NAME URL --wait`"
    return [Finding(.configuration, .note, of: member, text, remedy: remedy)]
  }

  /// Reports configured members that serve a separate cluster. Their name and peer URL must still match, because a
  /// machine that was removed on purpose may have been reused.
  static func configuredMembersElsewhere(_ observation: Observation) -> [Finding] {
    let outsiders = observation.servers.filter { $0.hasLeader && observation.isDisjoint(from: $0) }.compactMap(\.member)
    let names = outsiders.filter { member in
      observation.configuredMembers.contains {
        $0.name == member.name && $0.peerURLs.contains(where: member.peerUrls.contains)
      }
    }.map(\.name)
    guard !names.isEmpty, let probe = observation.localProbe,
      splitOffMember(observation).isEmpty, missingConfiguredMembers(observation).isEmpty
    else { return [] }
    let text =
      "\(probe.name) was set up in one cluster with \(proseList(names.sorted())), but they serve separate clusters"
    let remedy =
      "if that is intended, remove the other members from --initial-cluster. Otherwise: \(remedyForLoneMembers)"
    return [Finding(.splitOff, .degraded, of: probe, text, remedy: remedy)]
  }

  static func configuration(_ observation: Observation) -> [Finding] {
    guard let installation = observation.installation else { return [] }
    var findings = installation.duplicateManifests.map { path in
      Finding(
        .configuration, .note, "\(path) also defines etcd's pod, so the kubelet may run it instead",
        remedy: "move this file out of the directory of manifests")
    }
    if installation.forcesNewCluster {  // This is risky only if there are other members to remove.
      findings.append(
        Finding(
          observation.members.count > 1 ? .riskyFlag : .configuration, .note, of: observation.localProbe,
          "the configuration sets force-new-cluster, so the member's next start removes all other members",
          remedy: "remove this setting before the next restart"))
    }
    if installation.disablesGateway {
      findings.append(
        Finding(
          .configuration, .note, "the configuration disables the JSON gateway, which clients such as Patroni need",
          remedy: "if you have such a client, set enable-grpc-gateway to true"))
    }
    return findings
  }

  /// Reports a member whose log shows repeated stops, even though it is responding now.
  static func repeatedStops(_ observation: Observation) -> [Finding] {
    guard let probe = observation.localProbe, let log = observation.hostInspection?.log else { return [] }
    let start = observation.time - Limits.recentStart
    let failures = log.earlierFailures(since: start)
    let count = log.shutdownCount(since: start) + failures.count
    let isPod = observation.installation?.isKeptRunning == true
    let isHealthCommand = observation.window != nil  // `health` samples over a window, and `status` doesn't.
    // A pod's log shows at most one earlier run. As that one stop may have been planned, only `health` reports it.
    let isNotable = Double(count) >= Limits.repeatedEvents || (isPod && count > 0 && isHealthCommand)
    guard isNotable, observation.condition(of: probe).isResponding else { return [] }
    let times = count == 1 ? "once" : "\(count) times"
    let frequency = "at least \(times) in the last \(durationText(Limits.recentStart))"
    let text =
      if let latest = failures.last {
        "\(probe.name) has stopped \(frequency); its latest failure was: \(MemberLog.excerpt(latest.text))"
      } else {
        "a signal has stopped \(probe.name) \(frequency)"
      }
    return [
      Finding(
        .memberRestarted, .note, of: probe, text,
        remedy: "if that was not intended, check the journal of \(isPod ? "the kubelet" : "the system")")
    ]
  }

  static func emptyKubernetesCluster(_ observation: Observation) -> [Finding] {
    guard observation.installation?.servesKubernetes == true,
      observation.serving.compactMap(\.revision).max() == 1  // The revision of a new store.
    else { return [] }
    return [
      Finding(
        .noData, .degraded, "the cluster has never stored a key, although Kubernetes is configured to use it",
        remedy: """
          unless this Kubernetes cluster is new, keep the API servers stopped, and check that etcd started with the \
          right data directory; see `help recovery`
          """)
    ]
  }

  static func unfinishedRestore(_ observation: Observation) -> [Finding] {
    guard observation.installation?.isControlPlaneStopped == true else { return [] }
    return [
      Finding(
        .restored, .note, "the Kubernetes control plane on this node is still stopped",
        remedy: """
          finish the restore: each member in its steps must be restored and started, and the last step starts the \
          control plane. To see the steps again, repeat `snapshot restore` with --dry-run
          """)
    ]
  }

  /// Reports that the host's own member is missing from the member list of the cluster that responds.
  static func removedLocalMember(_ observation: Observation) -> [Finding] {
    guard let name = observation.installation?.name, observation.localProbe == nil, !observation.members.isEmpty,
      !observation.isBehindProxy
    else { return [] }
    let text = "\(name) is configured on this node, but is not a member of the cluster that answers"
    return [
      Finding(
        .staleEndpoint, .degraded, of: name, text, remedy: observation.remedyForRemovedMember)
    ]
  }
}
