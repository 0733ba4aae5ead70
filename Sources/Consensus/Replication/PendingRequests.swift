import EtcdAPI
import Raft

/// Requests proposed by this member and not yet applied.
///
///     held        no leader is known, so nothing was proposed yet
///     forwarded   sent to the leader; the applied entry is recognised by its ID
///     placed      appended by this member as leader; recognised by index and term
struct PendingRequests<Request: Identifiable & Sendable>: Sendable where Request.ID == UInt64 {
  /// Placed requests with consecutive log indices, starting at `nextIndex`.
  private struct Batch: Sendable {
    var nextIndex: UInt64
    var term: UInt64
    var requests: ArraySlice<Request>
    var due: Int  // The tick at which the requests time out.
  }

  /// In ascending order of index. Batches never overlap.
  private var placed: [Batch] = []
  /// The index in `placed` of the first unfinished batch.
  private var head = 0
  private var forwarded: [UInt64: Request] = [:]
  /// The IDs of the forwarded requests, oldest first, with their deadline and the term in which they were forwarded.
  private var forwardedByDue: [(due: Int, term: UInt64, ids: [UInt64])] = []
  private var held: [(entry: RaftEntry, request: Request, due: Int)] = []

  /// The result of looking up the request that waits for an applied entry.
  enum Match {
    case none
    case request(Request)
    /// The request's entry was replaced by one of another term.
    case lost(Request)
  }

  // MARK: Proposed requests

  mutating func hold(_ entries: [RaftEntry], for requests: [Request], due: Int) {
    for (entry, request) in zip(entries, requests) { held.append((entry, request, due)) }
  }

  mutating func takeHeld() -> [(entry: RaftEntry, request: Request, due: Int)] {
    defer { if !held.isEmpty { held = [] } }
    return held
  }

  mutating func forward(_ requests: [Request], in term: UInt64, due: Int) {
    for request in requests { forwarded[request.id] = request }
    forwardedByDue.append((due, term, requests.map { $0.id }))
  }

  /// Records where the leader appended the requests' entries.
  /// - Returns: earlier requests whose entries these have replaced.
  mutating func place(_ requests: [Request], at place: ProposalPlace, due: Int) -> [Request] {
    var lost: [Request] = []
    // Going backwards, cut off the earlier batches where they overlap the new indices.
    while placed.count > head, let last = placed.last,
      last.nextIndex + UInt64(last.requests.count) > place.indices.lowerBound
    {
      let keptCount = place.indices.lowerBound > last.nextIndex ? Int(place.indices.lowerBound - last.nextIndex) : 0
      lost = last.requests.dropFirst(keptCount) + lost
      placed[placed.count - 1].requests = last.requests.prefix(keptCount)
      if keptCount > 0 { break }
      placed.removeLast()
    }
    placed.append(Batch(nextIndex: place.indices.lowerBound, term: place.term, requests: requests[...], due: due))
    return lost
  }

  // MARK: Applied entries

  /// Removes the request that waits for the entry at an index. Call it for every entry in order.
  mutating func take(_ index: UInt64, term: UInt64) -> Match {
    guard head < placed.count, placed[head].nextIndex == index else { return .none }
    let request = placed[head].requests.removeFirst()
    placed[head].nextIndex += 1
    let isOurs = placed[head].term == term
    if placed[head].requests.isEmpty { dropFirstBatch() }
    return isOurs ? .request(request) : .lost(request)
  }

  mutating func takeForwarded(_ id: UInt64) -> Request? {
    forwarded.isEmpty ? nil : forwarded.removeValue(forKey: id)
  }

  func forwardedRequest(_ id: UInt64) -> Request? { forwarded[id] }

  /// Removes the requests forwarded to leaders of earlier terms. Call this after applying an entry of `term`, when
  /// everything that those leaders committed has been applied.
  mutating func takeForwarded(before term: UInt64) -> [Request] {
    takeForwarded { $0.term < term }
  }

  private mutating func takeForwarded(
    while shouldTake: ((due: Int, term: UInt64, ids: [UInt64])) -> Bool
  ) -> [Request] {
    let taken = forwardedByDue.prefix(while: shouldTake)
    if taken.isEmpty { return [] }
    forwardedByDue.removeFirst(taken.count)
    return taken.flatMap { $0.ids }.compactMap { forwarded.removeValue(forKey: $0) }
  }

  /// Removes the requests whose entries a snapshot has replaced. Their outcome stays unknown.
  mutating func forget(through index: UInt64) -> [Request] {
    var forgotten: [Request] = []
    while head < placed.count, placed[head].nextIndex <= index {
      let count = min(placed[head].requests.count, Int(index - placed[head].nextIndex + 1))
      forgotten += placed[head].requests.prefix(count)
      placed[head].requests.removeFirst(count)
      placed[head].nextIndex += UInt64(count)
      if !placed[head].requests.isEmpty { break }
      dropFirstBatch()
    }
    return forgotten
  }

  // MARK: Time

  /// - Returns: the requests that have waited too long.
  mutating func expire(at now: Int) -> [Request] {
    var expired = held.filter { $0.due <= now }.map { $0.request }
    if !expired.isEmpty { held.removeAll { $0.due <= now } }
    while head < placed.count, placed[head].due <= now {
      expired += placed[head].requests
      dropFirstBatch()
    }
    return expired + takeForwarded { $0.due <= now }
  }

  private mutating func dropFirstBatch() {
    head += 1
    if head == placed.count {
      placed.removeAll(keepingCapacity: true)
      head = 0
    } else if head >= 64, head * 2 >= placed.count {  // Remove in bulk, to limit copying.
      placed.removeFirst(head)
      head = 0
    }
  }
}
