/// The voters of one configuration. A majority of them decides.
struct Voters: Sendable, Equatable {
  private(set) var ids: [UInt64]

  init(_ ids: some Sequence<UInt64> = []) { self.ids = Set(ids).sorted() }

  var isEmpty: Bool { ids.isEmpty }
  private var quorum: Int { ids.count / 2 + 1 }
  func contains(_ id: UInt64) -> Bool { ids.contains(id) }

  mutating func insert(_ id: UInt64) { self = Voters(ids + [id]) }
  mutating func remove(_ id: UInt64) { ids.removeAll { $0 == id } }

  /// The highest index that a majority has reached. Returns `.max` if there are no voters, so that the empty half of
  /// `JointVoters` never limits the result.
  func reachedByQuorum(_ index: (UInt64) -> UInt64) -> UInt64 {
    guard !ids.isEmpty else { return .max }
    // Count instead of sorting a copy, which is slower for a few voters. This code runs for every response.
    return ids.reduce(0) { highest, id in
      let candidate = index(id)
      let isNewHighest = candidate > highest && ids.count(where: { index($0) >= candidate }) >= quorum
      return isNewHighest ? candidate : highest
    }
  }

  /// Tallies an election. `vote` returns nil for a voter that hasn't answered yet.
  func result(_ vote: (UInt64) -> Bool?) -> VoteResult {
    guard !ids.isEmpty else { return .won }
    if ids.count(where: { vote($0) == true }) >= quorum { return .won }
    return ids.count(where: { vote($0) != false }) >= quorum ? .pending : .lost
  }
}

enum VoteResult: Sendable, Equatable {
  case pending, lost, won
}

/// The voters during a joint configuration, which needs a majority of both halves (paper, section 6).
struct JointVoters: Sendable, Equatable {
  var incoming = Voters()
  /// Empty outside a joint configuration.
  var outgoing = Voters()

  var isJoint: Bool { !outgoing.isEmpty }
  var isEmpty: Bool { incoming.isEmpty && outgoing.isEmpty }

  var ids: [UInt64] { isJoint ? Voters(incoming.ids + outgoing.ids).ids : incoming.ids }

  func contains(_ id: UInt64) -> Bool { incoming.contains(id) || outgoing.contains(id) }
  func isOnly(_ id: UInt64) -> Bool { !isJoint && incoming.ids.count == 1 && incoming.contains(id) }

  func reachedByQuorum(_ index: (UInt64) -> UInt64) -> UInt64 {
    min(incoming.reachedByQuorum(index), outgoing.reachedByQuorum(index))
  }

  func result(_ vote: (UInt64) -> Bool?) -> VoteResult {
    switch (incoming.result(vote), outgoing.result(vote)) {
    case (.won, .won): .won
    case (.lost, _), (_, .lost): .lost
    default: .pending
    }
  }
}
