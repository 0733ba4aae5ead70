import EtcdAPI
import Keyspace

// Measures the latency that clients see. Requests start on a schedule, not when the previous one ends. Otherwise a
// throttled member would look fast, because it is always awake just after it has responded.
//
//     tick        0    1    2    3    4    5
//     worker 0    |--|                |--|        Each worker sends every fourth request, so a member that hangs has
//     worker 1         |---------------------     at most four requests of each kind outstanding.
extension Examiner {
  private static let workersPerKind = 4
  /// How long the last requests may take after sampling has ended.
  private static let gracePeriod = Duration.milliseconds(250)

  private enum RequestKind: Sendable {
    /// Lists the members. That needs neither the disk nor other members, so it measures the network round trip.
    case network
    case read
    case write
    /// Shows which member is the leader.
    case status
  }

  private struct Worker: Sendable {
    var endpoint: String
    var kind: RequestKind
    var firstTick: Int
    var latencies: [Duration] = []
    var schedulingDelays: [Duration] = []
    var statuses: [StatusResponse] = []
    var slowestResponse: Duration?
    var abandonedReads = 0
    var errors: [EtcdError] = []

    /// When to send a tick's request, as a fraction of the tick. Multiples of the golden ratio are spread evenly, so
    /// the requests can't synchronize with periodic activity in the member.
    func offset(inTick number: Int) -> Double {
      let goldenRatioFraction = 0.618
      var offset = Double(number) * goldenRatioFraction
      // Keep reads half a tick away from writes.
      if kind == .read { offset += 0.5 }
      return offset.truncatingRemainder(dividingBy: 1)
    }
  }

  /// Sends each member one request of each kind per tick, and records the latencies.
  func sampleLatencies(
    of observation: Observation, until end: ContinuousClock.Instant, every tick: Duration,
    into window: inout SamplingWindow
  ) async {
    let workers = observation.probes.filter(\.wasContacted).flatMap { probe in
      Self.requestKinds(for: probe, in: observation).flatMap { kind in
        (0..<Self.workersPerKind).map { Worker(endpoint: probe.endpoint, kind: kind, firstTick: $0) }
      }
    }
    let start = ContinuousClock.now
    let finished = await cancelling(at: end + Self.gracePeriod) {
      let finished = await askAll(workers) { await run($0, from: start, until: end, every: tick) }
      try? await Task.sleep(until: end)  // Sampling lasts until `end`, even if the workers finish early.
      return finished
    }
    window.schedulingDelay.add(finished.flatMap(\.schedulingDelays))
    for worker in finished {
      if let latency = worker.slowestResponse {
        window.responsiveEndpoints.insert(worker.endpoint)
        window.slowestResponse = max(window.slowestResponse, latency)
      }
      var latencies = window.latencies[worker.endpoint, default: RequestLatencies()]
      switch worker.kind {
      case .network: latencies.network.add(worker.latencies)
      case .read: latencies.read.add(worker.latencies)
      case .write: latencies.write.add(worker.latencies)
      case .status: continue
      }
      latencies.abandonedReads += worker.abandonedReads
      latencies.errors += worker.errors
      window.latencies[worker.endpoint] = latencies
    }
    window.recordLeaders(from: finished.flatMap(\.statuses).filter { $0.header.clusterID == observation.clusterID })
  }

  /// The kinds of request to send to a member. Omits those that etcd would reject, because it counts and logs them.
  private static func requestKinds(for probe: Probe, in observation: Observation) -> [RequestKind] {
    var kinds: [RequestKind] = []
    switch observation.condition(of: probe) {
    case .foreign, .refusing: return []
    case .down, .unreachable, .unknown, .unstarted, .leaderless: break
    case .serving, .stalled: if !probe.isLearner { kinds = [.network, .read, .write] }
    }
    if probe.failure?.isRefusedAccess != true { kinds.append(.status) }
    return kinds
  }

  private func run(
    _ worker: Worker, from start: ContinuousClock.Instant, until end: ContinuousClock.Instant, every tick: Duration
  ) async -> Worker {
    var worker = worker
    for number in sequence(first: worker.firstTick, next: { $0 + Self.workersPerKind }) {
      let due = start + tick * (Double(number) + worker.offset(inTick: number))
      if due >= end { break }
      // Skip the ticks that passed while the previous request was outstanding.
      if number != worker.firstTick, due < .now - tick { continue }
      let isAheadOfSchedule = due > .now
      guard (try? await Task.sleep(until: due)) != nil else { break }
      let sentAt = ContinuousClock.now
      if isAheadOfSchedule { worker.schedulingDelays.append(sentAt - due) }
      let slowest = worker.slowestResponse ?? .zero
      switch await send(worker.kind, to: worker.endpoint, statuses: &worker.statuses) {
      case .success(let latency):
        worker.latencies.append(latency)
        worker.slowestResponse = max(latency, slowest)
      case .failure(let error):
        // An abandoned wait is only a lower bound, so record it only if it exceeds a second and the slowest response.
        let wasAbandoned = error.code == .deadlineExceeded || Task.isCancelled
        let waited = ContinuousClock.now - sentAt
        if wasAbandoned, waited > max(.seconds(1), slowest) { worker.latencies.append(waited) }
        if wasAbandoned, worker.kind == .read { worker.abandonedReads += 1 }
        if !wasAbandoned, !error.isRefusedAccess { worker.errors.append(error) }
      }
    }
    return worker
  }

  private func send(
    _ kind: RequestKind, to endpoint: String, statuses: inout [StatusResponse]
  ) async -> Result<Duration, EtcdError> {
    let start = ContinuousClock.now
    do throws(EtcdError) {
      switch kind {
      case .network: _ = try await etcd.call(RPCs.memberList, MemberListRequest(), at: endpoint)
      case .status: statuses.append(try await etcd.status(StatusRequest(), at: endpoint))
      case .read: return await read(at: endpoint).map(\.latency)
      case .write: return await write(at: endpoint)
      }
    } catch {
      if !error.isRefusedAccess { return .failure(error) }  // A refusal still measures the round trip.
    }
    return .success(.now - start)
  }
}
