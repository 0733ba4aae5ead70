import EtcdAPI
import EtcdServer

/// Checks that a cluster recovers once its machines and network are repaired: it elects a leader, every voter takes
/// writes and answers reads, and all members reach the same state.
struct RecoveryChecker {
  /// The time limit for each step: a few elections.
  private static let timeout = Duration.seconds(20)

  let cluster: Cluster
  let history: History

  func check() throws(Violation) {
    try wait("a leader is elected") { cluster.leader != nil }
    for machine in voters {
      let client = Client(on: cluster, history, pause: .zero ... .zero)
      client.writeAndRead(on: machine)
      try wait("\(machine.name) takes a write and a read, or turns out to be removed") {
        client.isStopped || isRemoved(machine)
      }
      client.stop()
    }
    try wait("every member has applied the whole log") { isEveryoneUpToDate }
    try compareHashes()
  }

  /// Runs the simulation until a condition holds.
  func wait(_ condition: String, until isDone: () -> Bool) throws(Violation) {
    let end = cluster.world.now + Self.timeout
    while !isDone() {
      guard cluster.world.violation == nil else { return }
      guard cluster.world.now < end else {
        throw Violation(
          "a repaired cluster recovers",
          "after \(Self.timeout) it still isn't true that \(condition)\n\(cluster.description)")
      }
      cluster.world.run(for: .milliseconds(20))
    }
  }

  private var voters: [Machine] {
    let progress = cluster.leader?.node?.raftStatus.progress ?? []
    return progress.filter { !$0.isLearner }.compactMap { cluster.machine(of: $0.id) }
  }

  /// A removal requested before the repair may be applied only now.
  private func isRemoved(_ machine: Machine) -> Bool {
    guard let leader = cluster.leader?.node, let member = machine.member else { return false }
    return leader.hasRemoved(member)
  }

  private var isEveryoneUpToDate: Bool {
    guard let leader = cluster.leader?.node?.raftStatus else { return false }
    return leader.progress.allSatisfy {
      cluster.machine(of: $0.id)?.node?.raftStatus.applied == leader.lastIndex
    }
  }

  /// Compares etcd's hash of the keys on all members.
  private func compareHashes() throws(Violation) {
    let revision = cluster.revisionHistory.revision
    let members = (cluster.leader?.node?.raftStatus.progress ?? []).compactMap { cluster.machine(of: $0.id) }
    let hashes = Hashes()
    for machine in members { Administrator.requestHash(machine, at: revision) { hashes.add($0, of: machine.name) } }
    try wait("every member has reported its hash") { hashes.byMachine.count == members.count }
    if Set(hashes.byMachine.values).count > 1 {
      let list = hashes.byMachine.sorted { $0.key < $1.key }.map { "\($0.key) \($0.value)" }.joined(separator: ", ")
      throw Violation("members have the same state", "at revision \(revision) the hashes are \(list)")
    }
  }

  private final class Hashes: @unchecked Sendable {
    private(set) var byMachine: [String: UInt32] = [:]
    func add(_ hash: UInt32, of machine: String) { byMachine[machine] = hash }
  }
}
