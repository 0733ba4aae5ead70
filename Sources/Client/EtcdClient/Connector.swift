import EtcdAPI
import GRPCWire
import NIOCore
import Synchronization

/// Maintains a connection to one of several endpoints. It performs the steps that an ``EndpointBalancer`` chooses.
final class Connector: Sendable {
  /// An established connection, with its endpoint and that endpoint's index in the balancer.
  struct Live: Sendable {
    let endpoint: Endpoint
    let index: Int
    let connection: GRPCConnection
  }

  /// How long a caller waits for a connection if all endpoints have failed.
  enum WaitPolicy: Sendable {
    /// Until its deadline, because a server that was connected once is expected to return.
    case untilDeadline
    /// Only until every endpoint has been tried once.
    case oneRound
  }

  private struct Waiter {
    let continuation: CheckedContinuation<Result<Live, EtcdError>, Never>
    let waitPolicy: WaitPolicy
    var timer: Scheduled<Void>?
    /// Reports a long wait to the observer.
    var reportTimer: Scheduled<Void>?
  }

  private struct State {
    /// The given endpoints, then every failover endpoint seen so far. The balancer refers to them by index.
    var endpoints: [Endpoint]
    var balancer: EndpointBalancer
    var live: Live?
    var lastEndpoint: Endpoint?
    var attempts: [Int: Task<Void, Never>] = [:]  // The connection attempts in progress, by endpoint index.
    var histories: [Int: DialHistory] = [:]
    var waiters: [UInt64: Waiter] = [:]
    var lastWaiterID: UInt64 = 0
    var retryTimer: Scheduled<Void>?
    var hasConnected = false
    var hasReportedWait = false
    var isClosed = false

    var failures: [Int: ConnectionFailure] { histories.compactMapValues { $0.failure(at: .now) } }

    mutating func add(_ others: [Endpoint]) {
      for endpoint in others where !endpoints.contains(endpoint) {
        endpoints.append(endpoint)
        balancer.add()
      }
    }
  }

  let given: [Endpoint]  // The endpoints that the user specified.
  let failoverEndpoints: FailoverEndpoints?
  private let dialer: MemberDialer
  private let waitObserver: RemoteEtcd.WaitObserver?
  private let state: Mutex<State>

  init(
    _ given: [Endpoint], dialer: MemberDialer, waitObserver: RemoteEtcd.WaitObserver?,
    failoverEndpoints: FailoverEndpoints? = nil
  ) {
    self.given = given
    self.failoverEndpoints = failoverEndpoints
    self.dialer = dialer
    self.waitObserver = waitObserver
    state = Mutex(State(endpoints: given, balancer: EndpointBalancer(count: given.count)))
  }

  /// The endpoints that may be used now.
  var endpoints: [Endpoint] { given + (failoverEndpoints?.endpoints ?? []) }

  var canFailOver: Bool { given.count > 1 || failoverEndpoints?.endpoints.isEmpty == false }

  /// The endpoint of the current connection, or of the last one.
  var lastEndpoint: Endpoint? { state.withLock { $0.lastEndpoint } }

  /// The current connection if it accepts calls.
  var live: Live? {
    state.withLock { state in
      guard let live = state.live, live.connection.isOpen else { return nil }
      return live
    }
  }

  /// Returns the current connection, or waits for a new one.
  ///
  /// - Parameters:
  ///   - deadline: no time limit if nil.
  ///   - waitPolicy: if nil, `oneRound` before the first connection and `untilDeadline` afterwards.
  func connection(
    until deadline: ContinuousClock.Instant?, _ waitPolicy: WaitPolicy? = nil
  ) async throws(EtcdError) -> Live {
    if let live { return live }
    let id = state.withLock { state in
      state.lastWaiterID += 1
      return state.lastWaiterID
    }
    let result = await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in addWaiter(id, until: deadline, waitPolicy, continuation) }
    } onCancel: {
      failWaiter(id, with: .cancelled)
    }
    return try result.get()
  }

  /// Gives up a connection whose server is unavailable, so that another endpoint is tried first. Open calls continue.
  ///
  /// - Parameter isDead: true if the connection is unusable, so that it is closed even if there is no other endpoint.
  func leave(_ live: Live, isDead: Bool = false) {
    guard canFailOver || isDead else { return }
    let endpoints = endpoints
    state.withLock { state in
      state.add(endpoints)
      guard state.live?.connection === live.connection else { return }
      state.live = nil
      state.balancer.left(live.index, at: .now, isOrderly: live.connection.isRetired)
    }
    live.connection.close(graceful: true)
  }

  /// Leaves the current connection, and tries this endpoint first.
  func leave(for endpoint: Endpoint) {
    let endpoints = endpoints
    let left: Live? = state.withLock { state in
      state.add(endpoints)
      let left = state.live.take()
      if let left { state.balancer.left(left.index, at: .now) }
      if let index = state.endpoints.firstIndex(of: endpoint) { state.balancer.prefer(index) }
      return left
    }
    left?.connection.close(graceful: true)
  }

  func close() {
    let (live, attempts, waiters) = state.withLock { state in
      defer {
        state.live = nil
        state.attempts = [:]
        state.waiters = [:]
        state.isClosed = true
        state.retryTimer?.cancel()
      }
      return (state.live, state.attempts, state.waiters)
    }
    live?.connection.close(graceful: false)
    for attempt in attempts.values { attempt.cancel() }
    for waiter in waiters.values { resume(waiter, .failure(.closedLocally)) }
  }

  // MARK: Waiters

  private func addWaiter(
    _ id: UInt64, until deadline: ContinuousClock.Instant?, _ waitPolicy: WaitPolicy?,
    _ continuation: CheckedContinuation<Result<Live, EtcdError>, Never>
  ) {
    let now = ContinuousClock.now
    let endpoints = endpoints
    let steps: [EndpointBalancer.Step] = state.withLock { state in
      state.add(endpoints)
      if state.isClosed {
        continuation.resume(returning: .failure(.closedLocally))
        return []
      }
      if let live = state.live {
        if live.connection.isOpen {
          continuation.resume(returning: .success(live))
          return []
        }
        state.live = nil
        state.balancer.left(live.index, at: now, isOrderly: live.connection.isRetired)
      }
      var waiter = Waiter(
        continuation: continuation, waitPolicy: waitPolicy ?? (state.hasConnected ? .untilDeadline : .oneRound))
      if let deadline {
        waiter.timer = dialer.loop.scheduleTask(in: TimeAmount(max(.zero, deadline - now))) { self.timeOut(id) }
      }
      if let waitObserver {
        let mayWaitLongEnough = if let deadline { deadline - now > waitObserver.reportDelay } else { true }
        if mayWaitLongEnough {
          waiter.reportTimer = dialer.loop.scheduleTask(in: TimeAmount(waitObserver.reportDelay)) {
            self.reportWait(of: id)
          }
        }
      }
      state.waiters[id] = waiter
      return state.balancer.begin(at: now, ignoringBackoff: waiter.waitPolicy == .oneRound)
    }
    perform(steps)
    // If the task was cancelled before the waiter was added, its cancellation handler didn't find it.
    if Task.isCancelled { failWaiter(id, with: .cancelled) }
  }

  private func failWaiter(_ id: UInt64, with error: EtcdError) {
    if let waiter = state.withLock({ $0.waiters.removeValue(forKey: id) }) { resume(waiter, .failure(error)) }
  }

  private func timeOut(_ id: UInt64) {
    let failures = state.withLock { $0.failures }
    failWaiter(id, with: combined(failures))
  }

  private func reportWait(of id: UInt64) {
    let failures: [Int: ConnectionFailure]? = state.withLock { state in
      guard state.waiters[id] != nil, !state.hasReportedWait else { return nil }
      state.hasReportedWait = true
      return state.failures
    }
    if let failures { waitObserver?.report(combined(failures)) }
  }

  private func resume(_ waiter: Waiter, _ result: Result<Live, EtcdError>) {
    waiter.timer?.cancel()
    waiter.reportTimer?.cancel()
    waiter.continuation.resume(returning: result)
  }

  // MARK: The balancer's steps

  private func perform(_ steps: [EndpointBalancer.Step]) {
    for step in steps {
      switch step {
      case .connect(let index): dial(index)
      case .wake(let time): wake(at: time)
      case .allFailed: endRound()
      }
    }
  }

  private func wake(at time: ContinuousClock.Instant) {
    let delay = TimeAmount(max(.zero, time - .now))
    state.withLock { state in
      state.retryTimer?.cancel()
      guard !state.isClosed else { return }
      state.retryTimer = dialer.loop.scheduleTask(in: delay) { [weak self] in
        guard let self else { return }
        let steps: [EndpointBalancer.Step] = self.state.withLock { state in
          if !state.waiters.isEmpty { return state.balancer.wake(at: .now) }
          state.balancer.pause()
          return []
        }
        self.perform(steps)
      }
    }
  }

  private func dial(_ index: Int) {
    let endpoint = state.withLock { $0.endpoints[index] }
    let attempt = Task(executorPreference: dialer.executor) { [weak self, dialer, failoverEndpoints] in
      let progress: MemberDialer.Progress = { [weak self] in self?.dialled(index, $0) }
      do throws(ConnectionFailure) {
        let connection =
          if let failoverEndpoints {
            try await failoverEndpoints.connect(to: endpoint, progress: progress)
          } else {
            try await dialer.connect(to: endpoint, progress: progress)
          }
        self?.connected(Live(endpoint: endpoint, index: index, connection: connection))
      } catch {
        self?.failed(index, error)
      }
    }
    state.withLock { state in
      if state.isClosed || state.live != nil { attempt.cancel() } else { state.attempts[index] = attempt }
    }
  }

  /// Records that the endpoint has accepted a TCP connection, and the failure to report if it then stays silent.
  private func dialled(_ index: Int, _ timeoutFailure: ConnectionFailure) {
    state.withLock { state in
      if state.live == nil { state.histories[index, default: DialHistory()].dialled(timeoutFailure: timeoutFailure) }
    }
  }

  /// Hands the first connection to the waiters and cancels the other attempts. A later connection is closed.
  private func connected(_ live: Live) {
    let race: (waiters: [Waiter], losers: [Task<Void, Never>], endsReportedWait: Bool)? = state.withLock { state in
      guard !state.isClosed, state.live == nil else { return nil }
      defer {
        state.hasReportedWait = false
        state.waiters = [:]
        state.attempts = [:]
        state.histories = [:]
      }
      state.balancer.connected(live.index)
      state.live = live
      state.lastEndpoint = live.endpoint
      state.hasConnected = true
      state.attempts[live.index] = nil
      state.retryTimer?.cancel()
      return (Array(state.waiters.values), Array(state.attempts.values), state.hasReportedWait)
    }
    guard let race else { return live.connection.close(graceful: true) }
    if race.endsReportedWait { waitObserver?.report(nil) }
    for loser in race.losers { loser.cancel() }
    for waiter in race.waiters { resume(waiter, .success(live)) }
  }

  private func failed(_ index: Int, _ failure: ConnectionFailure) {
    let steps: [EndpointBalancer.Step] = state.withLock { state in
      state.attempts[index] = nil
      guard !state.isClosed, state.live == nil else { return [] }
      state.histories[index, default: DialHistory()].failed(failure, at: .now)
      return state.balancer.failed(index, at: .now)
    }
    perform(steps)
  }

  private func endRound() {
    let (oneRoundWaiters, failures) = state.withLock { state in
      let oneRoundWaiters = state.waiters.filter { $0.value.waitPolicy == .oneRound }
      for id in oneRoundWaiters.keys { state.waiters[id] = nil }
      if state.waiters.isEmpty {
        state.retryTimer?.cancel()
        state.balancer.pause()
      }
      return (oneRoundWaiters.values, state.failures)
    }
    guard !oneRoundWaiters.isEmpty else { return }
    let error = combined(failures)
    for waiter in oneRoundWaiters { resume(waiter, .failure(error)) }
  }

  private func combined(_ failures: [Int: ConnectionFailure]) -> EtcdError {
    let tried = state.withLock { $0.endpoints }
    let usable = endpoints
    return ConnectionFailure.combined(
      tried.indices.filter { usable.contains(tried[$0]) }.map { (tried[$0], failures[$0] ?? .silent) })
  }
}

extension EtcdError {
  static let closedLocally = EtcdError(.cancelled, "the client was closed")
}
