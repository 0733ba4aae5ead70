import EtcdAPI
import EtcdState
import MVCC

extension EtcdNode {
  /// Grants a lease. It gets a new ID unless the request has one.
  public func leaseGrant(
    _ request: LeaseGrantRequest, by caller: Caller, then: @escaping Completion<LeaseGrantResponse>
  ) {
    var request = request
    if request.id == 0 { request.id = Int64(nextID()) }
    do throws(EtcdError) { try stateMachine.admit(.leaseGrant(request), by: caller) } catch {
      return then(.failure(error))
    }
    propose(.leaseGrant(request), by: caller, then: then) {
      if case .leaseGrant(let response) = $0 { response } else { nil }
    }
  }

  public func leaseRevoke(
    _ request: LeaseRevokeRequest, by caller: Caller, then: @escaping Completion<LeaseRevokeResponse>
  ) {
    do throws(EtcdError) { try stateMachine.admit(.leaseRevoke(request), by: caller) } catch {
      return then(.failure(error))
    }
    propose(.leaseRevoke(request), by: caller, then: then) {
      if case .leaseRevoke(let response) = $0 { response } else { nil }
    }
  }

  /// Renews a lease once. The response for a lease that is gone has a TTL of 0.
  public func leaseKeepAlive(
    _ request: LeaseKeepAliveRequest, by caller: Caller, then: @escaping Completion<LeaseKeepAliveResponse>
  ) {
    do throws(EtcdError) {
      try stateMachine.checkLeaseRenewal(request.id, by: caller)
    } catch {
      return then(.failure(error))
    }
    whenLeaseIsCurrent(of: request.id, isRenewal: true, or: then) { [self] in
      var response = LeaseKeepAliveResponse()
      response.id = request.id
      // Read the revision before renewing: clients may assume that the lease's keys existed at that revision.
      fill(&response.header)
      renew(response, then: then)
    }
  }

  /// - Parameter response: the response to send, with every field set except the TTL.
  private func renew(_ response: LeaseKeepAliveResponse, then: @escaping Completion<LeaseKeepAliveResponse>) {
    let id = response.id
    let term = term.load(ordering: .relaxed)
    let renewal: StateMachine.Renewal
    do throws(EtcdError) {
      renewal = try stateMachine.renewLease(id, retry: Waker { [weak self] in self?.renew(response, then: then) })
    } catch {
      return then(.failure(error))
    }
    let responseWithTTL: @Sendable (Int64) -> LeaseKeepAliveResponse = { timeToLive in
      var response = response
      response.ttl = timeToLive
      return response
    }
    switch renewal {
    case .postponed: break  // The state machine calls `retry` later.
    case .gone: then(.success(responseWithTTL(0)))
    case .renewed(let grant):
      metrics.leasesRenewed.add()
      // A lease that was loaded from a backup has no deadline until its first renewal, so it may need a timer now.
      if replicator == nil, let expiry = stateMachine.expiryToSchedule() { scheduleExpiry(at: expiry) }
      let response = responseWithTTL(grant.timeToLive)
      let hasCheckpoint = grant.remaining != 0
      guard hasCheckpoint else { return then(.success(response)) }
      // Clear the lease's checkpoint by proposing one without a remaining time. Otherwise, the next leader would go
      // back to the remaining time that was saved before this renewal.
      var checkpoint = LeaseCheckpoint()
      checkpoint.id = id
      var request = LeaseCheckpointRequest()
      request.checkpoints = [checkpoint]
      propose(.leaseCheckpoint(request), by: .root, leadingIn: term) { then($0.map { _ in response }) }
    case .notPrimary:
      askLeader(.renewLease(id), then: { then($0.replacingLeaseNotFound(responseWithTTL(0))) }) {
        if case .leaseRenewed(let timeToLive) = $0 { responseWithTTL(timeToLive) } else { nil }
      }
    }
  }

  public func leaseTimeToLive(
    _ request: LeaseTimeToLiveRequest, by caller: Caller, then: @escaping Completion<LeaseTimeToLiveResponse>
  ) {
    do throws(EtcdError) {
      try stateMachine.checkTimeToLive(request, by: caller)
    } catch {
      return then(.failure(error))
    }
    whenLeaseIsCurrent(of: request.id, or: then) { [self] in
      guard case (var response, let state)? = stateMachine.timeToLive(request) else {
        // Only the leader tracks deadlines, so ask it. etcd reports a lease that is gone with a TTL of -1.
        var gone = LeaseTimeToLiveResponse()
        gone.id = request.id
        gone.ttl = -1
        fill(&gone.header)
        return askLeader(.timeToLive(request), then: { [gone] in then($0.replacingLeaseNotFound(gone)) }) {
          if case .timeToLive(let response) = $0 { response } else { nil }
        }
      }
      fill(&response.header)
      // `state` is set only if the request asks for the lease's keys. A granted TTL of 0 means that the lease is gone.
      guard let state, response.grantedTtl > 0 else { return then(.success(response)) }
      let respondWithKeys: @Sendable () -> Void = { [self, response] in
        let bytes = state.store.records(of: request.id).reduce(0) { $0 + 100 + $1.keyCount }
        respond(then, using: Self.copiesOfResponse * bytes) {
          var response = response
          response.keys = state.keys(of: request.id)
          return response
        }
      }
      let hasManyKeys = state.store.keyCount(of: request.id) > StateMachine.Core.effortLimit
      if hasManyKeys { runtime.run(on: .reads, respondWithKeys) } else { respondWithKeys() }
    }
  }

  /// Calls back once this leader's view of a lease is reliable. A follower calls back at once, as it asks the leader.
  ///
  /// The leader's view can be wrong in two ways. It may not have applied the grant yet, because it is newly elected or
  /// another member applied the grant first. Or its disk or process has hung, and a new leader has revoked the lease.
  private func whenLeaseIsCurrent<Response>(
    of id: Int64, isRenewal: Bool = false, or refused: @escaping Completion<Response>,
    _ then: @escaping @Sendable () -> Void
  ) {
    guard let isKnown = stateMachine.leaderKnowsLease(id) else { return then() }  // Nil on a follower.
    let timeSinceLastBatch = replicator?.timeSinceLastBatch ?? .zero  // Grows while the Raft loop is stalled.
    let isResponsive = timeSinceLastBatch <= configuration.heartbeatInterval * 3
    if isKnown, isResponsive { return then() }
    // Tolerate a stall of two election timeouts while a long write is being applied. This is safe because electing a
    // new leader takes one election timeout, and the new leader extends every lease by another election timeout.
    if isKnown, timeSinceLastBatch < configuration.electionTimeout * 2, stateMachine.isApplyingLongWrite {
      return then()
    }
    // Confirm leadership with a linearizable read. That can be slow, so a renewal first holds the lease, which keeps it
    // from expiring. No hold is needed if the read won't wait (sole voter, or no log), or the lease has expired.
    guard isRenewal, !stateMachine.commitsAlone, let replicator, stateMachine.holdLease(id) else {
      return whenCurrent(or: refused, then)
    }
    replicator.read { [self] error in
      if let expiry = stateMachine.releaseLease(id) { scheduleExpiry(at: expiry) }
      if let error { refused(.failure(error)) } else { then() }
    }
  }

  public func leaseLeases(
    _ request: LeaseLeasesRequest, by caller: Caller, then: Completion<LeaseLeasesResponse>
  ) {
    answer(then) { () throws(EtcdError) in try stateMachine.leases(by: caller) }
  }
}

extension Result where Failure == EtcdError {
  /// Turns the `leaseNotFound` error of etcd's leader into `response`, because that error isn't meant for clients.
  fileprivate func replacingLeaseNotFound(_ response: Success) -> Self {
    if case .failure(.leaseNotFound) = self { .success(response) } else { self }
  }
}
