import EtcdAPI
import EtcdServer
import Synchronization

/// The network between the simulated machines. Its ``conditions`` determine which messages it loses, duplicates, delays
/// and reorders. As with real peers, a process reaches only members that its node has named or that have called it.
///
///     machine 1 --> [ cut or lost? ] --delay, once or twice--> [ still running? ] --> receive(…) machine 2
///                          `---- the sender may be notified -------'
final class SimulatedNetwork: @unchecked Sendable {
  /// The direction from one machine to another, by number.
  struct Route: Hashable {
    var from: Int
    var to: Int

    var reversed: Route { Route(from: to, to: from) }
  }

  struct Conditions {
    var latency = Duration.microseconds(100) ... .milliseconds(2)
    /// Probabilities.
    var loss = 0.0
    var duplication = 0.0
    /// Whether a message may overtake earlier ones.
    var reorders = false
    /// Additional delays.
    var slow: [Route: Duration] = [:]
    var cut: Set<Route> = []
    /// When the certificates of some machines have expired. Their connections stay open, but new ones are refused.
    var certificateExpiry: [Int: Duration] = [:]
  }

  var conditions = Conditions() {
    didSet {
      let routes = startTimes.keys.flatMap { from in startTimes.keys.map { Route(from: from, to: $0) } }
      for route in routes where isBlocked(route, under: oldValue) { openSince[route] = world.now }
    }
  }
  /// Called with each message sent.
  var observer: (RaftMessage) -> Void = { _ in }

  private let world: World
  /// The attached processes, by member ID.
  private var ends: [UInt64: SimulatedLinks] = [:]
  /// When the latest process of each machine was attached.
  private var startTimes: [Int: Duration] = [:]
  private var openSince: [Route: Duration] = [:]
  /// When the last message on a route arrives.
  private var lastArrival: [Route: Duration] = [:]

  init(_ world: World) { self.world = world }

  var now: Duration { world.now }

  func attach(_ node: any NetworkNode, id: UInt64, machine: Int, runtime: SimulatedRuntime) -> SimulatedLinks {
    let links = SimulatedLinks(network: self, node: node, id: id, machine: machine, runtime: runtime)
    ends[id] = links
    startTimes[machine] = now
    keepConnected(links)
    return links
  }

  /// Members keep connections open even without messages. This is how a removed member learns of its removal.
  private func keepConnected(_ links: SimulatedLinks) {
    guard ends[links.id] === links else { return }
    for member in links.members.keys.sorted() { connect(to: member, by: links) }
    world.after(.seconds(1)) { [weak self] in self?.keepConnected(links) }
  }

  func connect(to member: UInt64, by links: SimulatedLinks) {
    transmit(to: member, by: links, deliver: { $0.meet(links.id) }, lose: {})
  }

  /// - Parameter isNoticed: whether connections break immediately, as when a process ends but its machine keeps
  ///   running.
  func detach(_ links: SimulatedLinks, isNoticed: Bool) {
    guard ends[links.id] === links else { return }
    ends[links.id] = nil
    guard isNoticed else { return }
    for witness in ends.values.sorted(by: { $0.machine < $1.machine }) where witness.members[links.id] != nil {
      let route = Route(from: links.machine, to: witness.machine)
      if isBlocked(route) { continue }
      world.at(arrival(by: route, leaving: world.now)) { witness.notify { $0.reportLost(links.id) } }
    }
  }

  /// Whether messages arrive in both directions.
  func areConnected(_ one: Int, _ other: Int) -> Bool {
    let route = Route(from: one, to: other)
    return !isBlocked(route) && !isBlocked(route.reversed)
  }

  private func isBlocked(_ route: Route) -> Bool { isBlocked(route, under: conditions) }

  private func isBlocked(_ route: Route, under conditions: Conditions) -> Bool {
    if conditions.cut.contains(route) { return true }
    guard let expiry = [route.from, route.to].compactMap({ conditions.certificateExpiry[$0] }).min() else {
      return false
    }
    return [startTimes[route.from], startTimes[route.to], openSince[route]].contains { $0 ?? .zero > expiry }
  }

  // MARK: Links

  func send(_ messages: [RaftMessage], by links: SimulatedLinks) {
    if links.runtime.isEnded { return }
    for message in messages where links.knows(message.to) {
      observer(message)
      // Raft tolerates duplicates, but a duplicate proposal would be executed twice. Real connections deliver it once.
      let isDuplicated = message.type != .msgProp && world.chance(conditions.duplication)
      for _ in 0..<(isDuplicated ? 2 : 1) {
        transmit(to: message.to, by: links) {
          $0.meet(links.id)
          $0.node?.receive([message])
        } lose: { [world] in
          if world.chance(0.5) { links.notify { $0.reportUnreachable(message.to) } }
        }
      }
    }
  }

  func send(_ snapshot: SnapshotMessage, by links: SimulatedLinks) {
    if links.runtime.isEnded { return }
    let target = snapshot.message.to
    guard links.knows(target) else { return links.notify { $0.reportSnapshot(to: target, isDelivered: false) } }
    observer(snapshot.message)
    let transfer = world.duration(in: .milliseconds(1) ... .milliseconds(300))
    let isReported = Atomic(false)
    let report: @Sendable (Bool) -> Void = { isDelivered in
      if isReported.exchange(true, ordering: .relaxed) { return }
      links.notify { $0.reportSnapshot(to: target, isDelivered: isDelivered) }
    }
    // A receiver that ends while it is paused neither takes the snapshot nor refuses it. A real sender gives up, too.
    links.runtime.perform(after: .seconds(15)) { report(false) }
    transmit(to: target, by: links, taking: transfer) { [world] end in
      end.meet(links.id)
      end.node?.receive(snapshot)
      // The confirmation can be lost even if the snapshot wasn't.
      report(!world.chance(0.1))
    } lose: {
      report(false)
    }
  }

  func ask(
    _ member: UInt64, _ question: PeerQuestion, timeout: Duration, by links: SimulatedLinks,
    then: @escaping @Sendable (Result<PeerAnswer, EtcdError>) -> Void
  ) {
    let call = Once(then)
    let refusal = EtcdError(.unavailable, "cannot connect to the member")
    guard links.knows(member) else { return links.runtime.perform { call.end(.failure(refusal)) } }
    links.runtime.perform(after: timeout) {
      call.end(.failure(EtcdError(.deadlineExceeded, "the member does not answer within \(timeout)")))
    }
    transmit(to: member, by: links) { end in
      end.answer(question) { [self] answer in
        transmit(to: links.id, by: end) { asker in
          if asker === links { call.end(answer) }
        } lose: {
        }
      }
    } lose: {
      links.runtime.perform { call.end(.failure(refusal)) }
    }
  }

  func connectedTime(of member: UInt64, by links: SimulatedLinks) -> Duration? {
    guard let other = ends[member], areConnected(links.machine, other.machine),
      let named = links.members[member], let namedThere = other.members[links.id]
    else { return nil }
    let route = Route(from: links.machine, to: other.machine)
    return world.now - max(named, namedThere, openSince[route] ?? .zero, openSince[route.reversed] ?? .zero)
  }

  // MARK: Transmission

  /// Sends something to the process that has a member's ID when it arrives.
  private func transmit(
    to member: UInt64, by links: SimulatedLinks, taking transfer: Duration = .zero,
    deliver: @escaping @Sendable (SimulatedLinks) -> Void, lose: @escaping @Sendable () -> Void
  ) {
    guard ends[links.id] === links else { return }
    guard let target = ends[member] else { return lose() }
    let route = Route(from: links.machine, to: target.machine)
    if isBlocked(route) || world.chance(conditions.loss) { return lose() }
    world.at(arrival(by: route, leaving: links.runtime.freeAt) + transfer) { [self] in
      guard let target = ends[member], !isBlocked(route) else { return lose() }
      if target.node?.hasRemoved(links.id) == true { return links.notify { $0.reportRemoved() } }
      target.runtime.perform { deliver(target) }
    }
  }

  private func arrival(by route: Route, leaving departure: Duration) -> Duration {
    let arrival = departure + world.duration(in: conditions.latency) + (conditions.slow[route] ?? .zero)
    if conditions.reorders { return arrival }
    lastArrival[route] = max(arrival, lastArrival[route] ?? .zero)
    return lastArrival[route] ?? arrival
  }
}
