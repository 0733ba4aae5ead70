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
    var parts = 0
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
    return try await base.call(rpc, request, at: endpoint)
  }

  private func prepare(_ request: any Message) async throws(EtcdError) {
    do { try await beforeCall(request, self) } catch { throw error as? EtcdError ?? .cancelled }
  }

  func parts(of request: RangeRequest) async throws(EtcdError) -> ResponseStream<RangeStreamResponse> {
    if stream == .unknown { throw EtcdError(.unimplemented, "unknown method RangeStream") }
    let rest = Mutex<RangeRequest?>(request)
    return ResponseStream { [self] () async throws(EtcdError) -> RangeStreamResponse? in
      guard var request = rest.withLock({ $0.take() }) else { return nil }
      if stream != .whole, counts.parts == 3 {
        if stream == .failing { throw .timeoutDueToConnectionLost }
        return nil
      }
      state.withLock { $0.parts += 1 }
      request.limit = 30
      try await prepare(request)
      var part = try await base.range(request)
      if part.more {
        request.key = part.kvs.last!.key + [0]
        rest.withLock { [request] in $0 = request }
        part = .with { $0.kvs = part.kvs }
      }
      return .with { $0.rangeResponse = part }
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
