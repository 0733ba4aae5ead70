import Essentials
import EtcdAPI
import GoText

// Rules about the member on the machine of `--local`: why it doesn't start, and whether it has started wrongly.
extension Rules {
  /// What a member logs when a member of another cluster, or of an earlier state of its own, contacts it.
  private static let unknownPeerMessages = ["cluster ID mismatch", "failed to find remote peer", "; ID mismatch"]
  /// Peers retry several times a second, so a longer silence means that they have stopped.
  private static let peerRetrySeconds = 10.0

  /// A member that starts without its data, and lists only itself in `--initial-cluster`, forms a working cluster. Only
  /// its log shows that the other members still expect it.
  static func splitOffMember(_ observation: Observation) -> [Finding] {
    guard observation.members.count == 1, let probe = observation.serving.first else { return [] }
    let start = observation.time - peerRetrySeconds
    let warnings = observation.hostInspection?.log.warnings(since: start) ?? []
    let calls = (warnings + observation.loggedWarnings(of: probe)).filter { warning in
      warning.time >= start && unknownPeerMessages.contains { warning.message.contains($0) }
    }
    guard Double(calls.count) >= Limits.repeatedEvents else { return [] }
    return [
      Finding(
        .splitOff, .degraded, of: probe,
        "\(probe.name) forms a cluster by itself, but other members keep contacting it, so it may have split off",
        remedy: """
          run `status` on the other members' machines before you stop anything. If they have the data, stop \
          \(probe.name) and its clients, and run `member replace \(probe.name)` there. If \(probe.name) was restored, \
          restore or stop the others
          """)
    ]
  }

  static func emptyKubernetesCluster(_ observation: Observation) -> [Finding] {
    guard observation.installation?.servesKubernetes == true,
      observation.serving.compactMap(\.revision).max() == 1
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
          finish the restore: every member must be restored and started, and the last step starts the control plane. \
          To see the steps again, repeat the `snapshot restore` command
          """)
    ]
  }

  /// `--local` has fallen back to another member, whose list lacks the host's own.
  static func removedLocalMember(_ observation: Observation) -> [Finding] {
    guard let name = observation.installation?.name, observation.localProbe == nil, !observation.members.isEmpty,
      !observation.isBehindProxy
    else { return [] }
    var finding = Finding(
      .staleEndpoint, .degraded, of: name, "\(name) is configured on this node, but is not a member of the cluster",
      remedy: observation.remedyForRemovedMember)
    finding.evidence = observation.hostInspection?.evidence ?? []
    return [finding]
  }
}

extension Observation {
  /// Parts of the fatal messages for a damaged or incomplete data directory.
  private static let dataFailures = [
    "wal:", "walpb:", "snap:", "page", "freelist", "database", "tocommit", "already been bootstrapped",
    "unexpected fault",
  ]

  /// These may name a data file too, but the data is intact.
  private static let environmentFailures = [
    "no space left", "permission denied", "read-only file system", "too many open files", "cannot allocate",
    "already locked",
  ]

  var remedyForRemovedMember: String {
    let urls = installation?.peerURLs.joined(separator: ",") ?? ""
    let command: SuggestedCommand = "member add \(installation?.name ?? "NAME") \(urls.isEmpty ? "URL" : urls) --wait"
    return "a member that was removed can't rejoin with its old data. To bring it back, use `\(command.text)`"
  }

  /// Adds what the host shows to the finding that its member doesn't respond.
  func explainingLocalMember(in finding: Finding) -> Finding {
    guard let inspection = hostInspection, let probe = localProbe, finding.concerns(probe),
      [.noAnswer, .memberDown, .memberUnknown, .memberUnstarted].contains(finding.code), !probe.isInaccessible
    else { return finding }
    var finding = finding
    finding.evidence = inspection.evidence
    let fatal = inspection.log.fatalMessage?.lowercased() ?? ""
    // A member that is new, or was left out of a restore, already has the remedy that fits it.
    let isJoining = probe.member.map { $0.name.isEmpty || $0.isAbsentInitialMember } == true
    if fatal.contains(MemberLog.removal) {
      finding.remedy = remedyForRemovedMember
    } else if inspection.lacksData, !isJoining {
      finding.remedy = """
        don't start the member without data, because it may form a separate, empty cluster. If you have moved its data \
        aside, finish the restore or move the data back. Otherwise,
        """
      suggestReplacement(of: probe, in: &finding)
    } else if Self.dataFailures.contains(where: fatal.contains),
      !Self.environmentFailures.contains(where: fatal.contains)
    {
      finding.remedy = "its data appears to be damaged or incomplete, so"
      suggestReplacement(of: probe, in: &finding)
    } else if !fatal.isEmpty {
      finding.remedy = "correct this problem, and keep the member's data directory; see `help incidents`"
    } else if !probe.mayRespondLater, !isJoining, let start = installation?.startCommandIfStopped {
      if installation?.isControlPlaneStopped == true {
        finding.remedy = "the member was stopped for a restore, so continue with the restore's next step"
        return finding
      }
      finding.remedy = "the member appears to have been stopped, so start it"
      finding.commands = [start]
    }
    return finding
  }

  /// Ends the remedy's last sentence.
  private func suggestReplacement(of probe: Probe, in finding: inout Finding) {
    finding.commands = probe.member.map(replacementCommands) ?? []
    finding.remedy? += " replace the member"
    guard finding.commands.isEmpty else { return }
    finding.remedy? += """
       by running `member replace \(installation?.name ?? "NAME")` on another node. If the other members have no \
      quorum, see `help recovery`
      """
  }
}

extension HostInspection {
  private static let excerptEndLength = 120

  fileprivate var evidence: [String] {
    // Go's errors end with their cause.
    func excerpt(_ message: String) -> String {
      let text = message.filter { $0.unicodeScalars.allSatisfy(\.isPrintable) }
      if text.count <= 2 * Self.excerptEndLength { return text }
      return "\(text.prefix(Self.excerptEndLength)) ... \(text.suffix(Self.excerptEndLength))"
    }
    if let message = log.fatalMessage { return ["it exited with: \(excerpt(message))"] + problems }
    return problems + (log.lastError.map { ["its last error was: \(excerpt($0))"] } ?? [])
  }
}
