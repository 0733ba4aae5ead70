/// The requests of one gRPC method that ended with one error code.
struct RequestFailures {
  /// Monitoring tools send these, often without permission. This client notices by itself if they fail.
  private static let monitoringMethods: Set = [
    "Alarm", "AuthStatus", "HashKV", "LeaseLeases", "LeaseTimeToLive", "MemberList", "Status",
  ]
  /// These wait until the client gives up, as streams do.
  private static let blockingMethods: Set = ["Lock", "Campaign"]
  /// These are rare and important, so even one failure is worth knowing about, whichever side caused it.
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

  /// Health checks by users without the root role end like this. A request without a user gets InvalidArgument.
  var areDeniedReads: Bool { method == "Range" && ["PermissionDenied", "InvalidArgument"].contains(code) }

  /// Health checks end like this while a member waits for quorum after its start.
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
    return failures.sorted { (-$0.count, $0.method, $0.code) < (-$1.count, $1.method, $1.code) }
  }
}

extension Observation {
  /// The failures on a member during the sampling window, without the reads that this client sent.
  func failuresOfOtherClients(at probe: Probe) -> [RequestFailures] {
    guard let growth = window?.growth(of: probe) else { return [] }
    let own = probes.filter { $0.id == probe.id }.compactMap(latencies(at:))
    let sampledReads = Double(own.map(\.read.count).reduce(0, +))
    // The observations before, during and after the window also read, but less often than the sampling does.
    let ownReadsMax = 2 * (sampledReads + 1)
    return RequestFailures.all(in: growth).compactMap { failures in
      guard failures.method == "Range" else { return failures }
      var failures = failures
      if failures.areDeniedReads, probe.successfulRead?.wasDenied != false {
        if failures.count <= ownReadsMax { return nil }
        failures.count -= sampledReads
      } else if failures.areAbandonedReads {
        failures.count -= Double(own.map(\.abandonedReads).reduce(0, +))
      }
      failures.total = max(failures.count, failures.total - sampledReads)
      return failures.count > 0 ? failures : nil
    }
  }
}
