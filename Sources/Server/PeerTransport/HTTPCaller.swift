import EtcdAPI
import GRPCWire
import NIOCore
import NIOHTTP1
import Platform

/// A request to another member whose content and response fit into memory.
struct PeerRequest {
  var method: HTTPMethod
  var path: String
  var headers: [(String, String)] = []
  var contentType = ""
  var content = ByteBuffer()
  /// Whether the request can be repeated safely.
  var isRepeatable = true
}

struct PeerResponse {
  var status: Int
  var headers: HTTPHeaders
  var content = ByteBuffer()

  var text: String { String(buffer: content).trimmingLineBreak }
}

/// An HTTP client for requests to other members, with a pool of idle connections. Used on its event loop only.
final class HTTPCaller {
  typealias Completion = (Result<PeerResponse, PeerFailure>) -> Void

  /// An unused connection is closed after this time. etcd's members close it after 5 s.
  private static let idleTime = TimeAmount.seconds(4)

  private struct Idle {
    let connection: HTTPConnection
    /// Closes the connection after ``idleTime``.
    let timer: Scheduled<Void>
  }

  /// The requests to one URL, of which at most `maxRunning` run at once. A follower forwards every lease renewal to the
  /// leader, so without this limit, clients could use up the follower's file descriptors.
  private struct Queue {
    var running = 0
    var waiting = CircularBuffer<(request: PeerRequest, pending: PendingCall)>()
  }

  let dialer: Dialer
  private let maxRunning: Int
  private var queues: [String: Queue] = [:]  // Keyed by URL.
  private var idle: [String: [Idle]] = [:]  // Keyed by URL.
  private var isClosed = false

  init(_ dialer: Dialer, maxRunning: Int = ConnectionBudget.process.maxRequestsPerPeer) {
    self.dialer = dialer
    self.maxRunning = maxRunning
  }

  /// - Parameter then: called once, within the timeout.
  func call(_ request: PeerRequest, at url: EtcdURL, within timeout: TimeAmount, then: @escaping Completion) {
    let pending = PendingCall(then)
    pending.timer = dialer.loop.assumeIsolated().scheduleTask(in: timeout) { pending.giveUp() }
    queues[url.text, default: Queue()].waiting.append((request, pending))
    startQueuedRequests(for: url)
  }

  private func startQueuedRequests(for url: EtcdURL) {
    while let running = queues[url.text]?.running, running < maxRunning {
      guard let next = queues[url.text]?.waiting.popFirst() else { break }
      if isClosed { next.pending.receiveEnd(.closed) }
      if next.pending.hasEnded { continue }
      queues[url.text]?.running += 1
      next.pending.whenReleased = { [self] in
        queues[url.text]?.running -= 1
        // Deferred, because requests that fail at once would otherwise recurse through the whole queue.
        dialer.loop.assumeIsolated().execute { self.startQueuedRequests(for: url) }
      }
      start(next.request, url, next.pending)
    }
  }

  private func start(_ request: PeerRequest, _ url: EtcdURL, _ pending: PendingCall) {
    if let pooled = idle[url.text]?.popLast() {
      pooled.timer.cancel()
      pooled.connection.whenClosedIdle = nil
      // If a reused connection closes without a response, the peer may or may not have seen the request. So retry only
      // if the request is safe to repeat.
      if request.isRepeatable { pending.retryOnNewConnection = { [self] in dial(request, url, pending) } }
      return send(request, on: pooled.connection, url, pending)
    }
    dial(request, url, pending)
  }

  private func dial(_ request: PeerRequest, _ url: EtcdURL, _ pending: PendingCall) {
    pending.isDialing = true
    dialer.connect(to: url) { [self] result in
      pending.isDialing = false
      switch result {
      case .success(let connection):
        if pending.hasEnded || isClosed {
          connection.close()
          pending.receiveEnd(.closed)
        } else {
          send(request, on: connection, url, pending)
        }
      case .failure(let failure): pending.receiveEnd(failure)
      }
    }
  }

  func close() {
    isClosed = true
    for pooled in idle.values.joined() { pooled.connection.close() }
    idle = [:]
  }

  private func send(_ request: PeerRequest, on connection: HTTPConnection, _ url: EtcdURL, _ pending: PendingCall) {
    pending.connection = connection
    pending.whenReusable = { [weak self] in self?.returnToPool(connection, url) }
    var headers = request.headers
    let size = request.content.readableBytes
    if size > 0 || request.method == .POST { headers.append(("Content-Length", "\(size)")) }
    if !request.contentType.isEmpty { headers.append(("Content-Type", request.contentType)) }
    connection.begin(request.method, request.path, headers, receiver: pending)
    if size > 0 { connection.write(request.content) }
    connection.endRequest()
  }

  private func returnToPool(_ connection: HTTPConnection, _ url: EtcdURL) {
    guard connection.isIdle else { return }
    if isClosed { return connection.close() }
    let timer = dialer.loop.assumeIsolated().scheduleTask(in: Self.idleTime) { connection.close() }
    idle[url.text, default: []].append(Idle(connection: connection, timer: timer))
    connection.whenClosedIdle = { [weak self, unowned connection] in
      timer.cancel()
      self?.idle[url.text]?.removeAll { $0.connection === connection }
    }
  }

  /// Tracks one request from queueing to completion, and collects its response.
  private final class PendingCall: ResponseReceiver {
    private var then: Completion?
    private var response: PeerResponse?
    var connection: HTTPConnection?
    var timer: Scheduled<Void>?
    /// Called once instead of a failure if a reused connection ends without any response.
    var retryOnNewConnection: (() -> Void)?
    /// Called when the connection can be used again.
    var whenReusable: (() -> Void)?
    /// Called once the request no longer uses a socket. Dialing can outlast the request's timeout.
    var whenReleased: (() -> Void)?
    var isDialing = false

    init(_ then: @escaping Completion) { self.then = then }

    var contentLimit: SizeLimit? { .standard }
    var hasEnded: Bool { then == nil }

    func receive(_ head: HTTPResponseHead) {
      response = PeerResponse(status: Int(head.status.code), headers: head.headers)
    }

    func receive(_ part: ByteBuffer) {
      response?.content.writeImmutableBuffer(part)
    }

    func giveUp() {
      let connection = connection
      retryOnNewConnection = nil
      receiveEnd(.silent)
      connection?.close()
    }

    func receiveEnd(_ failure: PeerFailure?) {
      let retry = retryOnNewConnection.take()
      if let retry, failure != nil, response == nil { return retry() }
      timer?.cancel()
      let completion = then.take()
      let reuseConnection = whenReusable.take()
      connection = nil
      if failure == nil { reuseConnection?() }
      // A request that is still dialing keeps its place among the running ones. `dial` calls this method again later.
      if !isDialing, let release = whenReleased.take() { release() }
      if let response, failure == nil {
        completion?(.success(response))
      } else {
        completion?(.failure(failure ?? .closed))
      }
    }
  }
}

extension String {
  /// Without the line break that Go adds to the text of an error.
  fileprivate var trimmingLineBreak: String { hasSuffix("\n") ? String(dropLast()) : self }
}
