/// Decides which endpoint to connect to, and when. It performs no I/O, but returns steps for its caller to perform.
///
///     endpoints:  a      b      c          one connection is enough; it is kept until it breaks or its server
///     0 ms        ->                       reports that it is unavailable
///     250 ms      ->     ->                no response yet, so the next is tried in parallel
///     260 ms      ->     x      ->         after a failure, the next is tried at once
///     270 ms      ok            (dropped)  the first to respond is used
///
/// A failed endpoint isn't tried again for 100 ms, doubling with every further failure up to 0.8 s. When all endpoints
/// have failed, the round ends, and the next one begins when the first endpoint is due again.
struct EndpointBalancer: Sendable {
  typealias Instant = ContinuousClock.Instant

  enum Step: Equatable, Sendable {
    case connect(Int)
    /// Call ``wake(at:)`` at this time. A later step of this kind replaces it.
    case wake(at: Instant)
    /// All endpoints have failed in this round.
    case allFailed
  }

  static let stagger = Duration.milliseconds(250)  // The delay before the next endpoint is tried in parallel.
  static let backoff = Duration.milliseconds(100)
  static let backoffDoublingsMax = 3

  private enum State: Sendable {
    case idle
    case connecting
    case backingOff(until: Instant)
  }

  private enum Phase: Sendable {
    case idle
    case racing
    case using(Int)
  }

  private var states: [State]
  private var failures: [Int]  // The number of consecutive failures of each endpoint.
  private var phase = Phase.idle
  /// The endpoints still to be tried in this round, in order.
  private var queue: [Int] = []
  /// The endpoint to try first in a round: the last one that worked, or its successor if it became unavailable.
  private var first = 0

  init(count: Int) {
    precondition(count > 0)
    states = Array(repeating: .idle, count: count)
    failures = Array(repeating: 0, count: count)
  }

  /// Adds an endpoint after the others.
  mutating func add() {
    states.append(.idle)
    failures.append(0)
  }

  /// Begins the next round with this endpoint.
  mutating func prefer(_ endpoint: Int) { first = endpoint }

  /// Starts a round, unless there is a connection or a round is in progress.
  ///
  /// - Parameter ignoringBackoff: whether to include endpoints that failed just now. Used for a user's command, which
  ///   isn't repeated automatically.
  mutating func begin(at now: Instant, ignoringBackoff: Bool = false) -> [Step] {
    guard case .idle = phase else { return [] }
    phase = .racing
    if ignoringBackoff {
      for index in states.indices { states[index] = .idle }
    }
    return beginRound(at: now)
  }

  /// Uses this endpoint's connection. All other attempts are cancelled.
  mutating func connected(_ endpoint: Int) {
    failures[endpoint] = 0
    for index in states.indices {
      if case .connecting = states[index] { states[index] = .idle }
    }
    phase = .using(endpoint)
    queue = []
    first = endpoint
  }

  mutating func failed(_ endpoint: Int, at now: Instant) -> [Step] {
    backOff(endpoint, at: now)
    guard case .racing = phase else { return [] }
    if let next = tryNext(at: now) { return next }
    return isConnecting ? [.wake(at: earliestBackoffEnd())] : endRound(at: now)
  }

  /// Call this at the time of a `wake` step.
  mutating func wake(at now: Instant) -> [Step] {
    guard case .racing = phase else { return [] }
    if let next = tryNext(at: now) { return next }
    guard isConnecting else { return beginRound(at: now) }
    // An attempt on a silent endpoint takes long to fail. Meanwhile, retry the endpoints whose backoff has ended.
    queue = states.indices.filter { if case .backingOff(let until) = states[$0] { until <= now } else { false } }
    if let next = tryNext(at: now) { return next }
    return isBackingOff ? [.wake(at: earliestBackoffEnd())] : []
  }

  private var isConnecting: Bool { states.contains { if case .connecting = $0 { true } else { false } } }
  private var isBackingOff: Bool { states.contains { if case .backingOff = $0 { true } else { false } } }

  /// Records that the connection broke, or that its server is unavailable. Another endpoint will be tried first.
  ///
  /// - Parameter isOrderly: true if the server only asked for a new connection, which needs no backoff.
  mutating func left(_ endpoint: Int, at now: Instant, isOrderly: Bool = false) {
    guard case .using(endpoint) = phase else { return }
    if !isOrderly { backOff(endpoint, at: now) }
    phase = .idle
    first = (endpoint + 1) % states.count
  }

  /// Stops trying endpoints, because no connection is needed for now.
  mutating func pause() {
    if case .racing = phase { phase = .idle }
  }

  private mutating func backOff(_ endpoint: Int, at now: Instant) {
    let wait = Self.backoff * (1 << min(failures[endpoint], Self.backoffDoublingsMax))
    failures[endpoint] += 1
    states[endpoint] = .backingOff(until: now + wait)
  }

  private mutating func beginRound(at now: Instant) -> [Step] {
    let order = states.indices.map { (first + $0) % states.count }
    let ready = order.filter { isReady($0, at: now) }
    // If all of them are backing off, there is nothing to do but wait.
    guard !ready.isEmpty else { return [.wake(at: earliestBackoffEnd())] }
    queue = ready
    return tryNext(at: now) ?? []
  }

  private mutating func tryNext(at now: Instant) -> [Step]? {
    guard !queue.isEmpty else { return nil }
    let endpoint = queue.removeFirst()
    states[endpoint] = .connecting
    return queue.isEmpty ? [.connect(endpoint)] : [.connect(endpoint), .wake(at: now + Self.stagger)]
  }

  private mutating func endRound(at now: Instant) -> [Step] {
    first = 0
    return [.wake(at: earliestBackoffEnd()), .allFailed]
  }

  private func isReady(_ endpoint: Int, at now: Instant) -> Bool {
    if case .backingOff(let until) = states[endpoint] { return until <= now }
    return true
  }

  /// - Precondition: at least one endpoint is backing off.
  private func earliestBackoffEnd() -> Instant {
    states.compactMap { if case .backingOff(let until) = $0 { until } else { nil } }.min()!
  }
}
