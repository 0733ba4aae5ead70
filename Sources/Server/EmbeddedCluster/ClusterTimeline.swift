import EtcdAPI

/// Derives the events of a cluster from the messages between its nodes, without side effects.
///
///     msgVote     node-3, term 5           ->  node-3 campaigns for term 5
///     msgApp      node-3, term 5           ->  node-3 leads term 5
///     msgApp      node-3, commit 17, 18    ->  entries 17 to 18 are committed
///     msgPreVote  node-3                   ->  (it no longer leads)
struct ClusterTimeline: Sendable {
  /// The number of events that are kept.
  static let limit = 1000

  private(set) var events: [LabEvent] = []
  /// The leader of the latest term that had one; nil if it has stepped down.
  private(set) var leader: String?
  private var leaderTerm: UInt64 = 0
  private var candidacy: (name: String, term: UInt64) = ("", 0)  // The last campaign, so that it is recorded once.
  private var committed: UInt64 = 0

  /// Updates the timeline from a Raft message, and returns any new event. Commits are recorded but not returned.
  mutating func observe(_ message: RaftMessage, from name: String, at time: Duration) -> LabEvent? {
    switch message.type {
    case .msgVote where candidacy != (name, message.term):
      candidacy = (name, message.term)
      resign(name, in: message.term)
      return record(.campaigns(name, term: message.term), at: time)
    case .msgPreVote: resign(name, in: message.term)
    case .msgApp, .msgHeartbeat, .msgSnap:
      return observe(leader: name, term: message.term, committed: message.commit, at: time)
    default: break
    }
    return nil
  }

  /// Registers a node as the leader of a term.
  mutating func observe(leader name: String, term: UInt64, committed: UInt64, at time: Duration) -> LabEvent? {
    guard term >= leaderTerm else { return nil }
    var event: LabEvent?
    if term > leaderTerm { event = record(.leads(name, term: term), at: time) }
    leader = name
    leaderTerm = term
    observe(committed: committed, at: time)
    return event
  }

  /// Clears `leader` if it is this node, unless the node was elected in a later term than `term`.
  mutating func resign(_ name: String, in term: UInt64) {
    if leader == name, term >= leaderTerm { leader = nil }
  }

  @discardableResult
  mutating func record(_ kind: LabEvent.Kind, at time: Duration) -> LabEvent {
    let event = LabEvent(time: time, kind: kind)
    if events.count == Self.limit { events.removeFirst(Self.limit / 4) }
    events.append(event)
    return event
  }

  private mutating func observe(committed index: UInt64, at time: Duration) {
    guard index > committed else { return }
    if case .commits(let entries)? = events.last?.kind {
      events[events.count - 1].kind = .commits(entries.lowerBound...index)
    } else {
      record(.commits(committed + 1...index), at: time)
    }
    committed = index
  }
}
