import EtcdAPI
import EtcdState
import MVCC
import Synchronization

/// An open watch. Its reader asks for one response after another, and is woken when there may be more.
///
/// Call ``poll()`` in a loop. After `.nothing`, wait with ``wake(_:)``; after `.behind`, call ``replay()``.
///
/// A watch that isn't read costs the node next to nothing: see ``WatchTable``, which holds the state of all watches.
public final class NodeWatch: Sendable {
  private let node: EtcdNode
  fileprivate let entry: WatchTable.ID
  public let watchID: Int64
  private let isFragmented: Bool
  private let state: Mutex<State>

  private struct State {
    /// Messages ready to be returned, oldest first.
    var ready: [Message]
    /// Whether history is being read that isn't in `ready` yet.
    var isReplaying = false
    /// A delivery that is too big to encode on an event loop. The next ``NodeWatch/replay()`` handles it.
    var largeDelivery: WatchDelivery?
    var isEnded = false
    /// Whether events were delivered in the current progress interval. If so, its progress notification is skipped.
    var hadEvents = false

    mutating func takeNext() -> Next? {
      if ready.isEmpty { return isEnded ? .ended : nil }
      // Free the array's storage, because most watches are idle.
      defer { if ready.isEmpty { ready = [] } }
      return .response(ready.removeFirst())
    }
  }

  /// A watch response. Its events are kept in `batch`, apart from the other fields, so that watches can share them.
  public struct Message: Sendable {
    fileprivate var head: WatchResponse
    fileprivate var batch: EventBatch?

    /// True if the watch ends with this message.
    public var isLast: Bool { head.canceled }

    public var eventCount: Int { batch?.events.count ?? head.events.count }

    public var response: WatchResponse {
      guard let batch else { return head }
      var response = head
      response.events = batch.events.map(Event.init)
      return response
    }

    public func withEncodedBytes(_ body: (UnsafeRawBufferPointer) -> Void) {
      head.withEncodedBytes(followedBy: encodedEvents ?? [], body)
    }

    /// The encoded head and events, separately, if the events are too large to copy for each watch; otherwise nil.
    public var encodedParts: (head: [UInt8], events: [UInt8])? {
      guard let batch, batch.byteCount > 64 << 10, let encodedEvents else { return nil }
      return (serialized(head), encodedEvents)
    }

    /// The encoded events. The batch caches them for all watches that share it.
    fileprivate var encodedEvents: [UInt8]? {
      batch?.encoded { events in
        var response = WatchResponse()
        response.events = events.map(Event.init)
        return serialized(response)
      }
    }
  }

  public enum Next: Sendable {
    case response(Message)
    /// Nothing to read for now.
    case nothing
    /// Call ``NodeWatch/replay()`` first, to read the history or to prepare a large revision. That may take long.
    case behind
    /// The watch was cancelled, its last response has been returned, or the node has stopped.
    case ended
  }

  init(node: EtcdNode, entry: WatchTable.ID, watchID: Int64, isFragmented: Bool, first: WatchResponse) {
    self.node = node
    self.entry = entry
    self.watchID = watchID
    self.isFragmented = isFragmented
    self.state = Mutex(State(ready: [Message(head: first)]))
  }

  deinit { cancel() }

  public func poll() -> Next {
    if let next = state.withLock({ $0.takeNext() }) { return next }
    switch node.stateMachine.pollWatch(entry) {
    case .nothing: return .nothing
    case .behind: return .behind
    case .closed: return .ended
    case .delivery(.events(let batch, let revision)) where batch.isSlowToEncode:
      state.withLock { $0.largeDelivery = .events(batch, revision: revision) }
      return .behind
    case .delivery(let delivery) where !isFragmented:
      updateState(after: delivery, queueing: [])
      return .response(message(for: delivery))
    case .delivery(let delivery):
      var messages = self.messages(for: delivery)
      let first = messages.removeFirst()
      updateState(after: delivery, queueing: messages)
      return .response(first)
    }
  }

  /// Queues the large delivery that ``poll()`` set aside, or else the next batch of history. Blocks the calling thread.
  public func replay() {
    let largeDelivery = state.withLock { $0.largeDelivery }
    let delivery = largeDelivery ?? node.stateMachine.replayWatch(entry) { state.withLock { $0.isReplaying = true } }
    defer { state.withLock { ($0.isReplaying, $0.largeDelivery) = (false, nil) } }
    if let delivery { updateState(after: delivery, queueing: messages(for: delivery)) }
  }

  /// Runs ``replay()`` on another thread, and also encodes the events there to spare the event loop.
  public func replay(then: @escaping @Sendable () -> Void) {
    node.runtime.run(on: .reads) { [self] in
      replay()
      for message in state.withLock({ $0.ready }) { _ = message.encodedEvents }  // Fills the batch's cache.
      then()
    }
  }

  /// Calls `action` once, on any thread, as soon as there may be something to read, which can be immediately.
  public func wake(_ action: @escaping @Sendable () -> Void) {
    if state.withLock({ !$0.ready.isEmpty || $0.isEnded }) { return action() }
    node.stateMachine.whenWatchIsReady(entry, Waker(action: action))
  }

  fileprivate var isDrained: Bool { state.withLock { $0.ready.isEmpty && !$0.isReplaying && $0.largeDelivery == nil } }

  public func cancel() {
    state.withLock {
      $0.isEnded = true
      $0.ready = []
    }
    node.stateMachine.closeWatch(entry)
  }

  /// Requests a response with the watch's revision. It comes after all events up to that revision.
  public func requestProgress() {
    node.stateMachine.requestProgress(ofWatch: entry)
  }

  /// Requests progress whenever there were no events for a while, for as long as the watch is open.
  func scheduleProgressNotifications() {
    node.runtime.after(node.configuration.progressNotifyInterval) { [weak self] in
      guard let self else { return }
      let begun = node.now
      let (isEnded, hadEvents) = state.withLock { state in
        defer { state.hadEvents = false }
        return (state.isEnded, state.hadEvents)
      }
      if isEnded { return }
      if !hadEvents { requestProgress() }
      node.metrics.watchProgressTime.observe(node.now - begun)
      scheduleProgressNotifications()
    }
  }

  // MARK: Helpers

  private func updateState(after delivery: WatchDelivery, queueing messages: [Message]) {
    state.withLock { state in
      if !messages.isEmpty { state.ready += messages }
      switch delivery {
      case .events: state.hadEvents = true
      case .compacted: state.isEnded = true
      case .progress: break
      }
    }
  }

  private func messages(for delivery: WatchDelivery) -> [Message] {
    let whole = message(for: delivery)
    guard isFragmented, let batch = whole.batch else { return [whole] }
    var fragments = batch.fragments(of: node.maxMessageSize).map { Message(head: whole.head, batch: $0) }
    for index in fragments.indices.dropLast() { fragments[index].head.fragment = true }
    return fragments
  }

  private func message(for delivery: WatchDelivery) -> Message {
    var response = WatchResponse()
    response.watchID = watchID
    switch delivery {
    case .progress(let revision): response.header = node.header(revision: revision)
    case .compacted(let revision):
      // etcd omits the revision in this header.
      response.header = node.header(revision: 0)
      response.canceled = true
      response.compactRevision = revision
    case .events(let batch, let revision):
      response.header = node.header(revision: revision)
      node.metrics.eventsSent.add(batch.events.count)
      return Message(head: response, batch: batch)
    }
    return Message(head: response)
  }
}

extension EtcdNode {
  /// The revision up to which all of these watches have delivered every event; nil while one of them has something to
  /// read, or starts at a future revision. A client resumes after this revision when its connection breaks.
  public func revisionDelivered(to watches: some Collection<NodeWatch>) -> Int64? {
    let revision = stateMachine.revision(deliveredTo: watches.map(\.entry))
    // Check the watches' own queues after the ``WatchTable``, so that events moving between the two aren't missed.
    return watches.allSatisfy(\.isDrained) ? revision : nil
  }
}

extension EventBatch {
  fileprivate var isSlowToEncode: Bool { events.count > StateMachine.Core.effortLimit || byteCount > 4 << 20 }
}

extension Event {
  fileprivate init(_ event: WatchEvent) {
    self.init()
    type = event.record.isTombstone ? .delete : .put
    kv = KeyValue(event.record)
    if let previous = event.previous { prevKv = KeyValue(previous) }
  }
}
