import Synchronization

/// Publishes the client calls that this process's nodes serve. The `monitor` command and the debug log subscribe.
public final class CallMonitor: Sendable {
  /// Called on the event loop that serves the client.
  public typealias Subscriber = @Sendable (ClientCall) -> Void

  private let subscribers = Mutex<[Int: Subscriber]>([:])
  private let lastID = Atomic(0)
  private let hasSubscribers = Atomic(false)
  private let requestFlag = Atomic(false)
  private let connectionLists = Mutex<[String: @Sendable () -> [ClientConnection]]>([:])

  public init() {}

  /// False if nobody subscribes, so that calls needn't be summarised. Takes no lock, because every call checks it.
  public var isActive: Bool { hasSubscribers.load(ordering: .relaxed) }

  /// Set by every gRPC or HTTP request, even if nobody subscribes.
  public var hasSeenRequest: Bool {
    get { requestFlag.load(ordering: .relaxed) }
    set { requestFlag.store(newValue, ordering: .relaxed) }
  }

  /// - Returns: the ID for ``unsubscribe(_:)``.
  @discardableResult
  public func subscribe(_ subscriber: @escaping Subscriber) -> Int {
    let id = lastID.add(1, ordering: .relaxed).newValue
    set(subscriber, for: id)
    return id
  }

  public func unsubscribe(_ id: Int) { set(nil, for: id) }

  private func set(_ subscriber: Subscriber?, for id: Int) {
    subscribers.withLock { subscribers in
      subscribers[id] = subscriber
      hasSubscribers.store(!subscribers.isEmpty, ordering: .relaxed)
    }
  }

  public func publish(_ call: ClientCall) {
    for subscriber in subscribers.withLock({ $0.values }) { subscriber(call) }
  }

  /// Sets the function that lists a node's open connections for ``connections``. A restarted node sets it again.
  public func register(node: String, connections: @escaping @Sendable () -> [ClientConnection]) {
    connectionLists.withLock { $0[node] = connections }
  }

  /// The open connections of all nodes, oldest first.
  public var connections: [ClientConnection] {
    let lists = connectionLists.withLock { $0.values }
    return lists.flatMap { listConnections in listConnections() }.sorted { $0.age > $1.age }
  }
}
