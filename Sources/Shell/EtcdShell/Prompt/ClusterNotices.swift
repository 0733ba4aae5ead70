import ShellCore
import EtcdAPI
import ShellOutput

/// Turns successive status polls into the notices that the prompt prints. A pure value, without any I/O.
///
///     look       1         2                       3                  4
///     a          leads     refuses connections     refuses them       follows
///     b          follows   no leader               leads              leads
///     notices              a does not answer: …    b leads now …      a answers again after 2 s
struct ClusterNotices {
  /// Not a tuple: optimised Swift 6.3 corrupts tuples returned from a task group.
  struct Answer: Sendable {
    var endpoint: String
    var status: Result<StatusResponse, EtcdError>
  }

  struct Look: Sendable {
    var time: ContinuousClock.Instant
    var answers: [Answer]
    /// The names of the members by ID, as far as they are known.
    var names: [UInt64: String] = [:]

    var isDenied: Bool {
      answers.contains { if case .failure(let error) = $0.status { error.code == .permissionDenied } else { false } }
    }

    /// True if no node answered. An error, such as a missing login, is an answer.
    var isSilent: Bool {
      answers.allSatisfy { if case .failure(let error) = $0.status { error.isSilence } else { false } }
    }
  }

  private var silentSince: [String: ContinuousClock.Instant] = [:]
  private var leader: UInt64 = 0
  private var term: UInt64 = 0
  /// The number of successive polls without a leader. An election causes one or so, which isn't worth a notice.
  private var leaderlessLooks = 0
  private var alarms: Set<String> = []
  private var refusal: String?

  /// True if writes wait for a leader, and not just for the end of an election.
  var isLeaderless: Bool { leaderlessLooks >= 2 }

  private static let alarmTexts = [
    "NOSPACE": (
      "a database is full (alarm NOSPACE): writes are refused until `fix nospace`",
      "the alarm NOSPACE is cleared: writes are accepted again"
    ),
    "CORRUPT": (
      "the members' data differ (alarm CORRUPT): see `status`", "the alarm CORRUPT is cleared"
    ),
  ]

  mutating func sentences(after look: Look) -> [String] {
    var sentences: [String] = []
    var hasReturned = false
    for answer in look.answers {
      let endpoint = answer.endpoint
      if case .failure(let error) = answer.status, error.isSilence {
        if silentSince[endpoint] == nil {
          silentSince[endpoint] = look.time
          sentences.append("\(endpoint) does not answer: \(error.cause ?? error.message)")
        }
      } else if let since = silentSince.removeValue(forKey: endpoint) {
        hasReturned = true
        sentences.append("\(endpoint) answers again after \((look.time - since).components.seconds) s")
      }
    }
    let statuses = look.answers.compactMap { try? $0.status.get() }
    // A member that is behind may report an old leader.
    guard let newest = statuses.max(by: { $0.raftTerm < $1.raftTerm }) else { return sentences }
    sentences += leaderSentences(newest, look.names, hasReturned)
    sentences += alarmSentences(statuses)
    return sentences
  }

  private mutating func leaderSentences(
    _ status: StatusResponse, _ names: [UInt64: String], _ hasReturned: Bool
  ) -> [String] {
    guard status.leader != 0 else {
      leaderlessLooks += 1
      return leaderlessLooks == 2 ? ["there is no leader: writes wait until more than half of the members are up"] : []
    }
    defer { (leader, term, leaderlessLooks) = (status.leader, status.raftTerm, 0) }
    func name(_ id: UInt64) -> String { names[id] ?? memberText(id) }
    if isLeaderless {
      return ["\(name(status.leader)) is the leader: writes continue (term \(status.raftTerm))"]
    }
    if leader == 0 { return [] }
    if leader != status.leader {
      return ["\(name(status.leader)) is the new leader, replacing \(name(leader)) (term \(status.raftTerm))"]
    }
    // The leader restarted between two polls. If a poll noticed it, there has been a notice already.
    return term < status.raftTerm && !hasReturned ? ["\(name(leader)) was elected again (term \(status.raftTerm))"] : []
  }

  private mutating func alarmSentences(_ statuses: [StatusResponse]) -> [String] {
    var sentences: [String] = []
    for (alarm, (raised, gone)) in Self.alarmTexts.sorted(by: { $0.key < $1.key }) {
      let isRaised = statuses.contains { $0.errors.contains { $0.contains(alarm) } }
      if isRaised, alarms.insert(alarm).inserted { sentences.append(raised) }
      if !isRaised, alarms.remove(alarm) != nil { sentences.append(gone) }
    }
    return sentences
  }

  /// Reports whether new connections succeed. An expired certificate shows only there, while existing connections go
  /// on.
  mutating func sentences(afterNewConnection failure: EtcdError?) -> [String] {
    let reason = failure.map { $0.cause ?? $0.message }
    defer { refusal = reason }
    if reason == refusal { return [] }
    guard let failure, let reason else { return ["new connections are possible again"] }
    return [
      "new connections fail, although this one still works: \(reason)"
        + (failure.remedy.map { "\n  remedy: \($0)" } ?? "")
    ]
  }
}
