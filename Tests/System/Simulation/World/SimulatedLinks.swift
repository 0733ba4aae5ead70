import EtcdAPI
import EtcdServer

/// A process's connection to a ``SimulatedNetwork``.
final class SimulatedLinks: PeerLinks, @unchecked Sendable {
  private let network: SimulatedNetwork
  private(set) weak var node: (any NetworkNode)?
  let id: UInt64
  let machine: Int
  let runtime: SimulatedRuntime
  /// The release that the process claims to be.
  var release = EtcdRelease.version
  /// The other members that the node has named, each with the time since when. Only these are connected with.
  private(set) var members: [UInt64: Duration] = [:]
  /// Others that have called. They can be answered.
  private var callers: Set<UInt64> = []

  init(
    network: SimulatedNetwork, node: any NetworkNode, id: UInt64, machine: Int, runtime: SimulatedRuntime
  ) {
    self.network = network
    self.node = node
    self.id = id
    self.machine = machine
    self.runtime = runtime
  }

  /// Calls the node once its current call has returned.
  func notify(_ call: @escaping @Sendable (any NetworkNode) -> Void) {
    runtime.perform { [self] in
      if let node { call(node) }
    }
  }

  /// Whether the process knows where a member is.
  func knows(_ member: UInt64) -> Bool { members[member] != nil || callers.contains(member) }

  /// Notes where a request has come from.
  func meet(_ member: UInt64) { if members[member] == nil { callers.insert(member) } }

  // MARK: Called by the node

  func send(_ messages: [RaftMessage]) { network.send(messages, by: self) }
  func send(_ snapshot: SnapshotMessage) { network.send(snapshot, by: self) }

  func setMembers(_ members: [Member]) {
    let before = self.members
    let others = members.map(\.id).filter { $0 != id }
    self.members = Dictionary(uniqueKeysWithValues: others.map { ($0, before[$0] ?? network.now) })
    callers.subtract(others)
    for member in others where before[member] == nil { network.connect(to: member, by: self) }
  }

  func ask(
    _ member: UInt64, _ question: PeerQuestion, timeout: Duration,
    then: @escaping @Sendable (Result<PeerAnswer, EtcdError>) -> Void
  ) {
    network.ask(member, question, timeout: timeout, by: self, then: then)
  }

  /// Answers a question of another member.
  func answer(_ question: PeerQuestion, then: @escaping @Sendable (Result<PeerAnswer, EtcdError>) -> Void) {
    node?.answer(question) { [release] answer in
      guard case .success(.versions(_, let cluster)) = answer else { return then(answer) }
      then(.success(.versions(server: release, cluster: cluster)))
    }
  }

  func connectedTime(of member: UInt64) -> Duration? { network.connectedTime(of: member, by: self) }
  func close() async { network.detach(self, isNoticed: true) }
}

/// A completion handler that is called only with the first result.
final class Once<Value: Sendable>: @unchecked Sendable {
  private var then: (@Sendable (Value) -> Void)?

  init(_ then: @escaping @Sendable (Value) -> Void) { self.then = then }

  func end(_ value: Value) {
    let then = then.take()
    then?(value)
  }
}
