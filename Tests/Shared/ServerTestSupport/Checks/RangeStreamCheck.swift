import EtcdAPI
import EtcdClient
import Foundation
import GRPCWire
import TestSupport
import Testing

/// Compares the parts of a streamed range with the response to a plain one.
enum RangeStreamCheck {
  /// Every target and order, with and without a limit, a filter, and values.
  private static let requests = RangeRequest.SortTarget.allCases.flatMap { target in
    RangeRequest.SortOrder.allCases.flatMap { order in
      let variants: [(inout RangeRequest) -> Void] = [
        { _ in }, { $0.limit = 3 }, { $0.limit = 25 }, { $0.keysOnly = true }, { $0.countOnly = true },
        { $0.revision = 20 }, { $0.minModRevision = 5 }, { $0.maxModRevision = 5 }, { $0.minCreateRevision = 5 },
        { $0.maxCreateRevision = 5 },
      ]
      return variants.map { vary in
        var request = RangeRequest("k", "l")
        (request.sortTarget, request.sortOrder) = (target, order)
        vary(&request)
        return request
      }
    }
  }

  static func stream(_ request: RangeRequest, from peer: RawPeer) async throws -> [RangeResponse] {
    let stream = try await RawStream.open(RPCs.rangeStream, on: peer)
    try await stream.send(request)
    stream.stream.finish()
    var parts: [RangeResponse] = []
    while let part = try await stream.next() { parts.append(part.rangeResponse) }
    return parts
  }

  static func checkCombinations(on release: RealEtcd.Release) async throws {
    let server = try await RealEtcd.start(release, .init(arguments: ["--unsafe-no-fsync"]))
    let etcd = try RemoteEtcd(.init(endpoints: [server.clientURL]))
    let peer = try await RawPeer.connect(server.clientAddress)
    for number in (11...40).reversed() { _ = try await etcd.put(PutRequest("k\(number)", "\(number * 7 % 31)")) }
    for request in Self.requests {
      let isOrdered = request.sortOrder == .descend || request.sortOrder == .ascend && request.sortTarget != .key
      let bounds = [
        request.minModRevision, request.maxModRevision, request.minCreateRevision, request.maxCreateRevision,
      ]
      if isOrdered || bounds.contains(5) {
        let refusal = await #expect(throws: GRPCStatus.self) { try await stream(request, from: peer) }
        let expected: EtcdError = isOrdered ? .streamWithOrder : .streamWithFilter
        #expect(refusal?.code == .unimplemented && refusal?.message == expected.message, "\(request)")
        continue
      }
      let whole = try await etcd.range(request)
      #expect(try await etcd.rangeInParts(request) == whole, "\(request)")
      let parts = try await stream(request, from: peer)
      var joined = try #require(parts.last)
      joined.kvs = parts.flatMap(\.kvs)
      // etcd 3.7.1 sorts each part by itself, and then repeats some keys and skips others.
      if release == .v37, request.sortTarget != .key { continue }
      #expect(joined == whole, "\(request)")
    }
    await etcd.close()
  }
}
