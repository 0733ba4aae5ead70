import EtcdAPI

// Explains why the member on the machine that `--local` refers to doesn't serve, and what to do about it.
extension Observation {
  var remedyForRemovedMember: String {
    let urls = installation?.peerURLs.joined(separator: ",") ?? ""
    let command: SuggestedCommand = "member add \(installation?.name ?? "NAME") \(urls.isEmpty ? "URL" : urls) --wait"
    return """
      keep its data, which may have writes that the cluster lacks. If nobody removed it or restored the cluster, check \
      the others for --force-new-cluster. To join again, use `\(command.text)`
      """
  }

  /// If the local member doesn't serve, moves its finding to the top, and adds evidence and advice from the host.
  func explainingLocalMember(in findings: [Finding]) -> [Finding] {
    guard let inspection = hostInspection, let name = localProbe?.name ?? installation?.name else { return findings }
    if let localProbe, [.serving, .refusing].contains(condition(of: localProbe)) { return findings }
    let failureIndices = findings.indices.filter { findings[$0].severity > .warning }
    guard let index = failureIndices.preferring({ findings[$0].member == name }).first else { return findings }
    var others = findings
    var finding = others.remove(at: index)
    finding.evidence = inspection.evidence(about: finding.member == name ? "it" : "the local member")
    let isUnexplained = [.noAnswer, .memberDown, .memberUnknown, .memberUnstarted].contains(finding.code)
    if let probe = localProbe {
      let needsAdvice = inspection.hasExited || (isUnexplained && !probe.isInaccessible)
      if finding.concerns(probe), needsAdvice { advise(on: probe, after: inspection, in: &finding) }
    } else if let fatalEntry = inspection.log.fatalEntry, !fatalEntry.text.contains(MemberLog.removal) {
      // Without a probe of the member, only general advice is possible. That advice doesn't suit a removed member.
      finding.remedy = Self.remedyForFailure
    }
    return [finding] + others
  }

  private static let remedyForFailure = "correct this problem, and keep the member's data directory"

  private static let damagedData = "its data appears to be damaged or incomplete"
  private static let missingDataAdvice = "check that its disk is mounted, and that --data-dir is correct"
  private static let proxyAdvice = """
    etcd also logs this message if a proxy refuses its requests to a peer, so check HTTP_PROXY, HTTPS_PROXY and \
    NO_PROXY in the member's environment
    """

  private var isSoleMember: Bool { host?.storesOneMember == true && members.count <= 1 }

  /// Sets the finding's remedy and commands for the most specific cause that the inspection shows.
  private func advise(on probe: Probe, after inspection: HostInspection, in finding: inout Finding) {
    let log = inspection.log
    // Most branches keep the existing remedy of a joining member: one that is new, or was left out of a restore.
    let isUnstarted = probe.member?.name == ""
    let isJoining = isUnstarted || probe.member?.isAbsentInitialMember == true
    let hasUnusableData = log.showsDamagedData || inspection.showsMissingData
    let missingData = "data is missing, so \(Self.missingDataAdvice)"
    if let distribution = installation?.distribution, hasUnusableData || inspection.lacksData {
      finding.remedy = "\(log.showsDamagedData ? Self.damagedData : missingData). \(distribution.membersAdvice)"
    } else if let fatalEntry = log.fatalEntry, fatalEntry.text.contains(MemberLog.removal) {
      if !isJoining { adviseOnLoggedRemoval(of: probe, in: &finding) }
    } else if hasUnusableData {
      // If the member is listed as unstarted, its replacement has already begun.
      if isUnstarted { return }
      let action = recoveryAction(for: probe)
      finding.remedy =
        log.showsDamagedData ? "\(Self.damagedData), so \(action)" : "\(missingData). If the data is lost, \(action)"
      setReplacementCommands(for: probe, in: &finding)
    } else if log.fatalEntry != nil || !log.systemdMessages.isEmpty {
      finding.remedy =
        inspection.lacksData
        ? "correct this problem. If the member has run before, don't start it without its data"
        : Self.remedyForFailure
      if log.fatalEntry == nil, log.systemdMessages.first?.contains("code=killed") == true {
        finding.remedy = "find out what killed the process, with `journalctl` and `dmesg`"
      }
      if !inspection.lacksData { installation?.appendStart(to: &finding) }
    } else if inspection.lacksData, !isJoining {
      // Mention a restore only without quorum, because one member of a running cluster must not be restored.
      let restore = serving.isEmpty ? ", unless you are restoring the whole cluster" : ""
      finding.remedy = """
        unless the member is new, don't start it without data, because it may form a separate, empty cluster. First \
        \(Self.missingDataAdvice). If you have moved the data aside, move it back\(restore). If the data is lost, \
        \(recoveryAction(for: probe))
        """
      setReplacementCommands(for: probe, in: &finding)
    } else if probe.seemsFrozen, !inspection.hasExited {  // The process runs, but doesn't respond.
      if log.showsClusterIDMismatch, isHeardByPeers(probe.member) != true {
        if !isJoining { adviseOnClusterIDMismatch(of: probe, in: &finding) }
      } else {
        finding.remedy = remedyForSilentMember(isLogging: log.frequentWarning != nil)
      }
    } else if !isJoining, inspection.unit?.hasProcess != true {
      let seemsStopped = inspection.hasExited || isHeardByPeers(probe.member) != true
      if seemsStopped { installation?.suggestStart(in: &finding) }
    }
  }

  /// Checks a logged removal against the member list, because etcd logs one for any HTTP 403 from a peer's address.
  private func adviseOnLoggedRemoval(of probe: Probe, in finding: inout Finding) {
    if serving.isEmpty {
      finding.remedy = "\(Self.proxyAdvice). If the member is no longer listed, \(remedyForRemovedMember)"
    } else if probe.member == nil {
      finding.remedy = remedyForRemovedMember
    } else {
      finding.remedy = """
        the cluster still lists the member, so keep its data. \(Self.proxyAdvice). Also check that its data \
        directory is not that of an earlier member
        """
      installation?.appendStart(to: &finding)
    }
  }

  /// Gives only conditional advice, because the log doesn't show whether the member or its peer has the right data.
  private func adviseOnClusterIDMismatch(of probe: Probe, in finding: inout Finding) {
    if serving.isEmpty {
      finding.remedy = """
        the member and a peer belong to different clusters. Check that each member has started with the right data \
        directory, and keep all their data; see `help incidents split brain`
        """
      return
    }
    finding.remedy = """
      the member and a peer belong to different clusters. Check that the member has started with its current data \
      directory. If that is lost, and the other members have the data that you need, \(recoveryAction(for: probe))
      """
    setReplacementCommands(for: probe, in: &finding)
  }

  /// - Parameter isLogging: true if the member keeps repeating a warning, which a frozen process can't do.
  private func remedyForSilentMember(isLogging: Bool) -> String {
    if serving.isEmpty, !isSoleMember {
      return """
        a member answers only once it is connected to a majority, so check the others. If they are lost, see \
        `help incidents quorum loss`
        """
    }
    if isSoleMember { return "check the member's log" + (isLogging ? "" : ", and that its process is not frozen") }
    if isLogging { return "check the member's log, and that it can connect to its peers" }
    return "check that the process is not frozen, and that it can connect to its peers"
  }

  /// What the user should do if the member's data is lost.
  private func recoveryAction(for probe: Probe) -> String {
    if isSoleMember { return "see `help recovery`" }
    if let member = probe.member, !replacementCommands(for: member).isEmpty { return "replace the member" }
    return """
      replace the member by running `member replace \(installation?.name ?? "NAME")` on another node. If the other \
      members have no quorum, see `help recovery`
      """
  }

  private func setReplacementCommands(for probe: Probe, in finding: inout Finding) {
    if !isSoleMember { finding.commands = probe.member.map(replacementCommands) ?? [] }
  }
}

extension HostInspection {
  fileprivate func evidence(about subject: String) -> [String] {
    let excerpt = MemberLog.excerpt
    var quotes = log.systemdMessages.map { "systemd logged: \(excerpt($0))" }
    if let entry = log.fatalEntry {
      quotes = ["\(subject) exited with: \(excerpt(entry.text))"] + entry.details.map { "  \(excerpt($0))" }
    } else {
      if let message = log.shutdownMessage { quotes.append("\(subject) logged: \(message)") }
      // Warnings don't explain an orderly stop, unless systemd gave up waiting for the member.
      if let (text, count) = log.frequentWarning, log.shutdownMessage == nil || !log.systemdMessages.isEmpty {
        quotes.append("\(subject) logged \(count) times: \(excerpt(text))")
      }
    }
    if quotes.isEmpty {
      let lines = log.lastLines.map { "  \(excerpt($0))" }
      quotes = [lines.isEmpty ? "no log was found; reading it may require sudo" : "\(subject) last logged:"] + lines
    }
    return [unit?.text].compactMap(\.self) + quotes + problems
  }
}

extension Installation {
  /// The start commands, if they are needed and safe. A member whose data wasn't checked might form an empty cluster.
  fileprivate var safeStartCommands: [SuggestedCommand] {
    if dataDirectory == nil || isKeptRunning || isControlPlaneStopped { return [] }
    return startCommands
  }

  /// Adds a sentence and the commands for starting the member after the remedy has been followed.
  fileprivate func appendStart(to finding: inout Finding) {
    if safeStartCommands.isEmpty { return }
    finding.remedy? += ". Then start the member"
    finding.commands = safeStartCommands
  }

  /// Sets the remedy and commands for a member that is stopped, but has logged no failure.
  fileprivate func suggestStart(in finding: inout Finding) {
    finding.commands = safeStartCommands
    if isKeptRunning {
      finding.remedy = "the kubelet should be running the member, so check `systemctl status kubelet` and its log"
    } else if isControlPlaneStopped {
      finding.remedy = "the member was stopped for a restore, so continue with the restore's next step"
    } else {
      finding.remedy = "start the member with its existing data directory"
    }
  }
}
