import EtcdAPI
import NIOCore

/// Sends messages to a member that hasn't requested a stream (etcd's pipeline). Each message is a POST request of its
/// own, and only a few requests run at a time. Used on its event loop only.
final class MessagePosts {
  private static let maxInFlight = 4
  private static let maxWaiting = 64
  private static let timeout = TimeAmount.seconds(5)

  private unowned let member: RemoteMember
  private let context: PeerContext
  private var waiting = CircularBuffer<RaftMessage>()
  private var inFlightCount = 0

  init(to member: RemoteMember, _ context: PeerContext) {
    self.member = member
    self.context = context
  }

  /// - Returns: false if the queue is full.
  func send(_ message: RaftMessage) -> Bool {
    if inFlightCount < Self.maxInFlight {
      post(message)
    } else if waiting.count < Self.maxWaiting {
      waiting.append(message)
    } else {
      return false
    }
    return true
  }

  private func post(_ message: RaftMessage) {
    guard let url = member.urls.current else { return member.reportSendFailure() }
    inFlightCount += 1
    var request = PeerRequest(method: .POST, path: "/raft", headers: context.identity.headers())
    request.contentType = "application/protobuf"
    request.content = ByteBuffer(message)
    // A proposal that is sent twice would be applied twice.
    request.isRepeatable = false
    let size = request.content.readableBytes
    context.caller.call(request, at: url, within: Self.timeout) { [weak self] result in
      guard let self, !context.isClosed else { return }
      inFlightCount -= 1
      switch result {
      case .success(let response) where response.status == 204: member.countSentBytes(size)
      case .success(let response) where response.status == 403: member.handleOwnRemoval()  // This node was removed.
      case .success(let response):
        failed(url, PeerFailure("the peer responded with HTTP status \(response.status): \(response.text)"))
      case .failure(let failure): failed(url, failure)
      }
      if let next = waiting.popFirst() { post(next) }
    }
  }

  private func failed(_ url: EtcdURL, _ failure: PeerFailure) {
    member.couldNotReach(url, failure)
    member.reportSendFailure()
  }
}
