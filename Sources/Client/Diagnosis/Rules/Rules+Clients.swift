import EtcdAPI
import GoText

// Rules about the load that clients put on a cluster.
extension Rules {
  private static let readMethods: Set<String?> = ["Range", "RangeStream", "Txn", "Watch"]

  static func slowRequests(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    observation.reached.compactMap { slowRequests(at: $0, window) }
  }

  private static func slowRequests(at probe: Probe, _ window: SamplingWindow) -> Finding? {
    guard let growth = window.growth(of: probe) else { return nil }
    let slow = growth.sum(.slowApplies)
    // The total is at least the number of new revisions, because a member also applies writes sent to other members.
    let firstRevision = window.initialProbe(for: probe)?.revision ?? 0
    let lastRevision = probe.revision ?? 0
    let unaryRequests = growth.sum(.requests) { $0["grpc_type"] == "unary" }
    let total = max(unaryRequests, Double(lastRevision - firstRevision), slow)
    guard slow >= Limits.repeatedEvents, slow > total * Limits.slowRequestShare else { return nil }
    return Finding(
      .slowRequests, slow >= Limits.eventsMin ? .warning : .note, of: probe,
      """
      in the last \(durationText(window.seconds)), \(whole(slow)) of \(whole(total)) requests on \(probe.name) took \
      more than 100 ms
      """,
      .percent(fromFraction: slow / total, limit: Limits.slowRequestShare),
      remedy: "search the member's log for \"took too long\" to find the slow requests")
  }

  static func largeReads(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    observation.reached.compactMap { probe in
      guard let growth = window.growth(of: probe), let bytes = growth[.bytesToClients], growth.seconds > 1 else {
        return nil
      }
      let isSendingSnapshot = growth.sum(.messagesSent) { $0["grpc_method"] == "Snapshot" } != 0
      if isSendingSnapshot { return nil }  // A backup's bytes would be mistaken for large reads.
      var responses = growth.sum(.messagesSent) { readMethods.contains($0["grpc_method"]) }
      if let ownReads = observation.latencies(at: probe)?.read.count { responses -= Double(ownReads) }
      let rate = bytes / growth.seconds
      let averageSize = bytes / responses
      guard rate > Limits.readRate, responses >= Limits.largeReadsMin, averageSize > Limits.readSize else { return nil }
      return Finding(
        .largeReads, .warning, of: probe,
        """
        clients are reading \(sizeText(whole(rate))) per second from \(probe.name), with an average response size of \
        \(sizeText(whole(averageSize)))
        """,
        .init(rate, limit: Limits.readRate, "bytes per second"),
        remedy: """
          large responses use a lot of the member's memory. Unless an export is running, find the client that reads \
          large ranges, and change it to use pagination or a watch
          """)
    }
  }

  static func logins(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    observation.reached.compactMap { probe in
      guard let growth = window.growth(of: probe), let logins = growth.requests["Authenticate"],
        logins >= Limits.eventsMin, logins > Limits.loginsPerSecond * growth.seconds
      else { return nil }
      let nonzeroSeconds = max(growth.seconds, 0.001)
      let rate = logins / nonzeroSeconds
      return Finding(
        .frequentLogins, .warning, of: probe,
        """
        clients are logging in \(whole(rate)) times per second on \(probe.name), and each password check is \
        CPU-intensive
        """,
        .init(rate, limit: Limits.loginsPerSecond, "logins per second"),
        remedy: """
          find the client that reconnects for every request, and change it to reuse its connection or to authenticate \
          with a certificate
          """)
    }
  }

  static func slowWatchers(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    observation.reached.compactMap { probe in
      guard let atStart = window.initialProbe(for: probe)?.metrics?[.slowWatchers],
        let atEnd = probe.metrics?[.slowWatchers]
      else { return nil }
      // Take the lower count, because a watcher that starts at an old revision briefly counts as slow too.
      let count = min(atStart, atEnd)
      guard count > 0 else { return nil }
      let watchers = count == 1 ? "1 watcher" : "\(whole(count)) watchers"
      return Finding(
        .slowWatchers, count >= Limits.slowWatchers ? .warning : .note, of: probe,
        "\(watchers) on \(probe.name) cannot keep up with new events",
        .init(count, limit: Limits.slowWatchers, "watchers"),
        remedy: """
          look for a client that is suspended or is not reading its watch events. That client has stale data, and its \
          pending events use up the member's memory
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
        remedy: """
          check whether the key needs to be written so often, because etcd keeps every version until the next \
          compaction
          """,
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
        """
        there are \(leases.count) leases, and many appear to be unused: \(leases.withoutKeys) of \(leases.sampled) \
        sampled leases have no keys attached
        """,
        .init(Double(leases.count), limit: Double(Limits.leases), "leases"),
        remedy: """
          find the client that creates leases without revoking them; the TTLs may help to identify it. The unused \
          leases will expire after you stop that client
          """,
        run: ["lease list -l"])
    ]
  }

  static func overdueLeases(_: Observation, _ window: SamplingWindow) -> [Finding] {
    guard let ttl = window.leases?.lowestTTL else { return [] }
    let overdue = -Double(ttl)
    guard overdue > Limits.leaseOverdue else { return [] }
    return [
      Finding(
        .overdueLeases, .warning,
        "a lease expired \(durationText(overdue)) ago but has not been revoked, so its keys and locks still exist",
        .init(overdue, limit: Limits.leaseOverdue, "seconds"),
        remedy: """
          search the leader's log for \"failed to revoke\". If many leases expired at once, wait for the leader to \
          catch up
          """)
    ]
  }

  static func blockedLocks(_: Observation, _ window: SamplingWindow) -> [Finding] {
    guard let lock = window.leases?.blockedLock else { return [] }
    let clients = lock.waiters == 1 ? "1 client has" : "\(lock.waiters) clients have"
    return [
      Finding(
        .lockWaiters, .note,
        "\(clients) been waiting for the lock \(keyText(lock.name)) for at least \(durationText(window.seconds))",
        remedy: "if this is unusual, check whether the client that holds the lock is stuck", run: ["locks"])
    ]
  }

  static func watchers(_ observation: Observation, _ window: SamplingWindow) -> [Finding] {
    observation.reached.compactMap { probe in
      guard let count = probe.metrics?[.watchers], count > Limits.watchers else { return nil }
      var text = "\(probe.name) has \(whole(count)) watchers"
      var severity = Finding.Severity.note
      let otherCounts = observation.reached.filter { $0.id != probe.id }.compactMap { $0.metrics?[.watchers] }
      if let highest = otherCounts.max() {
        text += ", while no other member has more than \(whole(highest))"
        if count > Limits.watcherImbalance * highest { severity = .warning }
      }
      if let added = window.growth(of: probe)?[.watchers], added > Limits.newWatchersPerSecond * window.seconds {
        text += "; \(whole(added)) watchers were added in the last \(durationText(window.seconds))"
        severity = .warning
      }
      return Finding(
        .watcherLeak, severity, of: probe, text, .init(count, limit: Limits.watchers, "watchers"),
        remedy:
          "look for a client that never cancels its watches. The watchers are released when that client disconnects")
    }
  }
}
