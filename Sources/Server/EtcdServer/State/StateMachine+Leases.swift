import EtcdAPI
import EtcdState

extension StateMachine {
  /// Removes the expired leases from the queue, and returns them with the time of the next check.
  /// - Parameter due: the time for which this check was scheduled.
  func takeExpiredLeases(due: Duration) -> (expired: [Int64], next: Duration?) {
    let now = now
    return core.withLock { core in
      // An earlier check has replaced this one, and has scheduled the next.
      if core.scheduledExpiry != due { return ([], nil) }
      core.scheduledExpiry = nil
      if core.isClosed || !core.isPrimary { return ([], nil) }
      // etcd's limit. It leaves room for other requests when many leases expire together.
      return (core.expiry.takeExpired(now: now, limit: 500), core.expiryToSchedule())
    }
  }

  /// The time that leases have left, if they were granted for longer than the interval. Their renewals wait until
  /// ``finish(_:)``.
  func beginLeaseCheckpoints(every interval: Duration) -> [LeaseCheckpoint] {
    let now = now
    return core.withLock { core in
      guard core.isPrimary, core.awaitingCheckpoint.isEmpty else { return [] }
      return core.state.leases.ids.compactMap { id in
        guard let granted = core.state.leases[id]?.timeToLive, .seconds(granted) > interval,
          let remaining = core.expiry.remaining(id, now: now), remaining > .zero
        else { return nil }
        let seconds = Int64((remaining / .seconds(1)).rounded(.up))
        guard seconds < granted else { return nil }
        core.awaitingCheckpoint[id] = []
        return .with { ($0.id, $0.remainingTtl) = (id, seconds) }
      }
    }
  }

  func finish(_ checkpoints: [LeaseCheckpoint]) {
    let renewals = core.withLock { core in
      checkpoints.flatMap { core.awaitingCheckpoint.removeValue(forKey: $0.id) ?? [] }
    }
    for renew in renewals { renew() }
  }
}

extension StateMachine.Core {
  /// The time of the next check for expired leases, if this member leads and no earlier one is scheduled.
  mutating func expiryToSchedule() -> Duration? {
    guard isPrimary, let next = expiry.nextDeadline, scheduledExpiry.map({ next < $0 }) ?? true else { return nil }
    scheduledExpiry = next
    return next
  }

  /// Gives every lease its full time again, as a new leader does: it doesn't know when they were last renewed.
  mutating func renewLeases(now: Duration, extension: Duration) {
    for (id, grant) in state.leases.grants { expiry.set(id, deadline: now + `extension` + .seconds(grant.renewal)) }
  }

  enum Renewal {
    case renewed(LeaseBook.Grant)
    /// The lease is past its deadline, and about to be revoked. It can't be renewed.
    case expired
    /// A checkpoint of the lease is on its way into the log. It would shorten a renewal that came first.
    case checkpointing
    case gone
  }

  /// Gives a lease its full time again.
  mutating func renew(_ id: Int64, now: Duration) -> Renewal {
    guard let grant = state.leases[id], let remaining = expiry.remaining(id, now: now) else { return .gone }
    if remaining <= .zero { return .expired }
    if awaitingCheckpoint[id] != nil { return .checkpointing }
    // A later deadline needs no timer of its own: the timer for the old deadline finds it.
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
      response.ttl = expiry.remaining(request.id, now: now)?.components.seconds ?? grant.timeToLive
      if request.keys { response.keys = state.keys(of: request.id) }
    }
    return response
  }
}
