import EtcdAPI
import EtcdServer
import Synchronization

/// The simulated network between the nodes of one process. It delivers their messages, subject to injected ``Faults``.
///
///     node-1 ==links==> [ cut? lost? late? ] ==> receive(…) node-2
///                         |     |      `- waits here, first in first out, until its time has come
///                         `-----`- dropped; reported to node-1 as unreachable
///
/// A paused node stays connected, like a stopped process: messages wait for it, up to a limit. A detached node is gone:
/// its connections break, and the others are informed.
public final class LabNetwork: Sendable {
  /// A direction between two nodes. The opposite direction is another route.
  public struct Route: Hashable, Sendable {
    public var from: String
    public var to: String

    public init(from: String, to: String) {
      self.from = from
      self.to = to
    }

    var reversed: Route { Route(from: to, to: from) }
  }

  /// The maximum number of packets that wait for a paused node. Further packets are lost.
  static let heldLimit = 1000

  struct Host {
    let name: String
    let node: any NetworkNode
    let links: LabLinks
    var isPaused = false
    /// Messages that arrived while the node was paused.
    var held: [Packet] = []
  }

  /// A message in transit, as a call to make on the receiving node.
  struct Packet: Sendable {
    let deliver: @Sendable (any NetworkNode) -> Void
    /// Informs the sender of the loss, if that matters.
    var lose: @Sendable () -> Void = {}
  }

  struct State {
    /// Keyed by member ID.
    var hosts: [UInt64: Host] = [:]
    var faults = Faults()
    /// The delayed packets of each route, in the order of sending. A timer is set for the first packet of each route.
    var delayed: [Route: [(due: Duration, packet: Packet)]] = [:]
    /// The time at which each pair of members became connected.
    var connectedSince: [Pair: Duration] = [:]
    var generator: any RandomNumberGenerator & Sendable
  }

  struct Pair: Hashable {
    var lower: UInt64
    var upper: UInt64

    init(_ one: UInt64, _ other: UInt64) {
      lower = min(one, other)
      upper = max(one, other)
    }
  }

  private let runtime: any NodeRuntime
  private let state: Mutex<State>
  private let observer: @Sendable ([RaftMessage]) -> Void
  let membersChanged: @Sendable () -> Void

  /// - Parameters:
  ///   - runtime: the clock, and the threads that inform senders of losses.
  ///   - generator: decides which messages a lossy route drops.
  ///   - observer: receives every message, before it may be lost.
  ///   - membersChanged: called when a node has new members. It must not call the node.
  public init(
    runtime: any NodeRuntime = SystemRuntime(),
    generator: some RandomNumberGenerator & Sendable = SystemRandomNumberGenerator(),
    observer: @escaping @Sendable ([RaftMessage]) -> Void = { _ in },
    membersChanged: @escaping @Sendable () -> Void = {}
  ) {
    self.runtime = runtime
    self.observer = observer
    self.membersChanged = membersChanged
    state = Mutex(State(generator: generator))
  }

  // MARK: Nodes

  /// Connects a node.
  /// - Returns: its links, which work until it is detached.
  public func attach(_ node: any NetworkNode, id: UInt64, name: String) -> LabLinks {
    let links = LabLinks(network: self, id: id)
    change { $0.hosts[id] = Host(name: name, node: node, links: links) }
    return links
  }

  /// Removes a node whose process has ended. Nodes connected to it are informed at once, and its messages are dropped.
  public func detach(_ links: LabLinks) {
    let gone = change { state -> Host? in
      guard state.hosts[links.id]?.links === links else { return nil }
      return state.hosts.removeValue(forKey: links.id)
    }
    guard let gone else { return }
    for packet in gone.held { packet.lose() }
    let peers = state.withLock { state in
      state.hosts.filter { state.faults.isOpen(Route(from: gone.name, to: $0.value.name)) }.keys.sorted()
    }
    let member = links.id
    for peer in peers { arrive(Packet { $0.reportLost(member) }, at: peer) }
  }

  /// Removes a node whose process has ended without closing its links.
  func detach(named name: String) {
    let links = state.withLock { state in state.hosts.values.first { $0.name == name }?.links }
    if let links { detach(links) }
  }

  /// Pauses a node. Messages to it wait.
  public func pause(_ id: UInt64) { state.withLock { $0.hosts[id]?.isPaused = true } }

  /// Resumes a node, which first receives the messages that have waited.
  public func resume(_ id: UInt64) {
    while true {
      // Stay paused until the queue is empty, so that new messages can't overtake held ones.
      let (held, node) = state.withLock { state -> ([Packet], (any NetworkNode)?) in
        guard let host = state.hosts[id] else { return ([], nil) }
        if host.held.isEmpty { state.hosts[id]!.isPaused = false }
        state.hosts[id]!.held = []
        return (host.held, host.node)
      }
      guard let node, !held.isEmpty else { return }
      for packet in held { packet.deliver(node) }
    }
  }

  // MARK: Faults

  public var faults: Faults { state.withLock { $0.faults } }

  public func setFaults(_ update: (inout Faults) -> Void) { change { update(&$0.faults) } }

  // MARK: Links

  func send(_ messages: [RaftMessage], by links: LabLinks) {
    observer(messages)
    var rest = messages[...]
    while let first = rest.first {
      let run = rest.prefix { $0.to == first.to }
      rest = rest.dropFirst(run.count)
      let batch = Array(run)
      send(
        Packet { [self] node in
          // As on a real network, a removed member learns of its removal when its vote requests are rejected.
          let requestsVote = batch.contains { $0.type == .msgPreVote || $0.type == .msgVote }
          if requestsVote && node.hasRemoved(links.id) { return report(to: links) { $0.reportRemoved() } }
          node.receive(batch)
        } lose: { [self] in
          report(to: links) { $0.reportUnreachable(first.to) }
        }, to: first.to, by: links)
    }
  }

  func send(_ snapshot: SnapshotMessage, by links: LabLinks) {
    observer([snapshot.message])
    let target = snapshot.message.to
    send(
      Packet { [self] node in
        node.receive(snapshot)
        report(to: links) { $0.reportSnapshot(to: target, isDelivered: true) }
      } lose: { [self] in
        report(to: links) { $0.reportSnapshot(to: target, isDelivered: false) }
      }, to: target, by: links)
  }

  func ask(
    _ member: UInt64, _ question: PeerQuestion, timeout: Duration, by links: LabLinks,
    then: @escaping @Sendable (Result<PeerAnswer, EtcdError>) -> Void
  ) {
    let answer = Once(then)
    guard let name = state.withLock({ $0.hosts[member]?.name }) else {
      return runtime.run(on: .reads) {
        answer.complete(.failure(EtcdError(.unavailable, "cannot connect to the member", cause: "it is not running")))
      }
    }
    runtime.after(timeout) {
      answer.complete(
        .failure(
          EtcdError(
            .deadlineExceeded, "\(name) did not respond within \(timeout)")))
    }
    send(
      Packet { [self] node in
        node.answer(question) { [self] result in
          guard let responderLinks = state.withLock({ $0.hosts[member]?.links }) else { return }
          send(Packet { _ in answer.complete(result) }, to: links.id, by: responderLinks)
        }
      }, to: member, by: links)
  }

  func connectedTime(of member: UInt64, by links: LabLinks) -> Duration? {
    let since = state.withLock { $0.connectedSince[Pair(links.id, member)] }
    return since.map { runtime.now - $0 }
  }

  // MARK: Delivery

  private enum Outcome {
    case arrives
    case isDelayed
    case isLost
    /// The sender is gone.
    case hasNoSender
  }

  private func send(_ packet: Packet, to member: UInt64, by links: LabLinks) {
    let now = runtime.now
    let outcome = state.withLock { state -> Outcome in
      guard let sender = state.hosts[links.id], sender.links === links else { return .hasNoSender }
      guard let target = state.hosts[member] else { return .isLost }
      let route = Route(from: sender.name, to: target.name)
      guard state.faults.isOpen(route) else { return .isLost }
      if let rate = state.faults.dropRates[route], Double.random(in: 0..<1, using: &state.generator) < rate {
        return .isLost
      }
      let previousDue = state.delayed[route]?.last?.due
      let delay = state.faults.delays[route] ?? .zero
      if previousDue == nil && delay == .zero { return .arrives }
      let due = max(now + delay, previousDue ?? .zero)  // Never overtake an earlier packet.
      state.delayed[route, default: []].append((due, packet))
      if previousDue == nil { schedule(route, to: member, at: due) }
      return .isDelayed
    }
    switch outcome {
    case .arrives: arrive(packet, at: member)
    case .isLost: packet.lose()
    case .isDelayed, .hasNoSender: break
    }
  }

  private func schedule(_ route: Route, to member: UInt64, at due: Duration) {
    runtime.after(max(.zero, due - runtime.now)) { self.deliverDelayed(route, to: member) }
  }

  private func deliverDelayed(_ route: Route, to member: UInt64) {
    let now = runtime.now
    let (packets, isOpen) = state.withLock { state -> ([Packet], Bool) in
      let waiting = state.delayed[route] ?? []
      let ready = waiting.prefix { $0.due <= now }
      state.delayed[route] = ready.count == waiting.count ? nil : Array(waiting.dropFirst(ready.count))
      if let next = state.delayed[route]?.first { schedule(route, to: member, at: next.due) }
      return (ready.map(\.packet), state.faults.isOpen(route))
    }
    for packet in packets {
      if isOpen { arrive(packet, at: member) } else { packet.lose() }
    }
  }

  private func arrive(_ packet: Packet, at member: UInt64) {
    let (node, isHeld) = state.withLock { state -> ((any NetworkNode)?, Bool) in
      guard let host = state.hosts[member] else { return (nil, false) }
      guard host.isPaused else { return (host.node, false) }
      guard host.held.count < Self.heldLimit else { return (nil, false) }
      state.hosts[member]!.held.append(packet)
      return (nil, true)
    }
    if let node { packet.deliver(node) } else if !isHeld { packet.lose() }
  }

  /// Calls back the sender asynchronously, because it may still be inside its `send` call.
  private func report(to links: LabLinks, _ call: @escaping @Sendable (any NetworkNode) -> Void) {
    runtime.run(on: .commit) { [self] in
      let host = state.withLock { $0.hosts[links.id] }
      if let host, host.links === links { call(host.node) }
    }
  }

  /// Changes nodes or faults, and updates which members are connected.
  @discardableResult
  private func change<Result: Sendable>(_ body: (inout State) -> sending Result) -> Result {
    let now = runtime.now
    return state.withLock { state in
      let result = body(&state)
      var since: [Pair: Duration] = [:]
      for (id, host) in state.hosts {
        for (other, peer) in state.hosts where id < other {
          guard state.faults.areConnected(host.name, peer.name) else { continue }
          since[Pair(id, other)] = state.connectedSince[Pair(id, other)] ?? now
        }
      }
      state.connectedSince = since
      return result
    }
  }
}

/// A completion that passes on only the first result.
private final class Once<Value: Sendable>: Sendable {
  private let then: Mutex<(@Sendable (Value) -> Void)?>

  init(_ then: @escaping @Sendable (Value) -> Void) { self.then = Mutex(then) }

  func complete(_ value: Value) { then.withLock { $0.take() }?(value) }
}
