import EtcdAPI

/// Turns successive diagnoses into the notices that the prompt prints.
///
///     look       1         2                       3                  4
///     a          leads     refuses connections     refuses them       follows
///     b          follows   no leader               leads              leads
///     notices              a does not answer: …    b leads now …      a answers again after 2 s
package struct Notices {
  private struct Subject: Hashable {
    var code: Finding.Code
    var member: String?
  }

  /// The findings that are announced, with the words for their end.
  private static let endings: [Finding.Code: String] = [
    .noSpaceAlarm: "the alarm NOSPACE is cleared: writes are accepted again",
    .corruptAlarm: "the alarm CORRUPT is cleared", .quota: "the databases have room again",
    .memberCutOff: "is no longer cut off", .memberStalled: "is no longer stalled",
    .defragmenting: "has finished defragmenting", .foreignCluster: "no longer answers for another cluster",
    .twoLeaders: "there are no longer two leaders",
    .dataDiffers: "no longer shows different revisions",
  ]

  private var silentSince: [String: ContinuousClock.Instant] = [:]
  private var leader: UInt64 = 0
  private var term: UInt64 = 0
  /// The number of successive looks without a leader. An election causes one or so, which isn't worth a notice.
  private var leaderlessLooks = 0
  private var suspected: Set<Subject> = []
  private var announced: [Subject] = []
  private var refusal: String?
  /// Why nothing can be written, in the few words that fit into a prompt; nil if writes work.
  package private(set) var outage: String?

  package init() {}

  package mutating func sentences(after diagnosis: Diagnosis) -> [String] {
    let seen = diagnosis.observation
    var sentences: [String] = []
    var hasReturned = false
    for probe in seen.probes {
      let condition = seen.condition(of: probe)
      if condition == .down, silentSince[probe.endpoint] == nil {
        silentSince[probe.endpoint] = probe.time
        sentences.append(
          "\(probe.endpoint) does not answer: \(probe.failure?.reason ?? "another member has its address")")
      } else if condition.isAnswering || condition == .unreachable,
        let since = silentSince.removeValue(forKey: probe.endpoint)
      {
        hasReturned = true
        let state = condition == .unreachable ? "is connected to its peers" : "answers"
        sentences.append("\(probe.endpoint) \(state) again after \((probe.time - since).components.seconds) s")
      }
    }
    guard seen.probes.contains(where: { seen.condition(of: $0).isAnswering }) else {
      outage = seen.probes(.unknown).isEmpty ? "no answer" : "health unknown"
      return sentences
    }
    sentences += leaderSentences(diagnosis, hasReturned) + findingSentences(diagnosis)
    outage =
      leaderlessLooks < 2
      ? nil : seen.voters.map { "no \($0.areTooFew ? "quorum" : "leader") \($0.up)/\($0.count)" } ?? "no leader"
    return sentences
  }

  private mutating func leaderSentences(_ diagnosis: Diagnosis, _ hasReturned: Bool) -> [String] {
    let seen = diagnosis.observation
    if diagnosis.findings.contains(where: { $0.code == .noQuorum || $0.code == .noLeader }) {
      leaderlessLooks += 1
      return leaderlessLooks == 2 ? ["there is no leader: writes wait until more than half of the members are up"] : []
    }
    let wasLeaderless = leaderlessLooks >= 2
    leaderlessLooks = 0
    // A member that is behind may report an old leader.
    guard
      let status = seen.serving.compactMap(\.status).filter({ $0.leader != 0 }).max(by: { $0.raftTerm < $1.raftTerm })
    else { return wasLeaderless && !seen.serving.isEmpty ? ["there is a leader: writes continue"] : [] }
    defer { (leader, term) = (status.leader, status.raftTerm) }
    let name = seen.name(of: status.leader)
    if wasLeaderless { return ["\(name) is the leader: writes continue (term \(status.raftTerm))"] }
    if leader == 0 { return [] }
    if leader != status.leader {
      return ["\(name) is the new leader, replacing \(seen.name(of: leader)) (term \(status.raftTerm))"]
    }
    // The leader restarted between two looks. If one noticed it, there has been a notice already.
    return term < status.raftTerm && !hasReturned ? ["\(name) was elected again (term \(status.raftTerm))"] : []
  }

  /// A finding about a member counts when two looks have it: one that has just started has no leader either.
  private mutating func findingSentences(_ diagnosis: Diagnosis) -> [String] {
    // Without a quorum, nothing shows whether a finding has ended.
    guard !diagnosis.observation.serving.isEmpty else { return [] }
    var sentences: [String] = []
    var present: Set<Subject> = []
    for finding in diagnosis.findings where Self.endings[finding.code] != nil {
      let isOfStore = [.noSpaceAlarm, .corruptAlarm, .quota].contains(finding.code)
      let subject = Subject(code: finding.code, member: isOfStore ? nil : finding.member)
      present.insert(subject)
      guard !announced.contains(subject), isOfStore || suspected.contains(subject) else { continue }
      announced.append(subject)
      sentences.append(
        "\(finding.text): see `\(finding.commands.first?.hasPrefix("fix nospace") == true ? "fix nospace" : "status")`")
    }
    let seen = diagnosis.observation
    for subject in announced where !present.contains(subject) {
      // It has become worse, which has its own notice.
      if subject.code == .quota, seen.isRaised(.nospace) { continue }
      if seen.probes.contains(where: { $0.name == subject.member && seen.condition(of: $0) != .serving }) { continue }
      let actor = subject.member ?? (subject.code == .dataDiffers ? "the cluster" : nil)
      sentences.append((actor.map { $0 + " " } ?? "") + Self.endings[subject.code]!)
    }
    announced.removeAll { !present.contains($0) }
    suspected = present
    return sentences
  }

  /// Reports whether new connections succeed. An expired certificate shows only there, while existing connections go
  /// on.
  package mutating func sentences(afterNewConnection failure: EtcdError?) -> [String] {
    defer { refusal = failure?.reason }
    if failure?.reason == refusal { return [] }
    guard let failure else { return ["new connections are possible again"] }
    return [
      "new connections fail, although this one still works: \(failure.reason)"
        + (failure.remedy.map { "\n  remedy: \($0)" } ?? "")
    ]
  }
}
