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

/// Makes requests, and keeps connections for the next ones. Used on its event loop only.
final class HTTPCaller {
  typealias Completion = (Result<PeerResponse, PeerFailure>) -> Void

  /// An unused connection is closed after this time. etcd's members close it after 5 s.
  private static let idleTime = TimeAmount.seconds(4)

  private struct Idle {
    let connection: HTTPConnection
    /// Closes the connection after ``idleTime``.
    let timer: Scheduled<Void>
  }

  /// The requests to one URL. A follower forwards every lease renewal to the leader, so without a limit its clients
  /// could make it use up its file descriptors.
  private struct Queue {
    var running = 0
    var waiting = CircularBuffer<(request: PeerRequest, answer: Answer)>()
  }

  let dialer: Dialer
  private let maxRunning: Int
  /// Keyed by URL.
  private var queues: [String: Queue] = [:]
  /// Keyed by URL.
  private var idle: [String: [Idle]] = [:]
  private var isClosed = false

  init(_ dialer: Dialer, maxRunning: Int = ConnectionBudget.process.maxRequestsPerPeer) {
    self.dialer = dialer
    self.maxRunning = maxRunning
  }

  /// - Parameter then: called once, within the timeout.
  func call(_ request: PeerRequest, at url: EtcdURL, within timeout: TimeAmount, then: @escaping Completion) {
    let answer = Answer(then)
    answer.timer = dialer.loop.assumeIsolated().scheduleTask(in: timeout) { answer.giveUp() }
    queues[url.text, default: Queue()].waiting.append((request, answer))
    startWaiting(for: url)
  }

  private func startWaiting(for url: EtcdURL) {
    while let running = queues[url.text]?.running, running < maxRunning {
      guard let next = queues[url.text]?.waiting.popFirst() else { break }
      if isClosed { next.answer.receiveEnd(.closed) }
      if next.answer.hasEnded { continue }
      queues[url.text]?.running += 1
      next.answer.whenReleased = { [self] in
        queues[url.text]?.running -= 1
        // Deferred, because requests that fail at once would otherwise recurse through the whole queue.
        dialer.loop.assumeIsolated().execute { self.startWaiting(for: url) }
      }
      start(next.request, url, next.answer)
    }
  }

  private func start(_ request: PeerRequest, _ url: EtcdURL, _ answer: Answer) {
    if let kept = idle[url.text]?.popLast() {
      kept.timer.cancel()
      kept.connection.whenClosedIdle = nil
      // If a reused connection closes without a response, the peer may or may not have seen the request. So retry only
      // if the request is safe to repeat.
      if request.isRepeatable { answer.retryOnNewConnection = { [self] in dial(request, url, answer) } }
      return send(request, on: kept.connection, url, answer)
    }
    dial(request, url, answer)
  }

  private func dial(_ request: PeerRequest, _ url: EtcdURL, _ answer: Answer) {
    answer.isDialing = true
    dialer.connect(to: url) { [self] result in
      answer.isDialing = false
      switch result {
      case .success(let connection):
        if answer.hasEnded || isClosed {
          connection.close()
          answer.receiveEnd(.closed)
        } else {
          send(request, on: connection, url, answer)
        }
      case .failure(let failure): answer.receiveEnd(failure)
      }
    }
  }

  func close() {
    isClosed = true
    for kept in idle.values.joined() { kept.connection.close() }
    idle = [:]
  }

  private func send(_ request: PeerRequest, on connection: HTTPConnection, _ url: EtcdURL, _ answer: Answer) {
    answer.connection = connection
    answer.whenDone = { [weak self] in self?.keep(connection, url) }
    var headers = request.headers
    let size = request.content.readableBytes
    if size > 0 || request.method == .POST { headers.append(("Content-Length", "\(size)")) }
    if !request.contentType.isEmpty { headers.append(("Content-Type", request.contentType)) }
    connection.begin(request.method, request.path, headers, receiver: answer)
    if size > 0 { connection.write(request.content) }
    connection.endRequest()
  }

  private func keep(_ connection: HTTPConnection, _ url: EtcdURL) {
    guard connection.isIdle else { return }
    if isClosed { return connection.close() }
    let timer = dialer.loop.assumeIsolated().scheduleTask(in: Self.idleTime) { connection.close() }
    idle[url.text, default: []].append(Idle(connection: connection, timer: timer))
    connection.whenClosedIdle = { [weak self, unowned connection] in
      timer.cancel()
      self?.idle[url.text]?.removeAll { $0.connection === connection }
    }
  }

  /// Collects a response.
  private final class Answer: ResponseReceiver {
    private var then: Completion?
    private var response: PeerResponse?
    var connection: HTTPConnection?
    var timer: Scheduled<Void>?
    /// Called once instead of a failure if a reused connection ends without any response.
    var retryOnNewConnection: (() -> Void)?
    /// Called when the connection can be used again.
    var whenDone: (() -> Void)?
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
      let reuseConnection = whenDone.take()
      connection = nil
      if failure == nil { reuseConnection?() }
      if !isDialing { whenReleased.take()?() }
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
