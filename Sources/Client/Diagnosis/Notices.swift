import EtcdAPI
import Keyspace

/// Turns successive diagnoses into the notices that the prompt prints.
///
///     poll       1          2                      3                      4
///     a          leader     refuses connections    refuses connections    follower
///     b          follower   has no leader          leader                 leader
///     notices               a is down              b is the new leader    a is back
package struct Notices {
  /// Identifies a finding from one poll to the next.
  private struct Subject: Hashable {
    var code: Finding.Code
    var member: String?
  }

  /// The findings to announce, and what to say when each is resolved. The member's name, if any, is prepended.
  private static let resolutions: [Finding.Code: String] = [
    .noSpaceAlarm: "the NOSPACE alarm was cleared: writes are accepted again",
    .corruptAlarm: "the CORRUPT alarm was cleared",
    .quota: "the databases are no longer close to their quota",
    .memberCutOff: "is no longer cut off from the leader",
    .memberStalled: "is serving requests again",
    .defragmenting: "finished defragmenting",
    .foreignCluster: "no longer reports a different cluster ID",
    .twoLeaders: "the cluster no longer has two leaders",
    .dataDiffers: "no longer reports inconsistent revisions",
  ]
  /// A normal election can leave a single poll without a leader, which isn't worth a notice.
  private static let leaderlessPollsBeforeNotice = 2

  /// For each endpoint that is down, when that was first seen, and what its notice called it.
  private var downSince: [String: (time: ContinuousClock.Instant, name: String)] = [:]
  private var leadership: SamplingWindow.Leadership?
  /// The number of consecutive polls without a leader.
  private var leaderlessPolls = 0
  private var previousSubjects: Set<Subject> = []
  private var announced: [Subject] = []
  private var newConnectionFailure: String?
  private var hasAnnouncedKine = false
  private var hasAnyMemberResponded = false
  /// Why writes are failing, short enough to fit into the prompt; nil if writes work.
  package private(set) var outage: String?
  /// How many of the voters are running, such as `2/3`; nil unless one of them is known to be down.
  package private(set) var runningVoters: String?
  /// While true, a lack of space is not announced, because the user is already dealing with it.
  package var isFreeingSpace = false
  private let mayLackRootRole: Bool

  package init(mayLackRootRole: Bool = false) { self.mayLackRootRole = mayLackRootRole }

  private var isLeaderless: Bool { leaderlessPolls >= Self.leaderlessPollsBeforeNotice }

  package mutating func sentences(after diagnosis: Diagnosis) -> [String] {
    let observation = diagnosis.observation
    var sentences: [String] = []
    if observation.isKine, !hasAnnouncedKine {
      hasAnnouncedKine = true
      sentences += [Kine.description, Kine.limits]
    }
    if observation.isAnyMemberResponding { hasAnyMemberResponded = true }
    var hasMemberReturned = false
    for probe in observation.probes {
      let condition = observation.condition(of: probe)
      if condition == .down, downSince[probe.endpoint] == nil {
        let reason = probe.failure?.briefReason ?? "a different member is now using this address"
        // Unless the member is known to be down, the problem may lie with its address, so the notice includes that.
        let downMember = diagnosis.downMembers.first { $0 == probe.member }
        let name = downMember.map(observation.commandArgument) ?? probe.nameAndEndpoint
        downSince[probe.endpoint] = (probe.time, name)
        var notice = "\(name) is \(downMember == nil ? "not responding" : "down"): \(reason)"
        // Add the remedy if the session has never worked, because its settings may be wrong.
        if !hasAnyMemberResponded, let remedy = probe.failure?.remedy { notice += "\n  remedy: \(remedy)" }
        if !sentences.contains(notice) { sentences.append(notice) }  // A member may have several endpoints.
      } else if condition.isRunning, let (since, name) = downSince.removeValue(forKey: probe.endpoint) {
        hasMemberReturned = true
        let state = condition == .unreachable ? "is connected to its peers" : "is responding"
        sentences.append("\(name) \(state) again after \((probe.time - since).components.seconds) s")
      }
    }
    runningVoters = diagnosis.runningVotersText
    guard observation.isAnyMemberResponding else {
      outage = observation.probes(.unknown).isEmpty ? "no answer" : "health unknown"
      return sentences
    }
    if let notice = leaderNotice(diagnosis, hasMemberReturned: hasMemberReturned) { sentences.append(notice) }
    sentences += findingNotices(diagnosis)
    outage = leaderOutage(observation)
    return sentences
  }

  private func leaderOutage(_ observation: Observation) -> String? {
    guard isLeaderless else { return nil }
    guard let voters = observation.voters else { return "no leader" }
    let problem = voters.areTooFew ? "no quorum" : "no leader"
    return "\(problem) \(voters.up)/\(voters.count)"
  }

  private mutating func leaderNotice(_ diagnosis: Diagnosis, hasMemberReturned: Bool) -> String? {
    let observation = diagnosis.observation
    if diagnosis.findings.contains(where: { $0.code == .noQuorum || $0.code == .noLeader }) {
      leaderlessPolls += 1
      guard leaderlessPolls == Self.leaderlessPollsBeforeNotice else { return nil }
      return "there is no leader: writes are blocked until a majority of the members can elect one"
    }
    let wasLeaderless = isLeaderless
    leaderlessPolls = 0
    // A member that is behind may report an old leader, so the highest term decides.
    let statuses = observation.serving.compactMap(\.status).filter { $0.leader != 0 }
    guard let status = statuses.max(by: { $0.raftTerm < $1.raftTerm }) else {
      guard wasLeaderless, !observation.serving.isEmpty else { return nil }
      return "a leader was elected: writes are accepted again"
    }
    let previous = leadership
    leadership = .init(member: status.leader, term: status.raftTerm)
    let name = observation.name(of: status.leader)
    if wasLeaderless { return "\(name) is the leader: writes are accepted again (term \(status.raftTerm))" }
    guard let previous else { return nil }
    if previous.member != status.leader {
      return "\(name) is the new leader, replacing \(observation.name(of: previous.member)) (term \(status.raftTerm))"
    }
    // Announce a new term of the same leader, which suggests a restart, unless a member's return was just announced.
    guard previous.term < status.raftTerm, !hasMemberReturned else { return nil }
    return "\(name) was re-elected as leader (term \(status.raftTerm))"
  }

  private mutating func findingNotices(_ diagnosis: Diagnosis) -> [String] {
    // Without quorum, there is no way to tell whether a finding has been resolved.
    guard !diagnosis.observation.serving.isEmpty else { return [] }
    var notices: [String] = []
    var current: Set<Subject> = []
    for finding in diagnosis.findings where Self.resolutions[finding.code] != nil {
      let isClusterWide = finding.code.has(.clusterWide)
      let subject = Subject(code: finding.code, member: isClusterWide ? nil : finding.member)
      current.insert(subject)
      // Require two polls unless the finding is cluster-wide, because a starting member briefly looks faulty.
      let isConfirmed = isClusterWide || previousSubjects.contains(subject)
      guard isConfirmed, !announced.contains(subject) else { continue }
      if isFreeingSpace, [.noSpaceAlarm, .memoryFull, .quota].contains(finding.code) { continue }
      announced.append(subject)
      if finding.commands.first?.text == SpaceRepair.command.text {
        let requirement = mayLackRootRole ? " (requires the root role)" : ""
        notices.append("\(finding.text); run `fix nospace` to fix this\(requirement)")
      } else {
        notices.append("\(finding.text); see `status` for details")
      }
    }
    let resolved = announced.filter { !current.contains($0) }
    announced.removeAll(where: resolved.contains)
    previousSubjects = current
    return notices + resolved.compactMap { Self.resolutionNotice(for: $0, diagnosis.observation) }
  }

  private static func resolutionNotice(for subject: Subject, _ observation: Observation) -> String? {
    guard let resolution = resolutions[subject.code] else { return nil }
    // Say nothing if the finding is gone only because things got worse: an alarm was raised, or the member failed.
    if subject.code == .quota, observation.isRaised(.nospace) { return nil }
    if observation.probes.contains(where: { $0.name == subject.member && observation.condition(of: $0) != .serving }) {
      return nil
    }
    if let member = subject.member { return "\(member) \(resolution)" }
    if subject.code == .dataDiffers { return "the cluster \(resolution)" }
    return resolution
  }

  /// Reports a change in whether new connections succeed. An expired certificate doesn't affect existing connections.
  package mutating func sentences(afterNewConnection failure: EtcdError?) -> [String] {
    if failure?.reason == newConnectionFailure { return [] }
    newConnectionFailure = failure?.reason
    guard let failure else { return ["new connections are possible again"] }
    var notice = "new connections fail, although the current connection still works: \(failure.reason)"
    if let remedy = failure.remedy { notice += "\n  remedy: \(remedy)" }
    for command in failure.commands { notice += "\n  \(command.promptLine)" }
    return [notice]
  }
}

extension Diagnosis {
  /// The members that `status` reports as down or as not started, except those that their peers still hear from.
  fileprivate var downMembers: [Member] {
    let absences = findings.filter { [.memberDown, .memberUnstarted].contains($0.code) }
    return observation.members.filter { member in
      absences.contains { $0.concerns(member) } && !observation.isRunning(member)
    }
  }

  fileprivate var runningVotersText: String? {
    guard downMembers.contains(where: { !$0.isLearner }) else { return nil }
    let runningCount = observation.members.count { !$0.isLearner && observation.isRunning($0) }
    return "\(runningCount)/\(observation.voterCount)"
  }
}

extension Observation {
  /// True even if this client can't use the member, for example because of its certificate.
  fileprivate func isRunning(_ member: Member) -> Bool {
    let hasRejectedHandshake = probes.contains { $0.member == member && $0.failure?.connectionProblem == .certificate }
    return condition(of: member).isRunning || isHeardByPeers(member) == true || hasRejectedHandshake
  }
}
