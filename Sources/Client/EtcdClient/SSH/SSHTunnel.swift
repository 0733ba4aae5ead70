import EtcdAPI
import GRPCWire
import NIOCore
import NIOPosix
import Platform
import Synchronization

/// Carries any number of connections over one login of the system's `ssh`.
///
/// If ssh has ended, the next connection starts it again. ssh is stopped when the tunnel is released.
package final class SSHTunnel: Tunnel, Equatable {
  private struct Reference {
    weak var tunnel: SSHTunnel?
  }

  private struct State {
    var process: SSHProcess?
    /// The time between a failed login and the next. It grows, because servers ban clients that fail often.
    var retryDelay = Duration.zero
  }

  private static let tunnels = Mutex<[String: Reference]>([:])
  private static let longestRetryDelay = Duration.seconds(30)

  /// `[USER@]HOST` or `ssh://[USER@]HOST[:PORT]`.
  package let destination: String
  private let state = Mutex(State())

  private init(destination: String) { self.destination = destination }

  deinit { state.withLock { $0.process }?.stop() }

  /// Returns the tunnel that all users of this destination share. It makes no connection.
  package static func to(_ destination: String) throws(EtcdError) -> SSHTunnel {
    try validate(destination)
    return tunnels.withLock { tunnels in
      let tunnel = tunnels[destination]?.tunnel ?? SSHTunnel(destination: destination)
      tunnels[destination] = Reference(tunnel: tunnel)
      return tunnel
    }
  }

  package static func == (first: SSHTunnel, second: SSHTunnel) -> Bool { first === second }

  /// Rejects unusual characters, because ssh inserts the user and host into shell commands such as ProxyCommand.
  private static func validate(_ destination: String) throws(EtcdError) {
    let scheme = "ssh://"
    let message = "'\(destination)' is not a valid SSH destination"
    let parts = destination.trimmingPrefix(scheme).split(separator: "@", omittingEmptySubsequences: false)
    let isValid = parts.allSatisfy { part in
      !part.isEmpty && !part.hasPrefix("-") && part.allSatisfy { $0.isLetter || $0.isNumber || "._-+:[]%".contains($0) }
    }
    guard isValid, let host = parts.last else {
      throw EtcdError(
        .invalidArgument, message,
        remedy: "use HOST, USER@HOST or ssh://USER@HOST:PORT, and put other options in ~/.ssh/config")
    }
    if !destination.hasPrefix(scheme), host.count(where: { $0 == ":" }) == 1 {
      throw EtcdError(
        .invalidArgument, message, cause: "a destination that includes a port must be an ssh:// URL",
        remedy: "use \(scheme)\(destination) to set the SSH port, or --endpoints to set etcd's port")
    }
  }

  /// Logs in unless ssh is connected. This login may prompt the user, so nothing else may be reading the terminal.
  package func logIn() async throws(EtcdError) {
    let process = process(isInteractive: true, on: try RemoteEtcd.sharedExecutor().loop)
    do {
      _ = try await process.controlSocket.getUnlessCancelled()
    } catch {
      // Stop the login, and wait until it has restored the terminal.
      if !process.isConnected { process.stop() }
      _ = try? await process.controlSocket.get()
      throw explain(error, as: "cannot connect to \(destination) with ssh")
    }
  }

  package func connect(
    to address: NetworkAddress, on loop: any EventLoop, timeout: Duration
  ) -> EventLoopFuture<any Channel> {
    openChannel(for: .connection(address), on: loop, timeout: timeout)
  }

  /// - Parameter timeout: limits the wait for the login, and then for the channel. A login that exceeds it continues.
  func openChannel(
    for purpose: SSHChannelHandler.Purpose, on loop: any EventLoop, timeout: Duration
  ) -> EventLoopFuture<any Channel> {
    let process = process(isInteractive: false, on: loop)
    let loggedIn = process.controlSocket.hop(to: loop).failing(after: timeout, with: SSHFailure.loginTimedOut)
    return loggedIn.flatMap { connections in
      let connection: SSHControlConnections.Connection
      do {
        connection = try connections.take()
      } catch {
        // If a cleanup of temporary files has removed the socket, stop ssh, so that a later connection restarts it.
        if (error as? IOError)?.errnoCode == ENOENT { process.stop() }
        return loop.makeFailedFuture(SSHFailure.lost)
      }
      // Give NIO a duplicate to close, so that the connection can be reused.
      let copy = dup(connection.descriptor)
      guard copy >= 0 else {
        // Don't pool a new connection, because it hasn't been switched to proxy mode yet.
        defer { connections.release(connection, isReusable: !connection.isNew) }
        return loop.makeFailedFuture(IOError(errnoCode: errno, reason: "dup"))
      }
      let opened = loop.makePromise(of: (any Channel).self)
      ClientBootstrap(group: loop).withConnectedSocket(copy).whenComplete { result in
        do {
          let handler = SSHChannelHandler(purpose, isFirst: connection.isNew, timeout: timeout, opened: opened) {
            connections.release(connection, isReusable: $0)
          }
          try result.get().pipeline.syncOperations.addHandler(handler)
        } catch {
          connections.release(connection, isReusable: false)
          opened.fail(SSHFailure.lost)
        }
      }
      return opened.futureResult
    }
  }

  func explain(_ error: any Error, as message: String) -> EtcdError {
    if error is CancellationError || error as? SSHFailure == .cancelled { return .cancelled }
    let failure = ConnectionFailure(error as? SSHFailure ?? .lost, through: destination)
    var explained = EtcdError(.unavailable, message, cause: failure.cause, remedy: failure.remedy)
    explained.connectionProblem = failure.kind
    return explained
  }

  /// Returns the running process, a new one, or the one that failed if it is too early to try again.
  private func process(isInteractive: Bool, on loop: any EventLoop) -> SSHProcess {
    state.withLock { state in
      if let process = state.process {
        switch process.phase {
        case .connected: return process
        case .loggingIn:
          let mustRestartToPrompt = isInteractive && !process.isInteractive
          guard mustRestartToPrompt else { return process }
          process.stop()
        case .failed(let failure, let time):
          var isRetryDue = .now >= time + state.retryDelay
          if case .needsAnswer = failure { isRetryDue = false }  // Only an interactive login can get past the prompt.
          guard isRetryDue || isInteractive else { return process }
          state.retryDelay = min(state.retryDelay * 1.5 + .milliseconds(500), Self.longestRetryDelay)
        case .disconnected: state.retryDelay = .zero
        }
      }
      let process = SSHProcess(to: destination, isInteractive: isInteractive, on: loop)
      state.process = process
      return process
    }
  }
}
