import EtcdAPI
import EtcdServer
import GRPCWire
import NIOCore
import Synchronization

/// A Watch stream, on which a client creates and cancels any number of watches.
///
/// Nothing is sent while the client doesn't read. Events stay in the store, and a watch that has fallen behind reads
/// them from there.
final class WatchCall: CallReceiver {
  /// The limit for `controlResponses`. It ends the stream of a client that keeps sending requests without reading.
  private static let controlLimit = 1000

  private let router: ServiceRouter
  fileprivate let call: ServerCall
  private var watches: [Int64: NodeWatch] = [:]
  /// The next ID for a watch whose client left the choice to the server.
  private var nextID: Int64 = 0
  /// Unsent responses that belong to no open watch: refusals and confirmed cancellations.
  private var controlResponses = CircularBuffer<WatchResponse>()
  /// The watches that may have something to send. They are served in turn.
  private var ready = CircularBuffer<StreamWatch>()
  private let awoken = AwokenWatches()
  private var isProgressWanted = false
  private var isSending = false
  private let turns: WatchTurns  // Limits the responses sent in a row, so that other calls are served too.
  private var isAwaitingTurn = false
  private let monitored: MonitoredWatchStream?

  init(_ router: ServiceRouter, _ call: ServerCall) {
    self.router = router
    self.call = call
    monitored = call.inspector as? MonitoredWatchStream
    turns = .of(call.eventLoop)
    router.node.metrics.watchStreams.add(1)
    call.respond()  // Send the response headers at once.
  }

  deinit { router.node.metrics.watchStreams.add(-1) }

  func received(_ message: ByteBuffer) {
    do throws(EtcdError) {
      switch try WatchRequest(message).requestUnion {
      case .createRequest(let request): create(request)
      case .cancelRequest(let request): cancel(request.watchID)
      case .progressRequest: isProgressWanted = true
      case nil: break
      }
    } catch {
      cancelAllWatches()
      return call.finish(GRPCStatus(error))
    }
    if controlResponses.count > Self.controlLimit {
      cancelAllWatches()
      return call.finish(
        GRPCStatus(
          .resourceExhausted, "\(controlResponses.count) answers to watch requests wait for the client to read them"))
    }
    send()
  }

  /// As in etcd, events continue after the client's last request.
  func receivedEnd() {}

  func writable() { send() }

  func ended(_ status: GRPCStatus) { cancelAllWatches() }

  func serverWillStop() { call.abort(GRPCStatus(.stopped)) }

  private func cancelAllWatches() {
    let open = watches.values
    watches = [:]
    ready.removeAll()
    controlResponses.removeAll()
    isProgressWanted = false
    // Cancel only after emptying `watches`. Cancelling wakes a watch, and `sendNext` takes a listed watch that has
    // ended as a sign that the node has stopped.
    for watch in open { watch.cancel() }
  }

  // MARK: Requests

  private func create(_ request: WatchCreateRequest) {
    do throws(EtcdError) {
      let caller = try router.caller(of: call)
      try router.node.checkWatch(request, by: caller)
      let watch = try router.node.openWatch(
        request, id: try chooseID(request.watchID), by: caller, isRemote: true)
      watches[watch.watchID] = watch
      ready.append(StreamWatch(watch, of: self, awoken))
      monitored?.answered(request, with: .success(watch.watchID))
    } catch {
      monitored?.answered(request, with: .failure(error))
      var response = WatchResponse()
      response.header = router.node.header(revision: router.node.revision)
      // A refused watch has ID -1, as in etcd since 3.5.6. Earlier releases returned the requested ID.
      response.watchID = -1
      response.created = true
      response.canceled = true
      response.cancelReason = error.watchCancelReason ?? error.message
      controlResponses.append(response)
    }
  }

  private func chooseID(_ wanted: Int64) throws(EtcdError) -> Int64 {
    if wanted != 0 {
      if watches[wanted] != nil {
        throw EtcdError(.invalidArgument, "mvcc: duplicate watch ID provided on the WatchStream")
      }
      return wanted
    }
    while watches[nextID] != nil { nextID += 1 }
    defer { nextID += 1 }
    return nextID
  }

  private func cancel(_ id: Int64) {
    guard let watch = watches.removeValue(forKey: id) else { return }
    watch.cancel()
    monitored?.canceled(id)
    ready.removeAll { $0.watch === watch }
    var response = WatchResponse()
    response.header = router.node.header(revision: router.node.revision)
    response.watchID = id
    response.canceled = true
    controlResponses.append(response)
  }

  // MARK: Sending

  private func send() {
    // Guard against reentry: a watch that is woken at once calls this function again.
    if isSending { return }
    isSending = true
    defer { isSending = false }
    while call.isWritable, !call.hasEnded {
      if !controlResponses.isEmpty {
        timeControlResponse { call.send(controlResponses.removeFirst()) }
      } else if !ready.isEmpty {
        guard turns.admitResponse() else { return awaitTurn() }
        sendReady()
      } else if isProgressWanted, let revision = router.node.revisionDelivered(to: watches.values) {
        isProgressWanted = false
        var response = WatchResponse()
        response.header = router.node.header(revision: revision)
        // This response concerns the whole stream, not one watch.
        response.watchID = -1
        timeControlResponse { call.send(response) }
      } else {
        return
      }
    }
  }

  private func awaitTurn() {
    guard !isAwaitingTurn else { return }
    isAwaitingTurn = true
    turns.wait { [self] in
      isAwaitingTurn = false
      send()
    }
  }

  /// Serves the first ready watch, and more while the call is writable and `turns` admits responses. The metrics get
  /// the average time, because reading the clock for each response would slow down a write that wakes thousands.
  private func sendReady() {
    let begun = NIODeadline.now()
    var responses = 0
    var events = 0
    repeat {
      let count = sendNext(of: ready.removeFirst())
      events += count
      if count > 0 { responses += 1 }
    } while !ready.isEmpty && call.isWritable && !call.hasEnded && turns.admitResponse()
    guard responses > 0 else { return }
    let seconds = begun.secondsAgo
    let metrics = router.node.metrics
    metrics.watchResponseTime.observe(seconds / Double(responses), times: responses)
    metrics.watchEventTime.observe(seconds / Double(events), times: responses)
  }

  private func timeControlResponse(_ send: () -> Void) {
    let begun = NIODeadline.now()
    send()
    router.node.metrics.watchControlTime.observe(begun.secondsAgo)
  }

  /// Sends a watch's next response, if any, and arranges to be woken for more. Returns the number of events sent.
  private func sendNext(of next: StreamWatch) -> Int {
    let watch = next.watch
    switch watch.poll() {
    case .response(let message):
      func sendMessage() {
        // Only a large message has `encodedParts`, which let all watches share its events without copying them.
        guard let (head, events) = message.encodedParts else { return message.withEncodedBytes { call.send($0) } }
        call.send(keeping: events, after: head)
      }
      let count = message.eventCount
      if count == 0 { timeControlResponse(sendMessage) } else { sendMessage() }
      monitored?.sent(eventCount: count, to: watch.watchID)
      if message.isLast {
        watches[watch.watchID] = nil
        monitored?.canceled(watch.watchID, because: message.endReason)
      } else {
        watch.wake(next.awaken)
      }
      return count
    case .nothing: watch.wake(next.awaken)
    case .behind: watch.replay(then: next.awaken)
    case .ended:
      cancelAllWatches()
      call.finish(GRPCStatus(.stopped))
    }
    return 0
  }

  fileprivate func takeAwoken() {
    let awoken = awoken.watches.withLock { exchange(&$0, with: []) }
    // Skip watches that were cancelled meanwhile. Compare by identity, because an ID can be reused.
    for next in awoken where watches[next.watch.watchID] === next.watch { ready.append(next) }
    send()
  }
}

extension NIODeadline {
  fileprivate var secondsAgo: Double { Double((Self.now() - self).nanoseconds) / 1e9 }
}

/// A watch with a reference to its stream, so that any thread can wake it.
private final class StreamWatch: Sendable {
  let watch: NodeWatch
  private let stream: NIOLoopBound<WatchCall>
  private let awoken: AwokenWatches

  init(_ watch: NodeWatch, of stream: WatchCall, _ awoken: AwokenWatches) {
    self.watch = watch
    self.stream = NIOLoopBound(stream, eventLoop: stream.call.eventLoop)
    self.awoken = awoken
  }

  /// Queues the watch for its stream. A write can wake thousands, so only the first queued watch notifies the loop.
  func awaken() {
    let isFirst = awoken.watches.withLock { watches in
      watches.append(self)
      return watches.count == 1
    }
    if isFirst { stream.run { $0.takeAwoken() } }
  }
}

/// Watches that have something to send, until their event loop takes them.
private final class AwokenWatches: Sendable {
  let watches = Mutex<[StreamWatch]>([])
}
