import EtcdAPI

/// A run of the simulation: faults are injected into a cluster while clients use it. Then everything is repaired, and
/// all guarantees are checked. The seed determines everything that happens.
///
///     0 s                                 10 s                    then
///     clients send requests ------------> | the cluster recovers  | the checkers compare what
///     faults are injected --------------> |                       | clients and members have seen
final class Trial {
  struct Summary: Sendable, CustomStringConvertible {
    var operations = 0
    var unanswered = 0
    var revisions = 0
    var terms = 0
    var events = 0
    var faults: [Fault: Int] = [:]

    mutating func add(_ other: Summary) {
      operations += other.operations
      unanswered += other.unanswered
      revisions += other.revisions
      terms += other.terms
      events += other.events
      faults.merge(other.faults, uniquingKeysWith: +)
    }

    var description: String {
      """
      \(operations) operations (\(unanswered) unanswered), \(revisions) revisions, \(terms) terms, \(events) events
      \(Fault.allCases.map { "\($0) \(faults[$0] ?? 0)" }.joined(separator: ", "))
      """
    }
  }

  private static let faultTime = Duration.seconds(10)

  let world: World
  private let cluster: Cluster
  private let faults: FaultInjector
  private let history = History()
  private let clients: [Client]
  private let watchers: [Watcher]
  private let leaseHolders: [LeaseHolder]
  private var leadership = LeadershipChecker()
  private var log = LogChecker()

  init(seed: UInt64, leaseHolderCount: Int = 2, faults: [Fault] = Fault.allCases, keepsLog: Bool = false) {
    let world = World(seed: seed, keepsLog: keepsLog)
    let sizes = [1, 3, 3, 3, 4, 5]
    let snapshotCounts = [nil, 10, 10, 50]
    let snapshotCount = snapshotCounts[world.number(in: 0..<snapshotCounts.count)]
    // With one entry per message, members often have only a part of what the leader sent.
    let messageSize = world.chance(0.3) ? 0 : 1 << 20
    let cluster = Cluster(sizes[world.number(in: 0..<sizes.count)], in: world) {
      $0.snapshotCount = snapshotCount
      $0.entriesPerMessageSize = messageSize
    }
    let pause = Duration.milliseconds(1) ... .milliseconds(world.number(in: 10..<200))
    clients = (0..<world.number(in: 1..<8)).map { [history] _ in Client(on: cluster, history, pause: pause) }
    watchers = (0..<world.number(in: 0..<4)).map { Watcher($0..<$0 + 3, on: cluster) }
    leaseHolders = (0..<leaseHolderCount).map { _ in LeaseHolder(on: cluster) }
    self.faults = FaultInjector(of: cluster, among: faults)
    self.world = world
    self.cluster = cluster
  }

  /// - Returns: the first violation, if any.
  func run() -> Violation? {
    defer { cluster.end() }
    cluster.network.observer = { [unowned self] message in
      do throws(Violation) {
        try leadership.observe(message)
        try log.observe(message)
      } catch {
        world.report(error)
      }
    }
    for machine in cluster.machines { cluster.start(machine) }
    for client in clients { client.run() }
    for watcher in watchers { watcher.run() }
    for holder in leaseHolders { holder.run() }
    faults.run()
    world.run(for: Self.faultTime)
    do throws(Violation) { try check() } catch { world.report(error) }
    return world.violation
  }

  private func check() throws(Violation) {
    if world.violation != nil { return }
    faults.stopAndRepair()
    for client in clients { client.stop() }
    for holder in leaseHolders { holder.stop() }
    let recovery = RecoveryChecker(cluster: cluster, history: history)
    try recovery.check()
    try recovery.wait("every watch has received everything") {
      watchers.allSatisfy { $0.hasReceivedAll(upTo: cluster.revisionHistory.revision) }
    }
    if world.violation != nil { return }

    let revisionHistory = cluster.revisionHistory
    for watcher in watchers { try WatchChecker.check(watcher.parts, of: watcher.keys, against: revisionHistory) }
    try AcknowledgementChecker.check(history.operations, against: revisionHistory)
    try history.reads.check(against: revisionHistory)
    try LinearizabilityChecker.check(history.operations, against: revisionHistory)
  }

  var summary: Summary {
    Summary(
      operations: history.operations.count, unanswered: history.operations.count { $0.end == nil },
      revisions: Int(cluster.revisionHistory.revision), terms: leadership.termCount, events: world.eventCount,
      faults: faults.counts)
  }
}
