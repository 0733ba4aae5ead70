import EtcdAPI
import EtcdState

extension StateMachine {
  enum Renewal {
    case renewed(LeaseBook.Grant)
    /// The lease is about to be revoked, or a checkpoint of it is on its way into the log.
    case postponed
    case gone
    /// Only the leader renews leases.
    case notPrimary
  }
}

extension StateMachine.Core {
  /// Handles the timer that was set for `due`. Returns the leases to revoke, and the time for the next timer.
  mutating func takeExpiredLeases(due: Duration, now: Duration) -> (expired: [Int64], next: Duration?) {
    if scheduledExpiry != due { return ([], nil) }  // A timer with an earlier deadline has replaced this one.
    scheduledExpiry = nil
    if isClosed || !isPrimary || !expiresLeases { return ([], nil) }
    // Take at most as many leases as etcd does, to leave room for other requests when many expire together.
    let overdue = expiry.takeExpired(now: now, limit: 500)
    return (overdue.filter { holdCounts[$0] == nil }, expiryToSchedule())
  }

  /// Holds a lease: keeps it from expiring while a renewal waits. Returns false if the lease has already expired.
  mutating func hold(_ id: Int64, now: Duration) -> Bool {
    if let remaining = remainingTime(of: id, now: now), remaining <= .zero { return false }
    holdCounts[id, default: 0] += 1
    return true
  }

  /// Ends a hold, and returns the next expiry check to schedule. The lease gets its full TTL even if the renewal
  /// failed, because its client couldn't retry while it was waiting.
  mutating func release(_ id: Int64, now: Duration) -> Duration? {
    if let count = holdCounts.removeValue(forKey: id), count > 1 { holdCounts[id] = count - 1 }
    if let grant = state.leases[id], let remaining = expiry.remaining(id, now: now) {
      // Don't shorten a lease that an election has extended beyond its TTL.
      expiry.set(id, deadline: now + max(remaining, .seconds(grant.timeToLive)))
    }
    return expiryToSchedule()
  }

  /// The time until a lease expires: negative if it has expired, nil if it is unknown. A held lease has its full TTL.
  private func remainingTime(of id: Int64, now: Duration) -> Duration? {
    if expiresLeases, holdCounts[id] == nil { return expiry.remaining(id, now: now) }
    return state.leases[id].map { .seconds($0.timeToLive) }
  }

  /// Returns a checkpoint (the remaining TTL) of each partly elapsed lease whose TTL exceeds `interval`, and postpones
  /// the renewals of those leases. Returns none on a follower, or while earlier checkpoints are pending.
  mutating func beginLeaseCheckpoints(every interval: Duration, now: Duration) -> [LeaseCheckpoint] {
    guard isPrimary, awaitingCheckpoint.isEmpty else { return [] }
    return state.leases.ids.compactMap { id in
      guard let granted = state.leases[id]?.timeToLive, .seconds(granted) > interval,
        let remaining = remainingTime(of: id, now: now), remaining > .zero
      else { return nil }
      let seconds = Int64((remaining / .seconds(1)).rounded(.up))
      guard seconds < granted else { return nil }
      awaitingCheckpoint[id] = []
      return .with { ($0.id, $0.remainingTtl) = (id, seconds) }
    }
  }

  /// The time of the next check for expired leases, if this member leads and no earlier one is scheduled.
  mutating func expiryToSchedule() -> Duration? {
    guard isPrimary, let next = expiry.nextDeadline else { return nil }
    if let scheduledExpiry, scheduledExpiry <= next { return nil }
    scheduledExpiry = next
    return next
  }

  /// Restarts each lease at its full or checkpointed TTL, plus `extension`. A new leader does this, because it doesn't
  /// know when the leases were last renewed.
  mutating func renewLeases(now: Duration, extension: Duration) {
    for (id, grant) in state.leases.grants { expiry.set(id, deadline: now + `extension` + .seconds(grant.renewal)) }
  }

  mutating func renew(_ id: Int64, now: Duration, retry: Waker) throws(EtcdError) -> StateMachine.Renewal {
    if isClosed || hasHandedOverLeases { throw .stopped }
    if !isPrimary { return .notPrimary }
    guard let grant = state.leases[id], let remaining = remainingTime(of: id, now: now) else { return .gone }
    if remaining <= .zero {
      // Fail instead of waiting, because no lease can be revoked while this alarm is raised.
      if state.alarms.contains(.corrupt) { throw .corrupt }
      // Wait for the revocation, so that the lease's keys are gone when the client learns that it has expired.
      awaitingRevocation[id, default: []].append(retry)
      return .postponed
    }
    if awaitingCheckpoint[id] != nil {
      // Wait for the pending checkpoint, which would otherwise undo this renewal.
      awaitingCheckpoint[id]?.append(retry)
      return .postponed
    }
    // Set no new timer, because the timer for the old deadline schedules the next check when it fires.
    expiry.set(id, deadline: now + .seconds(grant.timeToLive))
    return .renewed(grant)
  }

  mutating func takeAwaitingRevocation() -> [Waker] {
    defer { awaitingRevocation = [:] }
    return awaitingRevocation.values.flatMap { $0 }
  }

  func timeToLive(_ request: LeaseTimeToLiveRequest, now: Duration) -> LeaseTimeToLiveResponse {
    var response = LeaseTimeToLiveResponse()
    response.header.revision = state.store.revision
    response.id = request.id
    response.ttl = -1
    if let grant = state.leases[request.id] {
      response.grantedTtl = grant.timeToLive
      // The only non-leader to get here is a sole member with a failed disk. Report the TTL that a restart will give.
      let remaining = isPrimary ? remainingTime(of: request.id, now: now) : .seconds(grant.renewal)
      response.ttl = remaining?.components.seconds ?? grant.timeToLive
    }
    return response
  }
}
