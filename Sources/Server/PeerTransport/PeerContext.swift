import Dispatch
import EtcdServer
import Logging
import NIOCore
import Synchronization

/// Shared by everything that communicates with other members. Used on its event loop only.
final class PeerContext {
  let identity: PeerIdentity
  let caller: HTTPCaller
  let metrics: PeerMetrics
  let logger: Logger
  let files: TemporaryFiles
  let timeouts: PeerTimeouts
  let connectedSince: ConnectionTimes
  /// Nil once the node is gone. Messages are then dropped.
  private(set) var node: (any NetworkNode)?
  private let throttle = LogThrottle()

  init(
    _ node: any NetworkNode, identity: PeerIdentity, caller: HTTPCaller, metrics: PeerMetrics,
    connectedSince: ConnectionTimes, logger: Logger, files: TemporaryFiles, timeouts: PeerTimeouts
  ) {
    self.node = node
    self.identity = identity
    self.caller = caller
    self.metrics = metrics
    self.connectedSince = connectedSince
    self.logger = logger
    self.files = files
    self.timeouts = timeouts
  }

  var loop: any EventLoop { caller.dialer.loop }
  var isClosed: Bool { node == nil }

  func close() {
    node = nil
    caller.close()
  }

  /// Logs a warning, at most once a minute for the same message and member.
  func warn(_ message: Logger.Message, of member: String, _ metadata: Logger.Metadata) {
    guard throttle.isDue("\(message) \(member)") else { return }
    var metadata = metadata
    metadata["local-member-id"] = "\(hexadecimal(identity.memberID))"
    metadata["remote-peer-id"] = "\(member)"
    logger.warning(message, metadata: metadata)
  }
}

/// Limits messages about failed connection attempts, which happen ten times a second, to one a minute.
final class LogThrottle: Sendable {
  private let last = Mutex<[String: NIODeadline]>([:])

  func isDue(_ key: String) -> Bool {
    let now = NIODeadline.now()
    return last.withLock { last in
      if let before = last[key], now - before < .minutes(1) { return false }
      // The key contains text sent by the peer, so the table must be bounded.
      if last.count > 1000 { last = [:] }
      last[key] = now
      return true
    }
  }
}

/// The times since which members are connected. Used on any thread.
final class ConnectionTimes: Sendable {
  private let times = Mutex<[UInt64: ContinuousClock.Instant]>([:])

  subscript(member: UInt64) -> ContinuousClock.Instant? {
    get { times.withLock { $0[member] } }
    set { times.withLock { $0[member] = newValue } }
  }
}

/// Runs blocking file operations in order, off the event loop.
struct FileWork {
  private let loop: any EventLoop
  private let queue: DispatchQueue

  init(_ loop: any EventLoop) {
    self.loop = loop
    queue = DispatchQueue(label: "etch.snapshot-transfer", qos: .utility)
  }

  /// - Parameter then: called on the event loop.
  func run<Value: Sendable>(_ work: @escaping @Sendable () -> Value, then: @escaping (Value) -> Void) {
    let then = NIOLoopBound(then, eventLoop: loop)
    queue.async { [loop] in
      let value = work()
      loop.execute { then.value(value) }
    }
  }
}
