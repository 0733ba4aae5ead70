import EtcdAPI
import EtcdState
import MVCC
import Platform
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
  /// Whether the reader takes encoded messages, which watches share, rather than copies of the events.
  private let isRemote: Bool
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
    /// The memory for ``response``.
    fileprivate var claim: MemoryBudget.Claim?

    /// True if the watch ends with this message.
    public var isLast: Bool { head.canceled }

    /// Why the server ends the watch with this message.
    public var endReason: EtcdError { head.compactRevision > 0 ? .compacted : .noMemoryForResponse }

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
      guard let batch, batch.isLarge, let encodedEvents else { return nil }
      return (serialized(head), encodedEvents)
    }

    /// The encoded events. The batch caches them for all watches that share it.
    private var encodedEvents: [UInt8]? { batch?.encoded { $0.encoded } }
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

  init(node: EtcdNode, entry: WatchTable.ID, watchID: Int64, isFragmented: Bool, isRemote: Bool, first: WatchResponse) {
    self.node = node
    self.entry = entry
    self.watchID = watchID
    self.isFragmented = isFragmented
    self.isRemote = isRemote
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
    case .delivery(let delivery):
      let whole = message(for: delivery)
      guard isFragmented || whole.batch?.isLarge == true else {
        updateState(after: whole, queueing: [])
        return .response(whole)
      }
      queue(whole)
      return poll()
    }
  }

  /// Queues the large delivery that ``poll()`` set aside, or else the next batch of history. Blocks the calling thread.
  public func replay() {
    let largeDelivery = state.withLock { $0.largeDelivery }
    let delivery = largeDelivery ?? node.stateMachine.replayWatch(entry) { state.withLock { $0.isReplaying = true } }
    defer { state.withLock { ($0.isReplaying, $0.largeDelivery) = (false, nil) } }
    if let delivery { queue(message(for: delivery)) }
  }

  /// Runs ``replay()`` on another thread.
  public func replay(then: @escaping @Sendable () -> Void) {
    node.runtime.run(on: .reads) { [self] in
      replay()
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

  private func updateState(after last: Message, queueing messages: [Message]) {
    state.withLock { state in
      if !messages.isEmpty { state.ready += messages }
      if last.batch != nil { state.hadEvents = true }
      if last.isLast { state.isEnded = true }
    }
  }

  /// Queues a message, or its fragments. If the events don't fit in memory, ends the watch rather than skip them.
  private func queue(_ whole: Message) {
    do {
      updateState(after: whole, queueing: try fragments(of: whole).map(prepared))
    } catch {
      var end = Message(head: whole.head)
      // Omit the revision, so that no client resumes after events that it hasn't received.
      end.head.header.revision = 0
      end.head.canceled = true
      end.head.cancelReason = """
        the events from revision \(whole.batch?.events.first?.record.modRevision ?? 0) don't fit in the node's memory; \
        read the keys, and watch again from there
        """
      updateState(after: end, queueing: [end])
    }
  }

  /// Encodes large events for a remote reader, unless another watch has, or reserves memory for a local reader's copy.
  private func prepared(_ message: Message) throws -> Message {
    guard let batch = message.batch, batch.isLarge else { return message }
    var message = message
    if isRemote {
      _ = try batch.encoded { events in
        withExtendedLifetime(try node.claimMemory(events.encodedSize)) { events.encoded }
      }
    } else {
      let bytesPerCopiedEvent = 400
      message.claim = try node.claimMemory(batch.events.encodedSize + batch.events.count * bytesPerCopiedEvent)
    }
    return message
  }

  private func fragments(of whole: Message) -> [Message] {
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

extension [WatchEvent] {
  /// An upper estimate of the size of ``encoded``.
  fileprivate var encodedSize: Int { reduce(0) { $0 + $1.approximateByteCount } }

  /// The `events` field of a `WatchResponse`. Only one event at a time is copied out of the store.
  fileprivate var encoded: [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(encodedSize)
    for event in self { MessageEncoder.withBytes(of: { $0.append(Event(event), asField: 11) }) { bytes += $0 } }
    return bytes
  }
}

extension EventBatch {
  fileprivate var isLarge: Bool { byteCount > MemoryBudget.smallBytes }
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
