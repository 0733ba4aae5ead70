import EtcdAPI
import NIOCore
import NIOHTTP1
import Platform

/// A stream of messages from another member. This member requests it, and requests it again whenever it ends. Used on
/// its event loop only.
///
///     dial -> GET /raft/stream/KIND/OWN-ID -> 200 -> messages … -> broken -> dial
///          -> no answer, refused, unknown --------- 100 ms, next URL -----> dial
final class IncomingStream: ResponseReceiver {
  /// The time between the starts of two attempts.
  private static let retryInterval = TimeAmount.milliseconds(100)

  let kind: StreamKind
  private unowned let member: RemoteMember
  private let context: PeerContext
  private var decoder: StreamDecoder
  private var received = ByteBuffer()
  private var connection: HTTPConnection?
  private var url: EtcdURL?
  private var lastAttempt = NIODeadline.uptimeNanoseconds(0)
  private var lastHeard = NIODeadline.uptimeNanoseconds(0)
  private var timer: Scheduled<Void>?
  private var refusal: HTTPResponseHead?  // The head of an error response, kept until its body has arrived.
  private var isStopped = false
  private(set) var isOpen = false

  init(_ kind: StreamKind, of member: RemoteMember, _ context: PeerContext) {
    self.kind = kind
    self.member = member
    self.context = context
    decoder = StreamDecoder(kind, from: member.id, to: context.identity.memberID)
  }

  func stop() {
    isStopped = true
    isOpen = false
    timer?.cancel()
    connection?.close()
  }

  // MARK: Connecting

  func dial() {
    guard !isStopped else { return }
    lastAttempt = .now()
    guard let url = member.urls.current else { return dialSoon() }
    self.url = url
    context.caller.dialer.connect(to: url) { [weak self] result in
      guard let self, !isStopped else {
        if case .success(let connection) = result { connection.close() }
        return
      }
      switch result {
      case .success(let connection): requestStream(on: connection)
      case .failure(let failure): self.retryAfterFailure(failure)
      }
    }
  }

  private func requestStream(on connection: HTTPConnection) {
    self.connection = connection
    lastHeard = .now()
    scheduleReadTimeout()
    let identity = context.identity
    connection.begin(
      .GET, "/raft/stream/\(kind.rawValue)/\(hexadecimal(identity.memberID))",
      identity.headers(to: member.id), receiver: self)
    connection.endRequest()
  }

  private func dialSoon() {
    let wait = max(.zero, lastAttempt + Self.retryInterval - .now())
    timer = context.loop.assumeIsolated().scheduleTask(in: wait) { [weak self] in self?.dial() }
  }

  /// Closes the connection if nothing arrives for too long.
  private func scheduleReadTimeout() {
    timer = context.loop.assumeIsolated().scheduleTask(deadline: lastHeard + context.timeouts.read) { [weak self] in
      guard let self else { return }
      if .now() - lastHeard >= context.timeouts.read { connection?.close() } else { scheduleReadTimeout() }
    }
  }

  // MARK: Receiving

  /// An open stream has no overall limit; the decoder limits the size of each message.
  var contentLimit: SizeLimit? { isOpen ? nil : .small }

  func receive(_ head: HTTPResponseHead) {
    // TLS may still deliver data after `stop()`, when the unowned `member` may have been freed.
    guard !isStopped else { return }
    lastHeard = .now()
    guard head.status == .ok else {
      refusal = head
      return
    }
    isOpen = true
    decoder = StreamDecoder(kind, from: member.id, to: context.identity.memberID)
    member.streamOpened(self)
  }

  func receive(_ part: ByteBuffer) {
    if received.readableBytes == 0 { received = part } else { received.writeImmutableBuffer(part) }
  }

  func readBatchEnded() {
    lastHeard = .now()
    guard isOpen, received.readableBytes > 0 else { return }
    let sizeBeforeDecoding = received.readableBytes
    var messages: [RaftMessage] = []
    do throws(StreamDecoder.Malformed) {
      while let message = try decoder.next(&received) { messages.append(message) }
    } catch {
      context.warn("failed to decode a stream of messages", of: hexadecimal(member.id), ["error": "\(error)"])
      isOpen = false
      connection?.close()
    }
    received.discardReadBytes()
    member.receive(messages, size: sizeBeforeDecoding - received.readableBytes)
  }

  func receiveEnd(_ failure: PeerFailure?) {
    timer?.cancel()
    connection?.close()
    connection = nil
    let content = received
    received = ByteBuffer()
    guard !isStopped else { return }
    if let refusal {
      self.refusal = nil
      handleRefusal(refusal, String(buffer: content))
    } else if isOpen {
      isOpen = false
      member.streamBroke(self, failure)
      dialSoon()
    } else {
      retryAfterFailure(failure ?? .closed)
    }
  }

  private func retryAfterFailure(_ failure: PeerFailure) {
    if let url { member.couldNotReach(url, failure) }
    dialSoon()
  }

  // MARK: Refusals

  private func handleRefusal(_ head: HTTPResponseHead, _ text: String) {
    let id = hexadecimal(member.id)
    let reason = text.trimmingSuffix { $0.isNewline }
    switch (head.status, PeerIdentity.Mismatch(rawValue: String(reason))) {
    case (.gone, _): return member.handleOwnRemoval()
    case (.preconditionFailed, .otherCluster?):
      context.warn(
        "request sent was ignored by remote peer due to cluster ID mismatch", of: id,
        [
          "remote-peer-cluster-id": "\(head.headers["x-etcd-cluster-id"].first ?? "")",
          "local-member-cluster-id": "\(hexadecimal(context.identity.clusterID))",
        ])
    case (.preconditionFailed, .incompatibleVersion?):
      context.warn(
        "request sent was ignored by remote peer due to server version incompatibility", of: id,
        ["remote-peer-server-version": "\(head.headers["x-server-version"].first ?? "")"])
    default: break
    }
    retryAfterFailure(PeerFailure("the peer responded with HTTP status \(head.status.code): \(reason)"))
  }
}

extension StringProtocol {
  fileprivate func trimmingSuffix(while predicate: (Character) -> Bool) -> SubSequence {
    var rest = self[...]
    while let last = rest.last, predicate(last) { rest.removeLast() }
    return rest
  }
}
