import EtcdAPI
import GoText

// Rules about the load that clients put on a cluster.
extension Rules {
  /// The gRPC codes that etcd's own alert counts, except those that a client's mistake can also cause.
  private static let failureCodes = ["DataLoss", "DeadlineExceeded", "Internal", "ResourceExhausted", "Unavailable"]
  private static let readMethods: Set<String?> = ["Range", "RangeStream", "Txn", "Watch"]

  static func requests(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    observation.reached.flatMap { probe -> [Finding] in
      guard let growth = window.growth(of: probe) else { return [] }
      let failing = failedRequests(at: probe, growth, window) ?? failedProposals(at: probe, growth, window)
      return [failing, slowRequests(at: probe, growth, window)].compactMap(\.self)
    }
  }

  private static func failedRequests(at probe: Probe, _ growth: MetricsPage, _ window: SamplingWindow) -> Finding? {
    let total = growth.unaryRequestCount
    let failed = failureCodes.map(growth.unaryRequests(withCode:)).reduce(0, +)
    guard failed >= Limits.eventsMin, failed > total * Limits.failedRequestShare,
      let commonestCode = failureCodes.max(of: growth.unaryRequests(withCode:))
    else { return nil }
    return Finding(
      .failingRequests, .warning, of: probe.name,
      """
      \(whole(failed)) of \(whole(total)) requests to \(probe.name) failed in \(durationText(window.seconds)), most \
      with \(commonestCode)
      """,
      .percent(fromFraction: failed / total, limit: Limits.failedRequestShare), remedy: "its log names them")
  }

  private static func failedProposals(at probe: Probe, _ growth: MetricsPage, _ window: SamplingWindow) -> Finding? {
    let rate = growth.sum(.failedProposals) / window.seconds
    guard rate > Limits.failedProposalsPerSecond else { return nil }
    return Finding(
      .failingRequests, .warning, of: probe.name,
      "\(whole(rate)) writes a second at \(probe.name) don't get into the log",
      .init(rate, limit: Limits.failedProposalsPerSecond, "proposals per second"), remedy: "see its log")
  }

  private static func slowRequests(at probe: Probe, _ growth: MetricsPage, _ window: SamplingWindow) -> Finding? {
    let slow = growth.sum(.slowApplies)
    // A member also applies the writes that were sent to other members.
    let firstRevision = window.initialProbe(for: probe)?.revision ?? 0
    let lastRevision = probe.revision ?? 0
    let total = max(growth.unaryRequestCount, Double(lastRevision - firstRevision), slow)
    guard slow >= Limits.eventsMin, slow > total * Limits.slowRequestShare else { return nil }
    return Finding(
      .slowRequests, .warning, of: probe.name,
      """
      \(probe.name) took more than 100 ms for \(whole(slow)) of \(whole(total)) requests in \
      \(durationText(window.seconds))
      """,
      .percent(fromFraction: slow / total, limit: Limits.slowRequestShare),
      remedy: "its log names them (\"took too long\"): look for large ranges, and for a lack of CPU or memory")
  }

  static func largeReads(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    observation.reached.compactMap { probe in
      guard let growth = window.growth(of: probe), let bytes = growth[.bytesToClients], growth.seconds > 1 else {
        return nil
      }
      let isSendingSnapshot = growth.sum(.messagesSent) { $0["grpc_method"] == "Snapshot" } != 0
      if isSendingSnapshot { return nil }
      var responses = growth.sum(.messagesSent) { readMethods.contains($0["grpc_method"]) }
      if let ownReads = observation.waits(at: probe)?.read.count { responses -= Double(ownReads) }
      let rate = bytes / growth.seconds
      let averageSize = bytes / responses
      guard rate > Limits.readRate, responses >= Limits.largeReadsMin, averageSize > Limits.readSize else { return nil }
      return Finding(
        .largeReads, .warning, of: probe.name,
        """
        clients read \(sizeText(whole(rate))) a second from \(probe.name), in answers of \
        \(sizeText(whole(averageSize)))
        """,
        .init(rate, limit: Limits.readRate, "bytes per second"),
        remedy: """
          unless this is an export, find the client that lists so much, and let it watch or read pages: the member \
          holds each answer in its memory
          """)
    }
  }

  static func logins(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    observation.reached.compactMap { probe in
      guard let growth = window.growth(of: probe), let logins = growth.requests["Authenticate"],
        logins >= Limits.eventsMin,
        logins > Limits.loginsPerSecond * growth.seconds
      else { return nil }
      let nonzeroSeconds = max(growth.seconds, 0.001)
      let rate = logins / nonzeroSeconds
      return Finding(
        .frequentLogins, .warning, of: probe.name,
        "clients log in \(whole(rate)) times a second at \(probe.name), and each login takes much CPU",
        .init(rate, limit: Limits.loginsPerSecond, "logins per second"),
        remedy:
          "find the client that connects anew for each request, and let it keep its connection or use a certificate")
    }
  }

  static func slowWatchers(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    observation.reached.compactMap { probe in
      guard let atStart = window.initialProbe(for: probe)?.metrics?[.slowWatchers],
        let atEnd = probe.metrics?[.slowWatchers]
      else { return nil }
      // A watcher that starts at an old revision also counts as slow, but only briefly.
      let count = min(atStart, atEnd)
      guard count >= Limits.slowWatchers else { return nil }
      return Finding(
        .slowWatchers, .warning, of: probe.name,
        "\(whole(count)) watchers at \(probe.name) don't keep up with the changes",
        .init(count, limit: Limits.slowWatchers, "watchers"),
        remedy: """
          look among its clients for one that is stopped or doesn't read its events; it has old data, and its events \
          take the member's memory
          """)
    }
  }

  static func hotKey(_: Observation, _ window: SamplingWindow) -> [Finding] {
    guard let churn = window.churn, churn.allChanges >= Limits.hotKeyChangesMin else { return [] }
    let share = Double(churn.changes) / Double(churn.allChanges)
    guard share > Limits.hotKeyShare else { return [] }
    return [
      Finding(
        .hotKey, .note, "\(churn.changes) of the last \(churn.allChanges) changes were to \(keyText(churn.key))",
        .percent(fromFraction: share, limit: Limits.hotKeyShare),
        remedy: "see whether its writer needs to write so often: each value is kept until a compaction",
        run: ["hotkeys"])
    ]
  }

  static func leases(_: Observation, _ window: SamplingWindow) -> [Finding] {
    guard let leases = window.leases, leases.count > Limits.leases,
      Double(leases.withoutKeys) > Double(leases.sampled) * Limits.unusedLeaseShare
    else { return [] }
    return [
      Finding(
        .leaseLeak, .warning,
        "there are \(leases.count) leases, and \(leases.withoutKeys) of \(leases.sampled) in a sample have no keys",
        .init(Double(leases.count), limit: Double(Limits.leases), "leases"),
        remedy: """
          a client grants leases and doesn't revoke them; their time to live may tell which. They end by themselves \
          once it stops
          """,
        run: ["lease list -l"])
    ]
  }

  static func watchers(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    observation.reached.compactMap { probe in
      guard let count = probe.metrics?[.watchers], count > Limits.watchers else { return nil }
      var text = "\(probe.name) has \(whole(count)) watchers"
      var severity = Finding.Severity.note
      let otherCounts = observation.reached.filter { $0.id != probe.id }.compactMap { $0.metrics?[.watchers] }
      if let highest = otherCounts.max() {
        text += ", and the others at most \(whole(highest))"
        if count > Limits.watcherImbalance * highest { severity = .warning }
      }
      if let added = window.growth(of: probe)?[.watchers], added > Limits.newWatchersPerSecond * window.seconds {
        text += "; \(whole(added)) came in \(durationText(window.seconds))"
        severity = .warning
      }
      return Finding(
        .watcherLeak, severity, of: probe.name, text, .init(count, limit: Limits.watchers, "watchers"),
        remedy: "look among its clients for one that doesn't cancel its watches; they end with its connection")
    }
  }
}

// Streams aren't counted, because they routinely end with an error code.
extension MetricsPage {
  fileprivate var unaryRequestCount: Double { sum(.requests) { $0["grpc_type"] == "unary" } }

  fileprivate func unaryRequests(withCode code: String) -> Double {
    sum(.requests) { $0["grpc_type"] == "unary" && $0["grpc_code"] == code }
  }
}
