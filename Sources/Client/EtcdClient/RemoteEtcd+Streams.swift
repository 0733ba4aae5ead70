import EtcdAPI
import GRPCWire
import NIOCore
import Platform
import SwiftProtobuf
import Synchronization

extension RemoteEtcd {
  public func snapshot(
    _ request: SnapshotRequest, at endpoint: String
  ) async throws(EtcdError) -> ResponseStream<SnapshotResponse> {
    try await responses(to: request, of: RPCs.snapshot, at: endpoint)
  }

  /// Reads a range with `RangeStream`, and joins the parts into one response.
  public func rangeInParts(_ request: RangeRequest) async throws(EtcdError) -> RangeResponse {
    // Don't stream a read with only a sort target: etcd 3.7.1 sorts each part separately, and repeats or skips keys.
    if request.sortOrder == .none, request.sortTarget != .key { return try await range(request) }
    let parts = try await responses(to: request, of: RPCs.rangeStream, at: nil)
    var pairs: [KeyValue] = []
    // Only the last part has a header and the count.
    var last = RangeResponse()
    let limit = SizeLimit.remaining()
    var room = limit.bytes
    while let part = try await parts.next() {
      last = part.rangeResponse
      // Count the bytes twice, because printing copies them.
      for kv in last.kvs { room -= 2 * (kv.key.count + kv.value.count) + bytesPerPair }
      if room < 0 {
        parts.cancel()
        throw .responseTooLarge(for: limit)
      }
      pairs += last.kvs
    }
    if Task.isCancelled { throw .cancelled }
    last.kvs = pairs
    return last
  }

  /// Returns the keys of a read as they arrive, and then a part without keys that has the header, `more` and the count.
  /// Each fragment of the answer must come within the time limit of a call.
  ///
  /// - Parameters:
  ///   - isStreamed: calls etcd's `RangeStream` instead of `Range`.
  ///   - window: the bytes that the server may send ahead.
  public func parts(
    of request: RangeRequest, isStreamed: Bool, window: Int
  ) async throws(EtcdError) -> ResponseStream<RangeResponse> {
    let (fragments, endpoint) = try await open(
      isStreamed ? RPCs.rangeStream.method : RPCs.range.method, with: request.encoded(), at: nil,
      expecting: .unbounded(window: window), eachWithin: commandTimeout)
    let decoder = Mutex<RangeDecoder?>(RangeDecoder(isNested: isStreamed))  // nil once finished or cancelled
    return ResponseStream { () async throws(EtcdError) -> RangeResponse? in
      while true {
        let fragment = try await fragments.next()
        do {
          guard let fragment else { return try decoder.withLock { try $0.take()?.finish() } }
          guard let keys = try decoder.withLock({ try $0?.decode(fragment) }) else { return nil }
          if !keys.isEmpty {
            return .with {
              $0.kvs = keys
              $0.more = true
            }
          }
        } catch {
          throw .undecodable(error, from: endpoint)
        }
      }
    } cancel: {
      // Drop the decoder, so that the cancellation isn't mistaken for the end of a complete response.
      decoder.withLock { $0 = nil }
      fragments.cancel()
    }
  }

  private func responses<Request: Message, Response: Message>(
    to request: Request, of rpc: RPC<Request, Response>, at endpoint: String?
  ) async throws(EtcdError) -> ResponseStream<Response> {
    let (messages, source) = try await open(
      rpc.method, with: request.encoded(), at: endpoint, expecting: request.responseSize)
    return ResponseStream { () async throws(EtcdError) -> Response? in
      guard let message = try await messages.next() else { return nil }
      return try Response.decoded(from: message, of: source)
    } cancel: {
      messages.cancel()
    }
  }

  /// Opens a stream of responses to a single request.
  ///
  /// - Parameters:
  ///   - endpoint: the endpoint to call; nil for any that can answer.
  ///   - timeout: the time limit for each response after the first; nil for no limit.
  private func open(
    _ method: EtcdMethod, with message: ByteBuffer, at endpoint: String?, expecting size: ResponseSize,
    eachWithin timeout: Duration? = nil
  ) async throws(EtcdError) -> (responses: ResponseStream<ByteBuffer>, source: Endpoint) {
    let loop = dialer.loop
    // The first part is received in the attempt, so the call can be repeated until it has arrived.
    let opened = try await attempt(method, at: endpoint.map(connector(at:))) {
      (live, metadata, timeLeft) async throws(GRPCStatus) -> (stream: GRPCStream, first: ByteBuffer?) in
      let stream = try await live.connection.open(path: method.path, metadata: metadata, expecting: size)
      let timer = StreamTimer(stream, timeLeft, on: loop)
      defer { timer.stop() }
      do throws(GRPCStatus) {
        try await stream.send(message)
        stream.finish()
        return (stream, try await stream.next())
      } catch {
        throw timer.hasFired ? .deadlineExceeded : error
      }
    }
    let live = opened.live
    let (stream, first) = opened.result
    let readState = ReadState(first)
    let responses = ResponseStream { () async throws(EtcdError) -> ByteBuffer? in
      if let first = readState.takeFirst() { return first }
      let timer = timeout.map { StreamTimer(stream, $0, on: loop) }
      defer { timer?.stop() }
      do throws(GRPCStatus) {
        return try await stream.next()
      } catch {
        if readState.isCancelled { return nil }
        throw EtcdError(
          timer?.hasFired == true ? .deadlineExceeded : error,
          CallFacts(
            method: method, endpoint: live.endpoint.text, user: self.authenticator.user?.name,
            commandTimeout: self.commandTimeout))
      }
    } cancel: {
      readState.cancel()
      stream.cancel()
    }
    return (responses, live.endpoint)
  }
}

/// The state of reading a stream whose first message was read when opening it.
private final class ReadState: Sendable {
  private let state: Mutex<(first: ByteBuffer?, isCancelled: Bool)>

  init(_ first: ByteBuffer?) { state = Mutex((first, false)) }

  func takeFirst() -> ByteBuffer? { state.withLock { $0.first.take() } }

  var isCancelled: Bool { state.withLock { $0.isCancelled } }

  func cancel() { state.withLock { $0.isCancelled = true } }
}

/// Cancels a stream after a time limit.
final class StreamTimer: Sendable {
  private let fired = Atomic(false)
  private let scheduled = Mutex<Scheduled<Void>?>(nil)

  init(_ stream: GRPCStream, _ time: Duration, on loop: any EventLoop) {
    let timer = loop.scheduleTask(in: TimeAmount(max(.zero, time))) {
      self.fired.store(true, ordering: .releasing)
      stream.cancel()
    }
    scheduled.withLock { $0 = timer }
  }

  var hasFired: Bool { fired.load(ordering: .acquiring) }

  func stop() { scheduled.withLock { $0.take() }?.cancel() }
}
