import EtcdAPI
import EtcdServer
import Foundation
import Keyspace
import SwiftProtobuf
import Synchronization

/// A node that passes for a remote one, and counts its calls.
final class FarEtcd: EtcdWrapper, RemoteReader {
  enum Stream: CaseIterable { case unknown, whole, failing, endingEarly }

  struct Counts {
    var ranges = 0
    var readsInParts = 0
    var parts = 0
    var refusals = 0
    var underWay = 0
    var mostUnderWay = 0
  }

  let base: any Etcd
  private let stream: Stream
  private let beforeCall: @Sendable (any Message, FarEtcd) async throws -> Void
  private let state = Mutex(Counts())

  /// - Parameter beforeCall: may hold a call back, or make it fail.
  init(
    _ base: any Etcd, stream: Stream = .unknown,
    beforeCall: @escaping @Sendable (any Message, FarEtcd) async throws -> Void = { _, _ in }
  ) { (self.base, self.stream, self.beforeCall) = (base, stream, beforeCall) }

  var counts: Counts { state.withLock { $0 } }

  func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    state.withLock {
      if request is RangeRequest { $0.ranges += 1 }
      $0.underWay += 1
      $0.mostUnderWay = max($0.mostUnderWay, $0.underWay)
    }
    defer { state.withLock { $0.underWay -= 1 } }
    try await prepare(request)
    let response = try await base.call(rpc, request, at: endpoint)
    let isRange = (request as? RangeRequest)?.rangeEnd.isEmpty == false  // As in the real client.
    if isRange, let limit = ResponseLimit.bytes, try! response.serializedData().count > limit {
      state.withLock { $0.refusals += 1 }
      throw EtcdError(.resourceExhausted, "grpc: received message larger than max")
    }
    return response
  }

  private func prepare(_ request: any Message) async throws(EtcdError) {
    do { try await beforeCall(request, self) } catch { throw error as? EtcdError ?? .cancelled }
  }

  func parts(
    of request: RangeRequest, isStreamed: Bool, window: Int
  ) async throws(EtcdError) -> ResponseStream<RangeResponse> {
    if isStreamed, stream == .unknown { throw EtcdError(.unimplemented, "unknown method RangeStream") }
    state.withLock { $0.readsInParts += 1 }
    let rest = Mutex<RangeResponse?>(try await base.range(request))
    return ResponseStream { [self] () async throws(EtcdError) -> RangeResponse? in
      guard var answer = rest.withLock({ $0.take() }) else { return nil }
      if [.failing, .endingEarly].contains(stream), counts.parts == 3 {
        if stream == .failing { throw .timeoutDueToConnectionLost }
        return nil
      }
      state.withLock { $0.parts += 1 }
      try await prepare(request)
      // The server reads each part of a stream anew, and so notices a compaction.
      if isStreamed { _ = try await base.range(RangeRequest(KeyRange(key: request.key), at: request.revision)) }
      if answer.kvs.isEmpty { return answer }
      let keys = Array(answer.kvs.prefix(isStreamed ? 30 : 10))
      answer.kvs.removeFirst(keys.count)
      rest.withLock { [answer] in $0 = answer }
      return .with { ($0.kvs, $0.more) = (keys, true) }
    } cancel: {
    }
  }
}

extension EtcdNode {
  static func boot(with pairs: [KeyValue]) async throws -> EtcdNode {
    let node = try boot()
    for kv in pairs { _ = try await node.put(.with { ($0.key, $0.value) = (kv.key, kv.value) }) }
    return node
  }
}
