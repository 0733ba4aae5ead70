import EtcdAPI
import GoText

// Why the member on the machine of `--local` doesn't respond, and what to do about it.
extension Observation {

  var remedyForRemovedMember: String {
    let urls = installation?.peerURLs.joined(separator: ",") ?? ""
    let command: SuggestedCommand = "member add \(installation?.name ?? "NAME") \(urls.isEmpty ? "URL" : urls) --wait"
    return """
      a member that was removed can't rejoin with its old data. If nobody removed it, keep that data: another member may \
      have started with --force-new-cluster, and lack recent writes. To bring it back, use `\(command.text)`
      """
  }

  /// Adds what the host shows to the finding that its member doesn't respond.
  func explainingLocalMember(in finding: Finding) -> Finding {
    guard let inspection = hostInspection, let probe = localProbe, finding.concerns(probe),
      [.noAnswer, .memberDown, .memberUnknown, .memberUnstarted].contains(finding.code), !probe.isInaccessible
    else { return finding }
    var finding = finding
    finding.evidence = inspection.evidence
    let log = inspection.log
    // A member that is new, or was left out of a restore, already has the remedy that fits it.
    let isJoining = probe.member.map { $0.name.isEmpty || $0.isAbsentInitialMember } == true
    if let distribution = installation?.distribution, log.showsDamagedData || inspection.lacksData {
      finding.remedy = "its data is damaged or missing. \(distribution.membersAdvice)"
    } else if log.fatalMessage?.contains(MemberLog.removal) == true {
      if !isJoining { finding.remedy = remedyForRemovedMember }
    } else if log.showsDamagedData {
      finding.remedy = "its data appears to be damaged or incomplete, so"
      suggestReplacement(of: probe, in: &finding)
    } else if log.fatalMessage != nil {
      finding.remedy =
        inspection.lacksData
        ? "correct this problem. If the member has run before, don't start it without its data; see `help incidents`"
        : "correct this problem, and keep the member's data directory; see `help incidents`"
    } else if inspection.lacksData, !isJoining {
      finding.remedy = """
        unless the member is new, don't start it without data, because it may form a separate, empty cluster. If you \
        have moved its data aside, finish the restore or move the data back. Otherwise,
        """
      suggestReplacement(of: probe, in: &finding)
    } else if probe.mayRespondLater, serving.isEmpty, let directory = installation?.dataDirectory {
      let save: SuggestedCommand = "etch --from-snapshot \(directory) snapshot save survivor.db"
      finding.remedy = """
        unless it is frozen, the member is waiting for quorum, so start the other members. If they are permanently \
        lost, stop this member, and save its data with `\(save.text)`. \(adviceToRestoreAlone(nil))
        """
    } else if !probe.mayRespondLater, !isJoining, let installation {
      installation.suggestStart(after: log, in: &finding)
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

  var evidence: [String] {
    // Go's errors end with their cause.
    func excerpt(_ message: String) -> String {
      let text = message.filter { $0.unicodeScalars.allSatisfy(\.isPrintable) }
      if text.count <= 2 * Self.excerptEndLength { return text }
      return "\(text.prefix(Self.excerptEndLength)) ... \(text.suffix(Self.excerptEndLength))"
    }
    if let message = log.fatalMessage { return ["it exited with: \(excerpt(message))"] + problems }
    if let message = log.shutdownMessage { return ["it logged: \(message)"] + problems }
    let lines = log.lastLines.map { "  \(excerpt($0))" }
    return problems + [lines.isEmpty ? "its log could not be read" : "its log ends with:"] + lines
  }
}

extension Installation {
  static let kubeletRemedy = """
    the kubelet stops a pod whose liveness probe fails, or whose sandbox it recreates, as when its cgroup driver \
    differs from the container runtime's. Find the reason with `journalctl -u kubelet`
    """

  /// For a member that has logged no fatal message.
  fileprivate func suggestStart(after log: MemberLog, in finding: inout Finding) {
    let wasStopped = log.shutdownMessage != nil || isPodStopped
    if isKeptRunning {
      let unknown = "the kubelet should be running the member; find out why it doesn't with `journalctl -u kubelet`"
      finding.remedy = wasStopped ? Self.kubeletRemedy : unknown
    } else if isControlPlaneStopped {
      finding.remedy = "the member was stopped for a restore, so continue with the restore's next step"
    } else {
      let cause = wasStopped ? "the member was stopped" : "the cause is unknown, so check its log and `dmesg`"
      finding.remedy = "\(cause). Start it with its existing data directory"
      // Unless its data was seen, the member might start as an empty cluster.
      if dataDirectory != nil { finding.commands = startCommands }
    }
  }
}
