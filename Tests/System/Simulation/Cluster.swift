import EtcdAPI
import EtcdServer

/// The machines, the network between them, and the writes their nodes report.
final class Cluster: @unchecked Sendable {
  let world: World
  let network: SimulatedNetwork
  private(set) var machines: [Machine] = []
  private(set) var revisionHistory = RevisionHistory()

  /// The watch on each machine's node, and the next revision expected from it.
  private var listeners: [Int: (reader: WatchReader, next: Int64)] = [:]
  private let configure: (inout NodeConfiguration) -> Void

  /// - Parameter configure: changes the configuration of every node.
  init(_ size: Int, in world: World, configure: @escaping (inout NodeConfiguration) -> Void = { _ in }) {
    self.world = world
    self.configure = configure
    network = SimulatedNetwork(world)
    let initialMembers = (1...size).map { InitialMember(name: Machine.name($0), peerURLs: [Machine.peerURL($0)]) }
    for _ in 1...size { add(size == 1 ? .alone : .together(initialMembers)) }
  }

  /// Adds a machine. Its node isn't started yet.
  @discardableResult
  func add(_ bootstrap: ClusterBootstrap) -> Machine {
    let number = machines.count + 1
    var configuration = NodeConfiguration(.folder(Machine.folder))
    configuration.name = Machine.name(number)
    configuration.peerURLs = [Machine.peerURL(number)]
    configuration.clientURLs = ["http://\(configuration.name):2379"]
    configuration.bootstrap = bootstrap
    configure(&configuration)
    let machine = Machine(number, configuration, on: network, in: world)
    machines.append(machine)
    return machine
  }

  /// Starts a machine's node and watches everything it applies, from the first write on.
  func start(_ machine: Machine) {
    guard machine.process == nil else { return }
    let known = revisionHistory.revision
    machine.start()
    listen(to: machine, from: 2)
    machine.node?.whenReady { [unowned self, weak node = machine.node] in
      guard let node, node.revision < known else { return }
      world.report(
        Violation(
          "a member has caught up when it is ready",
          "\(machine.name) has revision \(node.revision), and revision \(known) was there when it started"))
    }
  }

  var running: [Machine] { machines.filter { $0.node != nil } }
  /// The machines that take clients.
  var serving: [Machine] { machines.filter(\.servesClients) }

  /// The leader of the highest term, as far as the nodes know.
  var leader: Machine? {
    running.filter { $0.node?.raftStatus.role == .leader }.max {
      $0.node?.raftStatus.term ?? 0 < $1.node?.raftStatus.term ?? 0
    }
  }

  func machine(of member: UInt64) -> Machine? { machines.first { $0.member == member } }

  /// The state of every node, one per line.
  var description: String {
    let lines = machines.map { machine -> String in
      guard let raftStatus = machine.node?.raftStatus else {
        return "  \(machine.name) is off\(machine.failure.map { ": \($0)" } ?? "")"
      }
      return
        "  \(machine.name) \(raftStatus.role) term \(raftStatus.term) leader \(String(raftStatus.leader, radix: 16)) "
        + "last \(raftStatus.lastIndex) committed \(raftStatus.committed) applied \(raftStatus.applied)"
    }
    return lines.joined(separator: "\n")
  }

  /// Ends everything and breaks reference cycles.
  func end() {
    for machine in machines {
      machine.kill()
      machine.releaseEnded()
    }
    for listener in listeners.values { listener.reader.cancel() }
    listeners = [:]
    world.end()
  }

  private func listen(to machine: Machine, from start: Int64) {
    guard let process = machine.process else { return }
    let reader = WatchReader(0..<Keyspace.keyCount, from: start, on: process) { [unowned self] response in
      if response.canceled { return listen(to: machine, from: response.compactRevision) }
      do throws(Violation) {
        let writes = response.events.map { Write($0) }
        try revisionHistory.add(writes, from: &listeners[machine.number]!.next, by: machine.name)
      } catch {
        world.report(error)
      }
    }
    guard let reader else { return }
    listeners[machine.number] = (reader, start)
    reader.read()
  }
}
