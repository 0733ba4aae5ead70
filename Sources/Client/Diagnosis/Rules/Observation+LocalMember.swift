import EtcdAPI

// Why the member on the machine of `--local` doesn't serve, and what to do about it.
extension Observation {

  var remedyForRemovedMember: String {
    let urls = installation?.peerURLs.joined(separator: ",") ?? ""
    let command: SuggestedCommand = "member add \(installation?.name ?? "NAME") \(urls.isEmpty ? "URL" : urls) --wait"
    return """
      keep its data, which may have writes that the cluster lacks. If nobody removed it or restored the cluster, check \
      the others for --force-new-cluster. To join again, use `\(command.text)`
      """
  }

  /// Puts what the host shows about a member that doesn't serve at the top, whichever rule has noticed the problem.
  func explainingLocalMember(in findings: [Finding]) -> [Finding] {
    guard let inspection = hostInspection, let name = localProbe?.name ?? installation?.name,
      ![.serving, .refusing].contains(localProbe.map(condition)),
      let index = findings.indices.filter({ findings[$0].severity > .warning }).preferring({
        findings[$0].member == name
      }).first
    else { return findings }
    var others = findings
    var finding = others.remove(at: index)
    finding.evidence = inspection.evidence(about: finding.member == name ? "it" : "the local member")
    let isUnexplained = [.noAnswer, .memberDown, .memberUnknown, .memberUnstarted].contains(finding.code)
    if let probe = localProbe, finding.concerns(probe), inspection.hasExited || (isUnexplained && !probe.isInaccessible)
    {
      advise(on: probe, after: inspection, in: &finding)
    } else if localProbe == nil, inspection.log.fatalEntry?.text.contains(MemberLog.removal) == false {
      finding.remedy = Self.remedyForFailure
    }
    return [finding] + others
  }

  private static let remedyForFailure = "correct this problem, and keep the member's data directory"

  private var isSoleMember: Bool { host?.storesOneMember == true && members.count <= 1 }

  private func advise(on probe: Probe, after inspection: HostInspection, in finding: inout Finding) {
    let log = inspection.log
    // A member that is new, or was left out of a restore, already has the remedy that fits it.
    let isJoining = probe.member.map { $0.name.isEmpty || $0.isAbsentInitialMember } == true
    if let distribution = installation?.distribution, inspection.showsDamagedData || inspection.lacksData {
      finding.remedy = "its data is damaged or missing. \(distribution.membersAdvice)"
    } else if log.fatalEntry?.text.contains(MemberLog.removal) == true {
      if !isJoining { finding.remedy = remedyForRemovedMember }
    } else if inspection.showsDamagedData {
      // The replacement has already begun.
      if probe.member?.name == "" { return }
      finding.remedy = "its data appears to be damaged or incomplete, so"
      suggestReplacement(of: probe, in: &finding)
    } else if log.fatalEntry != nil || !log.systemdMessages.isEmpty {
      finding.remedy =
        inspection.lacksData
        ? "correct this problem. If the member has run before, don't start it without its data"
        : Self.remedyForFailure
      if log.fatalEntry == nil, log.systemdMessages.first?.contains("code=killed") == true {
        finding.remedy = "find out what killed the process, with `journalctl` and `dmesg`"
      }
      if !inspection.lacksData, let start = installation?.safeStartCommands, !start.isEmpty {
        finding.remedy? += ". Then start the member"
        finding.commands = start
      }
    } else if inspection.lacksData, !isJoining {
      finding.remedy = """
        unless the member is new, don't start it without data, because it may form a separate, empty cluster. If you \
        have moved its data aside, finish the restore or move the data back. Otherwise,
        """
      suggestReplacement(of: probe, in: &finding)
    } else if probe.mayRespondLater, !inspection.hasExited {
      if isSoleMember { return finding.remedy = "check the member's log, and that its process is not frozen" }
      let withoutQuorum = """
        a member answers only once it is connected to a majority, so check the others. If they are lost, see \
        `help incidents quorum loss`
        """
      finding.remedy =
        serving.isEmpty ? withoutQuorum : "check that the process is not frozen, and that it can connect to its peers"
    } else if !isJoining, inspection.unit?.hasProcess != true,
      inspection.hasExited || isHeardByPeers(probe.member) != true
    {
      installation?.suggestStart(in: &finding)
    }
  }

  /// Ends the remedy's last sentence.
  private func suggestReplacement(of probe: Probe, in finding: inout Finding) {
    if isSoleMember {
      finding.remedy? += " see `help recovery`"
      return
    }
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
  /// Unless its data was seen, the member might start as an empty cluster.
  fileprivate var safeStartCommands: [SuggestedCommand] {
    dataDirectory == nil || isKeptRunning || isControlPlaneStopped ? [] : startCommands
  }

  /// For a member that has logged no failure.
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
