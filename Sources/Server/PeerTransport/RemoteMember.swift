import EtcdAPI
import EtcdServer
import GRPCWire
import Logging
import Metrics
import NIOCore

/// Another member and all connections with it. Used on its event loop only.
///
/// Each side requests one stream of each ``StreamKind`` from the other. Until the remote member has requested its
/// streams, messages to it are sent as individual POST requests.
final class RemoteMember {
  let id: UInt64
  private(set) var urls: URLPicker
  /// Whether this peer is in the node's member list. Only members are asked for streams. Other peers still get
  /// replies, because this node's list may be outdated, and it may need their messages to update the list.
  private(set) var isMember = false
  private let context: PeerContext
  private var outgoing: [StreamKind: OutgoingStream] = [:]
  private var incoming: [IncomingStream] = []
  private lazy var posts = MessagePosts(to: self, context)
  private var probeTimer: Scheduled<Void>?

  private var lastFailure = PeerFailure.silent
  /// URLs at which no process listens any more.
  private var refusingURLs: [EtcdURL] = []
  private var wasConnected = false  // Cleared when the loss is reported, so that it is reported only once.

  private let sentBytes: Counter
  private let receivedBytes: Counter
  let sentFailures: Counter

  init(_ id: UInt64, at urls: [String], _ context: PeerContext) {
    self.id = id
    self.urls = URLPicker(urls)
    self.context = context
    let name = hexadecimal(id)
    sentBytes = context.metrics.sentBytes[name]
    receivedBytes = context.metrics.receivedBytes[name]
    sentFailures = context.metrics.sentFailures[name]
  }

  /// Marks the peer as a member, updates its URLs, and requests its streams.
  func join(at urls: [String]) {
    let picker = URLPicker(urls)
    if picker.all != self.urls.all { self.urls = picker }
    guard !isMember else { return }
    isMember = true
    incoming = StreamKind.allCases.map { IncomingStream($0, of: self, context) }
    for stream in incoming { stream.dial() }
    scheduleProbe()
  }

  func stop() {
    probeTimer?.cancel()
    for stream in incoming { stream.stop() }
    for stream in outgoing.values { stream.end() }
    incoming = []
    outgoing = [:]
    updateConnectionState()
  }

  // MARK: Sending

  /// Sends each message on its stream, or by POST if there is none. Reports those that a full buffer drops.
  func send(_ messages: [RaftMessage]) {
    var droppedCount = 0
    for message in messages {
      let appendStream = message.type == .msgApp ? outgoing[.append] : nil
      let stream = appendStream ?? outgoing[.message]
      let isQueued = if let stream { stream.send(message) } else { posts.send(message) }
      if !isQueued { droppedCount += 1 }
    }
    for stream in outgoing.values { stream.flush() }
    if droppedCount > 0 {
      context.warn(
        "dropped Raft messages since the sending buffer is full", of: hexadecimal(id), ["count": "\(droppedCount)"])
      reportSendFailure(droppedCount)
    }
  }

  func reportSendFailure(_ count: Int = 1) {
    sentFailures.add(count)
    context.node?.reportUnreachable(id)
  }

  /// Starts a stream that the member has requested, replacing any earlier stream of the same kind.
  func attach(_ kind: StreamKind, _ exchange: HTTPExchange) {
    outgoing[kind]?.end()
    outgoing[kind] = OutgoingStream(
      kind, exchange, timeout: context.timeouts.write, countSentBytes: { [sentBytes] in sentBytes.add($0) },
      whenEnded: { [weak self] in
        guard let self else { return }
        outgoing[kind] = nil
        reportSendFailure()
        updateConnectionState()
        reportIfLost()
      })
    updateConnectionState()
  }

  func countSentBytes(_ size: Int) { sentBytes.add(size) }

  // MARK: Receiving

  func receive(_ messages: [RaftMessage], size: Int) {
    receivedBytes.add(size)
    if !messages.isEmpty { context.node?.receive(messages) }
  }

  func streamOpened(_ stream: IncomingStream) {
    refusingURLs = []
    updateConnectionState()
  }

  func streamBroke(_ stream: IncomingStream, _ failure: PeerFailure?) {
    context.logger.warning(
      "lost TCP streaming connection with remote peer",
      metadata: [
        "stream-reader-type": "\(stream.kind.rawValue)", "remote-peer-id": "\(hexadecimal(id))",
        "error": "\(failure ?? .closed)",
      ])
    updateConnectionState()
    reportIfLost()
  }

  // MARK: Reachability

  func couldNotReach(_ url: EtcdURL, _ failure: PeerFailure) {
    urls.failed(url)
    lastFailure = failure
    let metadata: Logger.Metadata = [
      "remote-peer-id": "\(hexadecimal(id))", "address": "\(url.text)", "error": "\(failure)",
    ]
    if failure.isAboutCertificate {
      // Warn here, because the peer's own log shows only a TLS alert, without the cause.
      context.warn("cannot reach remote peer", of: hexadecimal(id), metadata)
    } else {
      context.logger.debug("cannot reach remote peer", metadata: metadata)
    }
    if failure.isConnectionRefused, !refusingURLs.contains(url) {
      refusingURLs.append(url)
      reportIfLost()
    }
  }

  /// Tells the node that the member's process has ended, if all streams are broken and all URLs refuse connections.
  private func reportIfLost() {
    guard wasConnected, outgoing.isEmpty, !incoming.contains(where: \.isOpen),
      urls.all.allSatisfy(refusingURLs.contains)
    else { return }
    wasConnected = false
    context.node?.reportLost(id)
  }

  /// Handles this peer's response that the local member has been removed from the cluster.
  func handleOwnRemoval() {
    for stream in incoming { stream.stop() }
    context.node?.reportRemoved()
  }

  /// A member counts as connected while streams work in both directions.
  private func updateConnectionState() {
    let isConnected = !outgoing.isEmpty && incoming.contains(where: \.isOpen)
    let isRecordedAsConnected = context.connectedSince[id] != nil
    guard isConnected != isRecordedAsConnected else { return }
    context.connectedSince[id] = isConnected ? .now : nil
    let (localID, peerID) = (hexadecimal(context.identity.memberID), hexadecimal(id))
    context.metrics.activePeers[localID, peerID].set(isConnected ? 1 : 0)
    if isConnected {
      wasConnected = true
      context.logger.info("peer became active", metadata: ["peer-id": "\(peerID)"])
    } else {
      context.metrics.disconnectedPeers[localID, peerID].add()
      context.logger.warning("peer became inactive", metadata: ["peer-id": "\(peerID)"])
    }
  }

  // MARK: Probing

  /// Regularly measures the round-trip time, or logs that the member can't be reached.
  private func scheduleProbe() {
    probeTimer = context.loop.assumeIsolated().scheduleTask(in: .seconds(4)) { [weak self] in
      guard let self, !context.isClosed else { return }
      if context.connectedSince[id] == nil {
        context.warn("remote peer is not connected", of: hexadecimal(id), ["error": "\(lastFailure)"])
      } else if let url = urls.current {
        measureRoundTrip(to: url)
      }
      scheduleProbe()
    }
  }

  private func measureRoundTrip(to url: EtcdURL) {
    let histogram = context.metrics.roundTripTimes[hexadecimal(id)]
    let begun = ContinuousClock.now
    context.caller.call(PeerRequest(method: .GET, path: "/raft/probing"), at: url, within: .seconds(4)) { result in
      if case .success(let response) = result, response.status == 200 { histogram.observe(begun.duration(to: .now)) }
    }
  }
}
