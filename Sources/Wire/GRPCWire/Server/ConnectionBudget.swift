import Platform
import Synchronization

/// Divides a process's file descriptors, so that incoming connections cannot take them all.
///
///     | in use at startup | reserve | clients | peers | metrics | shared by all ports |
///
/// The reserve is for the write-ahead log, checkpoints, certificates and outgoing connections to peers. Dispatch needs
/// it too: on Linux, its thread pool monitor opens files in /proc, and crashes the process if that fails.
public final class ConnectionBudget: Sendable {
  /// What a port serves. Each kind has a guaranteed share, so that idle clients can't lock out peers or health checks.
  public enum PortKind: Sendable, CaseIterable {
    case client, peer, metrics
  }

  private struct State {
    var connections: [PortKind: Int] = [:]
    var otherDescriptors = 0
    var waiters: [ObjectIdentifier: @Sendable () -> Void] = [:]
  }

  /// The budget of all listeners. Its first use raises the soft limit of open files.
  public static let process = ConnectionBudget(limit: ResourceLimit.raiseOpenFiles())

  /// The number of files that the process may open.
  public let limit: Int
  private let state = Mutex(State())

  init(limit: Int) { self.limit = limit }

  /// The number of concurrent requests to one peer that the reserve allows. Each needs its own connection.
  public var maxRequestsPerPeer: Int { max(8, limit / 64) }

  /// The most event loops to start. Each uses up to three descriptors, so one per core could exhaust a low limit.
  public var maxEventLoops: Int { max(1, limit / 64) }

  /// The number of connections that a listener accepts between checks of the budget, so it can overshoot by as many.
  var acceptBatchSize: UInt { limit >= 4096 ? 4 : 1 }

  /// A base amount, plus descriptors for requests to two peers: the leader and, after an election, the previous leader.
  private var reserve: Int { min(64, limit / 4) + 2 * maxRequestsPerPeer }

  private func guaranteedShare(of kind: PortKind) -> Int {
    switch kind {
    case .client, .peer: min(32, limit / 8)
    case .metrics: min(8, limit / 16)
    }
  }

  /// Accounts for descriptors that aren't connections, such as inherited ones and those of event loops.
  func update(openDescriptors count: Int) {
    state.withLock { $0.otherDescriptors = max(0, count - $0.connections.values.reduce(0, +)) }
  }

  /// Whether a port may accept another connection. If not, `retry` is called once, when any connection closes.
  func hasRoom(for kind: PortKind, waiter: ObjectIdentifier, retry: @escaping @Sendable () -> Void) -> Bool {
    state.withLock { state in
      if state.connections[kind, default: 0] < guaranteedShare(of: kind) { return true }
      var committed = state.otherDescriptors + reserve  // The descriptors that are in use or set aside.
      for kind in PortKind.allCases { committed += max(state.connections[kind, default: 0], guaranteedShare(of: kind)) }
      if committed < limit { return true }
      state.waiters[waiter] = retry
      return false
    }
  }

  func removeWaiter(_ waiter: ObjectIdentifier) { state.withLock { $0.waiters[waiter] = nil } }

  func connectionOpened(_ kind: PortKind) { state.withLock { $0.connections[kind, default: 0] += 1 } }

  func connectionClosed(_ kind: PortKind) {
    let waiters = state.withLock { state in
      state.connections[kind, default: 0] -= 1
      return exchange(&state.waiters, with: [:])
    }
    for retry in waiters.values { retry() }
  }
}
