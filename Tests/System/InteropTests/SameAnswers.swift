import EtcdAPI
import TestSupport
import Testing

/// Sends the same random requests to two servers and expects the same responses, including errors, hashes and
/// revisions.
func expectSameAnswers(
  _ real: any Etcd, _ ours: any Etcd, count: Int, _ test: String = #function,
  sourceLocation: SourceLocation = #_sourceLocation
) async {
  var operations = RandomOperations(seed: TestSeed.make(test))
  for number in 1...count {
    let operation = operations.next()
    let (expected, actual) = await withChildTasks { children in
      let theirAnswer = children.start { await operation.answer(of: real) }
      let ourAnswer = await operation.answer(of: ours)
      return (await theirAnswer.value(), ourAnswer)
    }
    guard actual == expected else {
      Issue.record(
        "operation \(number): \(operation)\n--- etcd\n\(expected.text)\n--- ours\n\(actual.text)",
        sourceLocation: sourceLocation)
      return
    }
    operations.revision = max(operations.revision, actual.revision)
  }
}

extension RandomOperations.Operation {
  /// A response without the parts that differ between any two clusters.
  struct Answer: Equatable, Sendable {
    var text: String
    /// 0 for an error.
    var revision: Int64 = 0

    init(_ response: some ResponseWithHeader) {
      var response = response
      let revision = response.header.revision
      response.header = .with { $0.revision = revision }
      self.revision = revision
      text = "\(response)"
    }

    init(_ error: EtcdError) { text = "\(error.code): \(error.message)" }
  }

  func answer(of etcd: any Etcd) async -> Answer {
    do throws(EtcdError) {
      switch self {
      case .range(let request):
        var response = try await etcd.range(request)
        Self.orderTies(of: request.sortTarget, in: &response.kvs)
        return Answer(response)
      case .put(let request): return Answer(try await etcd.put(request))
      case .delete(let request): return Answer(try await etcd.deleteRange(request))
      case .txn(let request): return Answer(try await etcd.txn(request))
      case .compact(let request): return Answer(try await etcd.compact(request))
      case .grant(let request): return Answer(try await etcd.leaseGrant(request))
      case .revoke(let request): return Answer(try await etcd.leaseRevoke(request))
      case .keepAlive(let request): return Answer(try await etcd.leaseKeepAlive(request))
      case .timeToLive(let request):
        var response = try await etcd.leaseTimeToLive(request)
        // The remaining time depends on when the request is made.
        if response.ttl > 0 { response.ttl = 1 }
        // etcd returns them in random order.
        response.keys.sort { $0.lexicographicallyPrecedes($1) }
        return Answer(response)
      case .leases:
        // etcd sorts them by expiry, which depends on when they were granted.
        var response = try await etcd.leaseLeases(LeaseLeasesRequest())
        response.leases.sort { $0.id < $1.id }
        return Answer(response)
      case .hash(let request):
        var response = try await etcd.hashKV(request, at: etcd.endpoints[0])
        // A field of etcd 3.6.
        response.hashRevision = 0
        // etcd refused the compacted revision itself until 3.5.6.
        if request.revision != 0, request.revision == response.compactRevision { throw .compacted }
        return Answer(response)
      }
    } catch {
      return Answer(error)
    }
  }

  /// Sorts keys with equal sort values by key.
  private static func orderTies(of target: RangeRequest.SortTarget, in kvs: inout [KeyValue]) {
    func isTie(_ a: KeyValue, _ b: KeyValue) -> Bool {
      switch target {
      case .version: a.version == b.version
      case .create: a.createRevision == b.createRevision
      case .mod: a.modRevision == b.modRevision
      case .value: a.value == b.value
      default: false
      }
    }
    var start = 0
    while start < kvs.count {
      let end = kvs[start...].firstIndex { !isTie(kvs[start], $0) } ?? kvs.count
      kvs[start..<end].sort { $0.key.lexicographicallyPrecedes($1.key) }
      start = max(end, start + 1)
    }
  }
}
