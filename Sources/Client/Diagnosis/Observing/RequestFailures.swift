/// The requests of one gRPC method that ended with one error code.
struct RequestFailures {
  /// Methods whose failures are ignored. Monitoring tools often call them without permission, and etch tests them too.
  private static let monitoringMethods: Set = [
    "Alarm", "AuthStatus", "HashKV", "LeaseLeases", "LeaseTimeToLive", "MemberList", "Status",
  ]
  /// Methods that may block until the client gives up, as streams do.
  private static let blockingMethods: Set = ["Lock", "Campaign"]
  /// Methods that are so rare and important that even one failure is reported, whichever side caused it.
  private static let maintenanceMethods: Set = ["Defragment", "Snapshot"]
  /// Depending on the release, etcd records one of these when a client stops waiting.
  private static let abandonmentCodes: Set = ["Canceled", "DeadlineExceeded", "Unavailable", "Unknown"]
  /// Errors that correct clients expect, such as for revoking a lease that has already expired.
  private static let expectedCodes = [
    "Authenticate": "FailedPrecondition", "Compact": "OutOfRange", "LeaseRevoke": "NotFound",
    "MemberAdd": "Unavailable", "MemberPromote": "FailedPrecondition", "RoleAdd": "FailedPrecondition",
    "UserAdd": "FailedPrecondition",
  ]

  var method: String
  var code: String
  var count: Double
  /// All requests of the method, whatever their code.
  var total: Double

  var share: Double { count / total }

  var areMaintenance: Bool { Self.maintenanceMethods.contains(method) }

  /// True for denied reads, such as unprivileged health checks. etcd denies anonymous requests with InvalidArgument.
  var areDeniedReads: Bool { method == "Range" && ["PermissionDenied", "InvalidArgument"].contains(code) }

  /// True for reads that the client stopped waiting for, as health checks do while a starting member lacks quorum.
  var areAbandonedReads: Bool { method == "Range" && Self.abandonmentCodes.contains(code) }

  /// The failures that are not part of normal operation, most frequent first.
  static func all(in page: MetricsPage) -> [RequestFailures] {
    let totals = page.requests
    let failures = page.samples(of: .requests).compactMap { labels, count -> RequestFailures? in
      guard count > 0, let method = labels["grpc_method"], let code = labels["grpc_code"], code != "OK",
        let total = totals[method], !monitoringMethods.contains(method), expectedCodes[method] != code
      else { return nil }
      let waitsForClient = labels["grpc_type"] != "unary" || blockingMethods.contains(method)
      if waitsForClient, abandonmentCodes.contains(code), !maintenanceMethods.contains(method) { return nil }
      return RequestFailures(method: method, code: code, count: count, total: total)
    }
    return failures.sorted { first, second in
      if first.count != second.count { return first.count > second.count }
      return (first.method, first.code) < (second.method, second.code)
    }
  }
}

extension Observation {
  /// The failures on a member during the sampling window, without the reads that this client sent.
  func failuresOfOtherClients(at probe: Probe) -> [RequestFailures] {
    guard let growth = window?.growth(of: probe) else { return [] }
    let ownLatencies = probes.filter { $0.id == probe.id }.compactMap(latencies(at:))
    let sampledReads = Double(ownLatencies.map(\.read.count).reduce(0, +))
    // This client also reads when it probes, though less often than when it samples, so doubling gives an upper bound.
    let ownReadsMax = 2 * (sampledReads + 1)
    return RequestFailures.all(in: growth).compactMap { failures in
      guard failures.method == "Range" else { return failures }
      var failures = failures
      let mayDenyOwnReads = probe.successfulRead?.wasDenied ?? true
      if failures.areDeniedReads, mayDenyOwnReads {
        if failures.count <= ownReadsMax { return nil }
        failures.count -= sampledReads
      } else if failures.areAbandonedReads {
        failures.count -= Double(ownLatencies.map(\.abandonedReads).reduce(0, +))
      }
      failures.total = max(failures.count, failures.total - sampledReads)
      return failures.count > 0 ? failures : nil
    }
  }
}
