import EtcdServer
import EtcdServices
import Foundation
import GRPCWire
import NIOCore
import Synchronization
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(5))) struct ServerRuntimeTests {
  @Test("The event loop of a single connection commits by itself")
  func singleConnection() async throws {
    let connections = OpenConnections()
    let served = try await ServedNode.start(openConnections: connections)
    let runtime = ServerRuntime(connections, on: HandClock())
    let first = try await RawPeer.connect(served.address)
    let loop = try #require(connections.onlyLoop)
    #expect(try await loop.commitsItself(runtime))
    let second = try await RawPeer.connect(served.address)
    #expect(try await !loop.commitsItself(runtime))
    second.connection.close(graceful: false)
    try await eventually { connections.onlyLoop != nil }
    #expect(try await loop.commitsItself(runtime))
    first.connection.close(graceful: false)
    try await served.stop()
  }

  @Test("Other commits all run on one thread, even while the system's threads are busy")
  func oneThread() async throws {
    let runtime = ServerRuntime(OpenConnections())
    var threads: Set<Int> = []
    for _ in 0..<200 {
      runtime.run(on: .reads) {}
      threads.insert(
        try await awaitCallback { done in
          runtime.run(on: .commit) { done(pthread_self().hashValue) }
        })
    }
    #expect(threads.count == 1)
  }

  @Test("A slow disk doesn't hold up the event loop again")
  func slowDisk() async throws {
    let connections = OpenConnections()
    let served = try await ServedNode.start(openConnections: connections)
    let clock = HandClock()
    let runtime = ServerRuntime(connections, on: clock)
    let client = try await RawPeer.connect(served.address)
    let loop = try #require(connections.onlyLoop)
    #expect(try await loop.commitsItself(runtime) { clock.advance(by: .milliseconds(50)) })
    #expect(try await !loop.commitsItself(runtime))
    clock.advance(by: .seconds(10))
    #expect(try await loop.commitsItself(runtime))
    client.connection.close(graceful: false)
    try await served.stop()
  }
}

extension EventLoop {
  /// Whether a commit that this event loop asks for runs on it.
  fileprivate func commitsItself(
    _ runtime: ServerRuntime, _ commit: @escaping @Sendable () -> Void = {}
  ) async throws -> Bool {
    let isHere = try await awaitCallback { done in
      execute {
        runtime.run(on: .commit) {
          commit()
          done(self.inEventLoop)
        }
      }
    }
    // Waits until the runtime has measured the time.
    try? await submit {}.get()
    return isHere
  }
}

/// A clock that is set by hand, with real threads.
private final class HandClock: NodeRuntime {
  private let threads = SystemRuntime()
  private let time = Mutex(Duration.zero)

  var now: Duration { time.withLock { $0 } }

  func advance(by step: Duration) { time.withLock { $0 += step } }

  func after(_ delay: Duration, _ work: @escaping @Sendable () -> Void) { threads.after(delay, work) }

  func run(on lane: NodeLane, _ work: @escaping @Sendable () -> Void) { threads.run(on: lane, work) }
}
