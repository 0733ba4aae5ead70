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
    case gone
  }

  /// Gives a lease its full time again.
  mutating func renew(_ id: Int64, now: Duration) -> Renewal {
    guard let grant = state.leases[id], let remaining = expiry.remaining(id, now: now) else { return .gone }
    if remaining <= .zero { return .expired }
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
