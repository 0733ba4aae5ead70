import EtcdAPI

/// Revokes expired leases while this member leads.
extension EtcdNode {
  /// Schedules a check for expired leases at a time that ``StateMachine/expiryToSchedule()`` returned.
  func scheduleExpiry(at due: Duration) {
    // A timer may fire slightly early. The minimum delay keeps it from being rescheduled in a busy loop.
    runtime.after(max(.milliseconds(1), due - now)) { [weak self] in self?.revokeExpired(due) }
  }

  private func revokeExpired(_ due: Duration) {
    // Read the term before taking the leases: a re-election in between would extend them, and must void the revocation.
    let term = term.load(ordering: .relaxed)
    let (expired, next) = stateMachine.takeExpiredLeases(due: due)
    if let next { scheduleExpiry(at: next) }
    metrics.leasesExpired.add(expired.count)
    for id in expired {
      var request = LeaseRevokeRequest()
      request.id = id
      // Revoke only in the current term, because a later leader may renew the lease. If the revocation fails, the
      // expiry queue returns the lease again.
      propose(.leaseRevoke(request), by: .root, leadingIn: term) { _ in }
    }
  }
}
