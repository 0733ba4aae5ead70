/// Checks that a history is linearizable: there must be an order of its operations that explains every response, and in
/// which no operation comes before one that had ended when it was called.
///
/// In general, that takes a search among all orders. etcd reports the order itself: each revision has one state, and
/// every response names the revision it belongs to. So it is enough to check that there is a time at which each
/// revision can have become current:
///
///     time         ->   |--- put a 1 ---|             made revision 2: not before this was called
///                          |- get a = nothing -|      saw revision 1: 2 came after this was called
///                                 |- get a = 1 -|     saw revision 2: 2 came before this ended
///     2 can come           |--- here ---|
///
/// A request without a response may have taken effect once at any later time, or never. Each revision that no response
/// accounts for needs such a request that turns the previous state into the one the members report.
struct LinearizabilityChecker {
  private static let guarantee = "operations are linearizable"

  /// The time at which a revision can have become current.
  private struct Moment {
    var earliest = Duration.zero
    var latest = Duration.seconds(Int64.max)
    /// The operation whose response says that it made the revision.
    var maker: Int?
  }

  private let history: [Operation]
  private let revisionHistory: RevisionHistory
  /// From revision 1 to the one after the last.
  private var moments: [Moment]

  /// - Parameter revisionHistory: the writes reported by the members.
  static func check(_ history: [Operation], against revisionHistory: RevisionHistory) throws(Violation) {
    var checker = LinearizabilityChecker(history, revisionHistory)
    for index in history.indices { try checker.place(index) }
    try checker.checkMoments()
    try checker.findMakers()
  }

  private init(_ history: [Operation], _ revisionHistory: RevisionHistory) {
    self.history = history
    self.revisionHistory = revisionHistory
    moments = (0...revisionHistory.revision).map { _ in Moment() }
  }

  /// Compares a response with the state it belongs to, and narrows the time of its revision.
  private mutating func place(_ index: Int) throws(Violation) {
    let operation = history[index]
    guard let end = operation.end else { return }
    let isMaker = operation.revisionMade != nil
    let revision = end.answer.revision
    guard var state = revisionHistory.state(at: isMaker ? revision - 1 : revision),
      state.apply(operation.request) == end.answer,
      state == revisionHistory.state(at: revision)
    else { throw Violation(Self.guarantee, "at revision \(revision) no state explains\n    \(operation)") }

    let place = Int(revision) - 1
    moments[place].latest = min(moments[place].latest, end.returned)
    let next = isMaker ? place : place + 1
    moments[next].earliest = max(moments[next].earliest, operation.called)
    if !isMaker { return }
    if let other = moments[place].maker {
      throw Violation(
        Self.guarantee, "revision \(revision) was made by both of\n    \(history[other])\n    \(operation)")
    }
    moments[place].maker = index
  }

  /// Revisions become current in order, so none can be later than the latest time of the next one.
  private mutating func checkMoments() throws(Violation) {
    for place in moments.indices.dropLast().reversed() {
      moments[place].latest = min(moments[place].latest, moments[place + 1].latest)
    }
    for (place, moment) in moments.enumerated() where moment.earliest > moment.latest {
      let near = history.filter { operation in
        operation.end.map { abs($0.answer.revision - Int64(place)) < 3 } ?? false
      }
      throw Violation(
        Self.guarantee,
        "revision \(place + 1) came after \(moment.earliest.milliseconds) and before \(moment.latest.milliseconds)"
          + near.map { "\n    \($0)" }.joined())
    }
  }

  /// Finds a different request without a response for each revision that has no maker yet.
  private mutating func findMakers() throws(Violation) {
    var revisions: [Int: Int] = [:]
    for place in moments.indices.dropFirst().dropLast() where moments[place].maker == nil {
      var seen: Set<Int> = []
      if !assign(place, in: &revisions, &seen) {
        throw Violation(
          Self.guarantee, "no request explains revision \(place + 1): \(revisionHistory.states[place])")
      }
    }
  }

  /// Finds a maker for a revision. Other revisions may get a different maker for it (bipartite matching by augmenting
  /// paths).
  /// - Parameters:
  ///   - revisions: the revisions that have a maker, by maker.
  ///   - seen: the makers already tried.
  private func assign(_ place: Int, in revisions: inout [Int: Int], _ seen: inout Set<Int>) -> Bool {
    for (index, operation) in history.enumerated()
    where operation.end == nil && !operation.isRejected && operation.called <= moments[place].latest
      && !seen.contains(index) && makes(operation.request, place)
    {
      seen.insert(index)
      guard let other = revisions[index], !assign(other, in: &revisions, &seen) else {
        revisions[index] = place
        return true
      }
    }
    return false
  }

  private func makes(_ request: Request, _ place: Int) -> Bool {
    var state = revisionHistory.states[place - 1]
    _ = state.apply(request)
    return state == revisionHistory.states[place]
  }
}
