import Diagnosis
import EtcdAPI
import ShellCore
import ShellTerminal

/// Points out the usual mistakes in starting a new member, while etch waits for it to join.
struct JoinAdvice {
  private static let delay = Duration.seconds(30)

  private let name: String
  private let invocation: Invocation
  private let hintTime: ContinuousClock.Instant
  private var hasPrintedHint = false
  private var reportedEndpoints: Set<String> = []

  init(for name: String, on operation: RollingOperation) {
    self.name = name
    invocation = operation.invocation
    hintTime = .now + min(Self.delay, operation.timeLimit / 2)
  }

  mutating func update(for member: Member, in cluster: Observation) {
    if cluster.hasJoined(member) { return }
    let foreignEndpoints = cluster.probes.filter { cluster.condition(of: $0) == .foreign }.map(\.endpoint)
    for endpoint in foreignEndpoints where !reportedEndpoints.contains(endpoint) {
      reportedEndpoints.insert(endpoint)
      invocation.session.warnAfterwards(
        Warning(
          """
          a separate cluster is running at \(endpoint), and writes to that address don't reach this cluster. If that \
          server is \(name), stop it now, move its data directory aside, and start it with the settings above
          """))
    }
    guard !hasPrintedHint, .now > hintTime else { return }
    hasPrintedHint = true
    invocation.console.writeErrorLine(
      """
      if you have already started \(name), check its log. It cannot join if it still has its old data directory, or if \
      its --initial-cluster or --initial-cluster-state differs from the settings above
      """)
  }
}
