import EtcdAPI
import Keyspace

// Timing what clients get. Calls begin by the clock, and not when the last one has ended: a member that runs only now and
// then answers at once a call that follows another.
//
//     tick      0    1    2    3    4    5
//     lane 0    |--|                |--|          A lane makes every fourth call, so that a member that hangs has only four
//     lane 1         |----------------------      of each kind waiting.
extension Examiner {
  private static let lanes = 4
  /// The time that the last calls get.
  private static let grace = Duration.milliseconds(250)

  private enum Call: CaseIterable, Sendable {
    /// The list of members needs neither the disk nor other members, so it takes as long as the way there and back.
    case way
    case read
    case write
    /// Shows who leads.
    case status
  }

  private struct Lane: Sendable {
    var endpoint: String
    var call: Call
    var number: Int
    var times: [Duration] = []
    var lateness: [Duration] = []
    var statuses: [StatusResponse] = []
    var longestAnswer: Duration?
  }

  /// Adds the times of calls to each member, one of each kind in every tick.
  func watch(
    _ seen: Observation, until end: ContinuousClock.Instant, every tick: Duration, into study: inout SamplingWindow
  )
    async
  {
    let lanes = seen.probes.filter(\.wasAsked).flatMap { probe in
      Self.calls(to: probe, in: seen).flatMap { call in
        (0..<Self.lanes).map { Lane(endpoint: probe.endpoint, call: call, number: $0) }
      }
    }
    let start = ContinuousClock.now
    let results = await cancelling(at: end + Self.grace) {
      async let pause: Void? = try? Task.sleep(until: end)
      let results = await askAll(lanes) { await run($0, from: start, until: end, every: tick) }
      await pause
      return results
    }
    study.lateness.add(results.flatMap(\.lateness))
    for lane in results {
      if let took = lane.longestAnswer {
        study.answering.insert(lane.endpoint)
        study.longestAnswer = max(study.longestAnswer, took)
      }
      switch lane.call {
      case .way: study.waits[lane.endpoint, default: Waits()].way.add(lane.times)
      case .read: study.waits[lane.endpoint, default: Waits()].read.add(lane.times)
      case .write: study.waits[lane.endpoint, default: Waits()].write.add(lane.times)
      case .status: break
      }
    }
    study.note(results.flatMap(\.statuses).filter { $0.header.clusterID == seen.clusterID })
  }

  /// Leaves out the calls that would be refused, since etcd counts and logs them.
  private static func calls(to probe: Probe, in seen: Observation) -> [Call] {
    let status: [Call] = probe.failure?.isRefusedAccess == true ? [] : [.status]
    switch seen.condition(of: probe) {
    case .foreign, .refusing: return []
    case .down, .unreachable, .unknown, .unstarted, .leaderless: return status
    case .serving, .stalled: return probe.isLearner ? status : [.way, .read, .write] + status
    }
  }

  private func run(
    _ lane: Lane, from start: ContinuousClock.Instant, until end: ContinuousClock.Instant, every tick: Duration
  ) async -> Lane {
    var lane = lane
    for number in sequence(first: lane.number, next: { $0 + Self.lanes }) {
      // The golden ratio spreads the calls over their ticks, so that they fall in step with nothing in the member.
      let offset = (Double(number) * 0.618 + (lane.call == .read ? 0.5 : 0)).truncatingRemainder(dividingBy: 1)
      let due = start + tick * (Double(number) + offset)
      if due >= end { break }
      if number >= Self.lanes, due < .now - tick { continue }
      let sleeps = due > .now
      guard (try? await Task.sleep(until: due)) != nil else { break }
      let began = ContinuousClock.now
      if sleeps { lane.lateness.append(began - due) }
      let result = await make(lane.call, at: lane.endpoint, statuses: &lane.statuses)
      switch result {
      case .success(let took):
        lane.times.append(took)
        lane.longestAnswer = max(took, lane.longestAnswer ?? took)
      case .failure(let error):
        // A client would have waited at least this long. That says nothing if other calls have taken longer.
        let waited = ContinuousClock.now - began
        if error.code == .deadlineExceeded || Task.isCancelled, waited > max(.seconds(1), lane.longestAnswer ?? .zero) {
          lane.times.append(waited)
        }
      }
    }
    return lane
  }

  private func make(
    _ call: Call, at endpoint: String, statuses: inout [StatusResponse]
  ) async -> Result<Duration, EtcdError> {
    let start = ContinuousClock.now
    do throws(EtcdError) {
      switch call {
      case .way: _ = try await etcd.call(RPCs.memberList, MemberListRequest(), at: endpoint)
      case .status: statuses.append(try await etcd.status(StatusRequest(), at: endpoint))
      case .read: return await read(at: endpoint).map(\.took)
      case .write: return await write(at: endpoint)
      }
    } catch {
      if !error.isRefusedAccess { return .failure(error) }
    }
    return .success(.now - start)
  }
}

/// Runs work that ends soon when it is cancelled, and cancels it at a time.
func cancelling<Value: Sendable>(
  at time: ContinuousClock.Instant, _ work: @escaping @Sendable () async -> Value
) async -> Value {
  await withTaskGroup(of: Value?.self) { group in
    group.addTask { await work() }
    group.addTask {
      try? await Task.sleep(until: time)
      return nil
    }
    while true {
      let value = await group.next()
      group.cancelAll()
      if let value = value ?? nil { return value }
    }
  }
}
