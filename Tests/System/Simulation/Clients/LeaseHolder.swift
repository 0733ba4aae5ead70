import EtcdAPI
import EtcdServer

/// A client that keeps a lease alive through random machines. Checks that a lease exists for some time after it was
/// granted or renewed, which locks depend on.
///
///     node-1  grant 6 s  -> granted      exists for at least 1.8 s, even if all clocks run fast
///     node-3  renew      -> 6            1.8 s from here
///     node-2  renew      -> 0            !! unless 1.8 s have passed
final class LeaseHolder: @unchecked Sendable {
  private static let timeToLive: Int64 = 6
  private static let certainTime = Duration.milliseconds(1800)

  private let cluster: Cluster
  private var isStopped = false
  private var lease: (id: Int64, certainUntil: Duration)?

  private var world: World { cluster.world }

  init(on cluster: Cluster) { self.cluster = cluster }

  func stop() { isStopped = true }

  func run() {
    if isStopped { return }
    guard let machine = world.pick(cluster.serving) else { return pause() }
    let certainUntil = world.now + Self.certainTime
    if let lease {
      var request = LeaseKeepAliveRequest()
      request.id = lease.id
      machine.call(timeout: .seconds(1)) { [request] node, completion in
        node.leaseKeepAlive(request, by: .root, then: completion)
      } then: { [self] (result: Result<LeaseKeepAliveResponse, EtcdError>?) in
        if case .success(let response) = result { renewed(response.ttl, certainUntil, by: machine) }
        pause()
      }
    } else {
      var request = LeaseGrantRequest()
      request.ttl = Self.timeToLive
      machine.call(timeout: .seconds(1)) { [request] node, completion in
        node.leaseGrant(request, by: .root, then: completion)
      } then: { [self] (result: Result<LeaseGrantResponse, EtcdError>?) in
        if case .success(let response) = result { lease = (response.id, certainUntil) }
        // Renew immediately, as Go's client does.
        if lease == nil { pause() } else { run() }
      }
    }
  }

  private func pause() {
    world.after(world.duration(in: .milliseconds(1) ... .milliseconds(200))) { [weak self] in self?.run() }
  }

  private func renewed(_ timeToLive: Int64, _ certainUntil: Duration, by machine: Machine) {
    guard let known = lease else { return }
    if timeToLive > 0 {
      // Start over often, because errors are most likely at the beginning.
      lease = world.chance(0.5) ? nil : (known.id, certainUntil)
    } else {
      lease = nil
      guard world.now < known.certainUntil else { return }
      world.report(
        Violation(
          "a lease exists until its time is over",
          "\(machine.name) reports it expired \(known.certainUntil - world.now) too early"))
    }
  }
}
