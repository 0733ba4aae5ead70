import EtcdAPI
import Keyspace

// Rules on which members answer, and on the list of members.
extension Rules {
  static func access(_ seen: Observation) -> [Finding] {
    let refusing = seen.probes(.refusing)
    if let first = refusing.first, let error = first.failure ?? first.readFailure {
      let names = list(refusing.map(\.name))
      return [
        Finding(
          .notPermitted, .unknown, of: refusing.count == 1 ? names : nil,
          "\(names) \(refusing.count == 1 ? "is up, but refuses" : "are up, but refuse") to be checked: \(error.reason)",
          remedy: error.remedy)
      ]
    }
    guard seen.members.isEmpty, let learner = seen.reached.first(where: \.isLearner) else { return [] }
    return [
      Finding(
        .onlyLearner, .unknown, of: learner.name, "\(learner.name) is a learner, which doesn't name the other members",
        remedy: "give a voting member with --endpoints")
    ]
  }

  static func proxy(_ seen: Observation) -> [Finding] {
    guard seen.isBehindProxy else { return [] }
    return [
      Finding(
        .behindProxy, .unknown, "a proxy hides the members, so they can't be checked",
        remedy: "give a member's own client URL with --endpoints")
    ]
  }

  static func members(_ seen: Observation) -> [Finding] {
    let isSilent = !seen.probes.contains { seen.condition(of: $0).isAnswering }
    let hasQuorum = !seen.serving.isEmpty
    // A server that this client can't talk to may be part of a healthy cluster.
    let mayWorkUnseen = seen.isAtPrompt || seen.probes.contains(where: \.isInaccessible)
    // The address that a proxy advertises for itself is no member's.
    let probes = seen.probes.filter { $0.isGiven || !seen.isBehindProxy }
    return probes.flatMap { probe -> [Finding] in
      let stranger = probe.header.map {
        $0.clusterID == seen.clusterID ? seen.name(of: $0.memberID) : "another cluster"
      }
      let reason = stranger.map { "its address leads to \($0)" } ?? probe.failure?.reason ?? ""
      let peerURLs = list(probe.member?.peerUrls ?? [])
      switch seen.condition(of: probe) {
      case .down where isSilent:
        let text = "\(probe.place) does not answer: \(reason)"
        let severity: Finding.Severity = mayWorkUnseen ? .unknown : .unhealthy
        return [Finding(.noAnswer, severity, of: probe.name, text, remedy: probe.failure?.remedy)]
      case .down: return [down(probe, because: reason, seen)]
      case .unknown:
        return [
          Finding(
            .memberUnknown, .unknown, of: probe.name,
            "\(probe.place) may be down, or only not reachable from here: \(reason)",
            remedy: "give an address for it with --endpoints"
              + (seen.isConnected(probe.member) == nil ? ", or any member's metrics with --metrics-urls" : ""))
        ]
      case .unstarted:
        return [
          Finding(
            .memberUnstarted, .degraded, of: probe.name, "\(probe.name) was added for \(peerURLs), but has not started",
            remedy: (probe.isLearner
              ? "start it; `member add NAME \(probe.member?.peerUrls.joined(separator: ",") ?? "URL") --wait` prints its settings, and promotes it"
              : "start it; it already counts for the quorum")
              + (hasQuorum ? ". If it was added by mistake: `member remove \(probe.name)`" : ""))
        ]
      case .leaderless where hasQuorum:
        return [
          Finding(
            .memberCutOff, .degraded, of: probe.name,
            "\(probe.name) is cut off from its peers, or at least from the leader: it has none, while \(list(seen.serving.map(\.name))) have one",
            remedy: "check the network and the peer certificates between \(peerURLs) and the others", run: seen.healing)
        ]
      case .foreign, .unreachable, .refusing: return []
      case .serving, .leaderless, .stalled:
        let errors = probe.status?.errors.filter { $0 != EtcdError.noLeader.message && AlarmMember(text: $0) == nil }
        return (errors ?? []).map {
          Finding(.memberError, .degraded, of: probe.name, "\(probe.name) reports: \($0)", remedy: "see its log")
        }
      }
    }
  }

  private static func down(_ probe: Probe, because reason: String, _ seen: Observation) -> Finding {
    if probe.member == nil, !seen.members.isEmpty {
      // A member that was removed must not be started again.
      let isComplete = seen.members.map(seen.condition(of:)).allSatisfy { $0.isAnswering || $0 == .unreachable }
      return Finding(
        .staleEndpoint, isComplete ? .note : .degraded, of: probe.name,
        "\(probe.endpoint) does not answer, and is no member's address",
        remedy: "if its member was removed, leave it out of the endpoints")
    }
    let text = "\(probe.place) does not answer: \(reason)"
    if seen.isLab {
      return Finding(
        .memberDown, .degraded, of: probe.name, text, remedy: "start it",
        run: [probe.failure?.remedy].compactMap(\.self))
    }
    if probe.mayAnswerLater {
      let remedy = "it may be frozen, out of file descriptors, or waiting for its peers after a start: see its log"
      return Finding(.memberDown, .degraded, of: probe.name, text, remedy: remedy)
    }
    if seen.isConnected(probe.member) == true {
      return Finding(
        .memberDown, .degraded, of: probe.name, text + "; its peers are connected to it",
        remedy: probe.failure.flatMap { $0.connectionProblem?.involvesCertificate == true ? $0.remedy : nil }
          ?? "it runs, so check this address, and the way there")
    }
    if !probe.isGiven, !seen.areAddressesUsable {
      let witnesses = list(seen.reached.map(\.name))
      return Finding(
        .memberDown, .degraded, of: probe.name,
        "\(probe.name) is not connected to \(witnesses), and not reachable from here",
        remedy: "see whether it runs, and whether it and \(witnesses) reach each other at their peer URLs")
    }
    guard probe.failure?.connectionProblem == .refused || probe.failure == nil else {
      return Finding(.memberDown, .degraded, of: probe.name, text, remedy: probe.failure?.remedy)
    }
    let replacement = probe.member.flatMap { seen.replacement(of: $0).first }
    return Finding(
      .memberDown, .degraded, of: probe.name, text,
      remedy: "start it"
        + (replacement.map { "; only if its folder is lost: `\($0)`" } ?? " with the folder that it has"))
  }

  /// A member that comes and goes may be up at the moment of a look.
  static func restarts(_ seen: Observation, _ study: SamplingWindow) -> [Finding] {
    seen.reached.filter(study.hasRestarted).map {
      Finding(
        .memberRestarted, .degraded, of: $0.name, "\($0.name) has started within the last \(span(study.seconds))",
        remedy: "unless somebody has restarted it, see its log and the system's for why it ended")
    }
  }

  static func lag(_ seen: Observation) -> [Finding] {
    seen.reached.compactMap { probe in
      // Statuses are not taken at one moment. A quick read proves that the member keeps up.
      guard let lag = seen.lag(of: probe), lag > Limits.lag, probe.lastRead?.took ?? .seconds(1) >= .seconds(1),
        !probe.lacksLeader
      else { return nil }
      return Finding(
        .memberBehind, .degraded, of: probe.name, "\(probe.name) is \(lag) entries behind",
        .init(Double(lag), limit: Double(Limits.lag), "entries"),
        remedy: "see whether it catches up; its log tells what holds it up")
    }
  }

  static func membership(_ seen: Observation, _: SamplingWindow) -> [Finding] {
    guard let voters = seen.voters, !seen.serving.isEmpty else { return [] }
    let isEven = voters.count.isMultiple(of: 2)
    let learners = seen.members.filter { $0.isLearner && [.serving, .unreachable].contains(seen.condition(of: $0)) }
    let ready = learners.filter { learner in
      seen.reached.first { $0.id == learner.id }.flatMap(seen.lag(of:)) ?? 0 <= Limits.lag
    }
    var findings = ready.enumerated().map { index, learner in
      let text = "\(learner.title) is still a learner: it has no vote, and is no help when a member fails"
      return isEven && index == 0
        ? Finding(
          .idleLearner, .warning, of: learner.title, text, remedy: "give it a vote",
          run: ["member promote \(seen.word(for: learner))"])
        : Finding(
          .idleLearner, .note, of: learner.title, text,
          remedy: "promote it in place of a voter, or together with another one; remove it if nobody needs it")
    }
    if isEven, ready.isEmpty, !seen.members.contains(where: \.name.isEmpty) {
      findings.append(
        Finding(
          .evenVoters, .warning, "\(voters.count) voters bear no more failures than \(voters.count - 1) would",
          remedy: "add a member with `member add NAME URL --wait`"))
    }
    return findings
  }
}

extension Probe {
  fileprivate var readFailure: EtcdError? { if case .failure(let error)? = read { error } else { nil } }
}
