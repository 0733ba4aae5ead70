import EtcdAPI
import EtcdClient
import GoText

// Rules about unusual activity. It is normal for some workloads, so it gets a note and doesn't affect the exit status.
extension Rules {
  static func heavyLoad(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    if window.isBrief { return [] }
    return LoadSignal.all.compactMap { signal in
      let rates = observation.reached.compactMap { probe -> (name: String, rate: Double)? in
        guard let growth = window.growth(of: probe), growth.seconds > 0 else { return nil }
        let ownWatches = observation.ownWatchCount(at: probe, during: window)
        return (probe.name, signal.amount(growth, ownWatches) / growth.seconds)
      }
      guard let (name, rate) = rates.max(of: \.rate), rate > signal.limit else { return nil }
      return Finding(
        .heavyLoad, .note, of: name, "\(name) \(signal.phrase(whole(rate.rounded()))) per second",
        .init(rate, limit: signal.limit, "\(signal.unit) per second"), remedy: "if this is unusual, \(signal.advice)")
    }
  }

  /// Reports a backlog of writes, unless a missing leader explains it. Rolling operations use this without sampling.
  static func writeBacklog(_ observation: Observation) -> [Finding] {
    guard observation.leader != nil else { return [] }
    return observation.reached.compactMap { probe in
      guard !probe.lacksLeader, let pending = probe.metrics?[.pendingProposals], pending > Limits.pendingProposals
      else { return nil }
      return Finding(
        .writeBacklog, .note, of: probe, "\(probe.name) has a backlog of \(whole(pending)) writes",
        .init(pending, limit: Limits.pendingProposals, "proposals"),
        remedy: "use `hotkeys` to see what clients are writing, and make them send fewer writes at a time")
    }
  }

  /// Estimates how many transactions fail their comparison. They return OK, but their Raft entries create no revision.
  static func transactionConflicts(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    guard !window.isBrief, let leader = observation.leader, let last = leader.status,
      let first = window.initialProbe(for: leader)?.status
    else { return [] }
    let transactions = observation.reached.compactMap(window.growth).map { growth in
      growth.sum(.requests) { $0["grpc_method"] == "Txn" && $0["grpc_code"] == "OK" }
    }.reduce(0, +)
    let ownEntries = Double(window.latencies.values.map(\.write.count).reduce(0, +))
    let entries = Double(last.raftIndex) - Double(first.raftIndex) - ownEntries
    let revisions = Double(last.header.revision) - Double(first.header.revision)
    // Cap the count at the Raft entries to exclude read-only transactions, which create no revision either.
    let ineffective = min(transactions, entries) - revisions
    guard ineffective > Limits.transactionConflictsPerSecond * window.seconds,
      ineffective > transactions * Limits.mostRequests
    else { return [] }
    return [
      Finding(
        .failingTransactions, .note,
        """
        about \(whole(ineffective)) of \(whole(transactions)) transactions in the last \(durationText(window.seconds)) \
        changed nothing
        """,
        .percent(fromFraction: ineffective / transactions, limit: Limits.mostRequests),
        remedy: "look for clients that keep retrying a compare-and-swap on the same key, and make them back off",
        run: ["hotkeys"])
    ]
  }

  static func massDeletion(_: Observation, _ window: SamplingWindow) -> [Finding] {
    guard let now = window.keyCounts.first, let peak = window.keyCounts.max(of: \.keys) else { return [] }
    let lost = peak.keys - now.keys
    let share = Double(lost) / Double(peak.keys)
    guard lost >= Limits.deletedKeys, share >= Limits.deletedKeyShare else { return [] }
    return [
      Finding(
        .keysDeleted, .note,
        "the number of keys has fallen from \(peak.keys) to \(now.keys) since revision \(peak.revision)",
        .percent(fromFraction: share, limit: Limits.deletedKeyShare),
        remedy: """
          if this was a mistake, save a snapshot now, because the next compaction may discard the deleted keys. Then \
          find the deletion with `log`, and reverse it with `revert`
          """,
        run: ["diff --prefix '' --rev \(peak.revision) --keys-only"])
    ]
  }

  static func connections(_ observation: Observation, _: SamplingWindow) -> [Finding] {
    let nearTheirLimit = descriptors(observation).map(\.member)
    return observation.reached.compactMap { probe in
      guard let open = probe.metrics?[.openFiles], open > Limits.connections, !nearTheirLimit.contains(probe.name)
      else { return nil }
      return Finding(
        .manyConnections, .note, of: probe, "\(probe.name) has \(whole(open)) open connections and files",
        .init(open, limit: Limits.connections, "descriptors"),
        remedy: "if you have far fewer clients, run `ss -tn` on the member's host to find one that leaks connections")
    }
  }

  static func memory(_ observation: Observation, _: SamplingWindow) -> [Finding] {
    observation.reached.compactMap { probe in
      // Skip etch, because it keeps its data in memory, and an embedded node shares its process with the shell.
      guard !probe.isEtch, let used = probe.metrics?[.memory], let size = probe.size else { return nil }
      let limit = Limits.baseMemory + Limits.memoryPerDatabaseByte * Double(size)
      guard used > limit else { return nil }
      return Finding(
        .highMemory, .note, of: probe,
        "\(probe.name) uses \(sizeText(whole(used))) of memory for a database of \(sizeText(size))",
        .init(used, limit: limit, "bytes"),
        remedy: """
          if memory use keeps growing, look for large range reads and slow watchers. With large values, lower \
          --snapshot-count, because etcd keeps that many writes in memory
          """)
    }
  }
}

extension Observation {
  /// The watches that this client opened at a member between the two readings of its metrics.
  fileprivate func ownWatchCount(at probe: Probe, during window: SamplingWindow) -> Int {
    guard let id = probe.id, let first = window.initialProbe(for: probe)?.metrics, let last = probe.metrics else {
      return 0
    }
    return identityWatches?.count(at: id, from: first.time, to: last.time) ?? 0
  }
}

extension MetricsPage {
  /// The watch requests that led to neither a new watcher nor an event. etcd has no metric for rejected watches.
  private var unproductiveWatchRequests: Double {
    let requests = sum(.messagesReceived) { $0["grpc_method"] == "Watch" }
    // Each watcher that was added or removed explains one request. An event may explain two: a create and a cancel.
    return requests - abs(sum(.watchers)) - 2 * sum(.watchEvents)
  }

  /// The watch streams that were closed and opened again. Other watchers' events don't distort this count.
  private var reopenedWatchStreams: Double {
    let opened = sum(.requestsStarted) { $0["grpc_method"] == "Watch" }
    return min(opened, requests["Watch"] ?? 0)
  }

  /// Estimates other clients' watch retries, with an allowance for Kubernetes's progress requests; 0 if there are few.
  fileprivate func repeatedWatchRequests(apartFrom ownWatches: Int) -> Double {
    let all = max(unproductiveWatchRequests - Limits.progressRequestsPerSecond * seconds, reopenedWatchStreams)
    let count = all - Double(ownWatches)
    return count >= Limits.repeatedEvents ? count : 0
  }
}

/// A metric whose rate of growth shows one kind of load.
private struct LoadSignal: Sendable {
  var amount: @Sendable (_ growth: MetricsPage, _ ownWatches: Int) -> Double
  /// The rate per second above which the load is reported.
  var limit: Double
  var unit: String
  var phrase: @Sendable (Int64) -> String
  var advice: String

  static let all = [
    LoadSignal(
      amount: { growth, _ in growth.sum(.requests) }, limit: 1000, unit: "requests",
      phrase: { "handles \($0) requests" },
      advice: "use `top` to see the requests by type"),
    // The limit is below 1 so that it catches a client that pauses for a second between attempts.
    LoadSignal(
      amount: { $0.repeatedWatchRequests(apartFrom: $1) }, limit: 0.7, unit: "requests",
      phrase: { "receives \($0) watch \($0 == 1 ? "request" : "requests")" },
      advice: "look for a client that keeps opening and cancelling watches, and check its log"),
    LoadSignal(
      amount: { growth, _ in growth.sum(.watchEvents) }, limit: 10_000, unit: "events",
      phrase: { "sends \($0) watch events" },
      advice: "use `hotkeys` to find a busy key that many clients may be watching"),
    LoadSignal(
      amount: { growth, _ in growth.sum(.expiredLeases) }, limit: 10, unit: "leases",
      phrase: { "expires \($0) leases" },
      advice: "find the clients that are not renewing their leases. When a lease expires, its keys are deleted"),
    LoadSignal(
      amount: { growth, _ in growth.sum(.sizeInUse) }, limit: 1e6, unit: "bytes",
      phrase: { "grows by \(sizeText($0))" },
      advice: "use `hotkeys` and `bigkeys` to see what clients are writing"),
  ]
}
