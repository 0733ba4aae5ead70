import NIOCore
import Platform
import Synchronization

/// One run of `ssh`, from its login to its end, supervised by a thread of its own.
final class SSHProcess: Sendable {
  enum Phase {
    case loggingIn
    case connected
    case failed(SSHFailure, at: ContinuousClock.Instant)
    case disconnected
  }

  private struct State {
    var phase = Phase.loggingIn
    var isStopped = false
    /// Set only while ssh is connected.
    var sessionLeader: pid_t?
  }

  /// Whether the login may use the user's terminal.
  let isInteractive: Bool
  /// The connections to ssh's control socket, available once ssh has logged in. Fails with an ``SSHFailure``.
  let controlSocket: EventLoopFuture<SSHControlConnections>
  private let state = Mutex(State())

  init(to destination: String, isInteractive: Bool, on loop: any EventLoop) {
    let loggedIn = loop.makePromise(of: SSHControlConnections.self)
    self.isInteractive = isInteractive
    controlSocket = loggedIn.futureResult
    do {
      try startDedicatedThread { self.run(to: destination, loggedIn) }
    } catch {
      fail(loggedIn, with: .notStarted(reason: error.description))
    }
  }

  var phase: Phase { state.withLock { $0.phase } }

  var isConnected: Bool {
    if case .connected = phase { true } else { false }
  }

  func stop() {
    state.withLock { state in
      state.isStopped = true
      if let leader = state.sessionLeader { kill(leader, SIGTERM) }
    }
  }

  private func run(to destination: String, _ loggedIn: EventLoopPromise<SSHControlConnections>) {
    do throws(SSHFailure) {
      let session = try SSHSession(to: destination)
      defer { session.end() }
      var login = SSHLogin(session, to: destination, isInteractive: isInteractive)
      try login.wait { state.withLock { $0.isStopped } }
      let isStopped = state.withLock { state in
        state.phase = .connected
        state.sessionLeader = session.leader
        return state.isStopped
      }
      loggedIn.succeed(SSHControlConnections(path: session.socketPath))
      if !isStopped { session.waitForEnd() }
      state.withLock { $0 = State(phase: .disconnected) }
    } catch {
      fail(loggedIn, with: error)
    }
  }

  private func fail(_ loggedIn: EventLoopPromise<SSHControlConnections>, with failure: SSHFailure) {
    state.withLock { $0.phase = .failed(failure, at: .now) }
    loggedIn.fail(failure)
  }
}
