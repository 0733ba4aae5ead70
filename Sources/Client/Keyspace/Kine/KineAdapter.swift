import Essentials
import EtcdAPI
import SwiftProtobuf
import Synchronization

/// Makes kine behave as etcd does, and refuses the requests for which that is impossible. kine itself gives a wrong
/// result for many of them, without an error.
///
/// Every request is first sent as it is, so etcd gets no additional calls. If the response may be kine's, the member
/// list decides, and the request is made again in a form that kine understands.
package final class KineAdapter: EtcdWrapper {
  package typealias OpenWatch = @Sendable (WatchCreateRequest) async throws(EtcdError) -> WatchStream

  package let base: any Etcd
  private let watchWithoutID: OpenWatch
  /// Whether the server is kine; nil until a response has shown it.
  private let serverIsKine = Mutex<Bool?>(nil)

  /// - Parameter watchWithoutID: opens a watch at `base`, and lets the server choose its ID.
  package init(_ base: any Etcd, watchWithoutID: @escaping OpenWatch) {
    self.base = base
    self.watchWithoutID = watchWithoutID
  }

  var hasFoundKine: Bool { serverIsKine.withLock { $0 == true } }
  package var changesReads: Bool { hasFoundKine }

  package func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    guard endpoint == nil, serverIsKine.withLock({ $0 != false }) else {
      return try await base.call(rpc, request, at: endpoint)
    }
    if Request.self == RangeRequest.self { return try await read(request as! RangeRequest) as! Response }
    if Request.self == PutRequest.self { return try await write(request as! PutRequest) as! Response }
    if Request.self == TxnRequest.self, (request as! TxnRequest).isMisreadByKine, try await detectKine() {
      throw Kine.refusal("kine cannot run a transaction that involves several keys")
    }
    return try await base.call(rpc, request, at: nil)
  }

  package func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
    if !hasFoundKine {
      do throws(EtcdError) {
        return try await base.watch(request)
      } catch {
        // kine 0.13 never answers a watch request that has an ID, and later releases refuse it.
        guard Kine.mayHaveSent(error) || error.code == .deadlineExceeded,
          await CommandTimeout.$current.withValue(.seconds(1), operation: { try? await detectKine() }) == true
        else { throw error }
      }
    }
    return try await KineReader(kine: base).watch(request, with: watchWithoutID)
  }

  private func read(_ request: RangeRequest) async throws(EtcdError) -> RangeResponse {
    if !hasFoundKine {
      switch await outcome(of: { () async throws(EtcdError) in try await base.range(request) }) {
      case .success(let response):
        guard try await detectKine(after: response.header) else { return response }
      case .failure(let error):
        // Identify the server now, because the advice that is shown for a compacted revision depends on it.
        if error.is(.compacted) { _ = try? await detectKine() }
        // Suspect kine after an `unknown` error too, because the errors of its database have no code.
        guard Kine.mayHaveSent(error) || error.code == .unknown, try await detectKine() else { throw error }
      }
    }
    return try await KineReader(kine: base).read(request)
  }

  /// Puts a key. On kine, also reads it back, because kine may report success without overwriting an existing key.
  private func write(_ request: PutRequest) async throws(EtcdError) -> PutResponse {
    let response = try await base.put(request)
    guard try await detectKine(after: response.header) else { return response }
    let stored = try await read(RangeRequest(KeyRange(key: request.key), at: response.header.revision)).kvs.first
    guard stored?.value == request.value, stored?.lease == request.lease else {
      throw Kine.refusal("kine did not overwrite the existing key")
    }
    return response
  }

  /// Returns whether the server is kine. A header with a cluster ID rules that out without another request.
  private func detectKine(after header: ResponseHeader) async throws(EtcdError) -> Bool {
    if header.clusterID != 0 { serverIsKine.withLock { $0 = false } }
    return try await detectKine()
  }

  private func detectKine() async throws(EtcdError) -> Bool {
    if let known = serverIsKine.withLock({ $0 }) { return known }
    var isListed = false
    do throws(EtcdError) {
      isListed = Kine.isListed(in: try await base.memberList(MemberListRequest()).members)
    } catch {
      // kine never refuses to list itself, so only a missing response leaves the question open.
      if error.isUnavailableOrTimeout || error.code == .cancelled { throw error }
    }
    serverIsKine.withLock { $0 = isListed }
    return isListed
  }
}

extension TxnRequest {
  /// True if kine would mistake this transaction for one of Kubernetes' single-key ones, which it recognises by shape.
  fileprivate var isMisreadByKine: Bool {
    let written: KeyRange
    switch success.last?.request {
    case .requestPut(let put): written = KeyRange(key: put.key)
    case .requestDeleteRange(let deletion): written = deletion.range
    default: return false
    }
    // The two shapes are a read followed by a write, and one write that is guarded by a revision.
    if compare.isEmpty, success.count == 2, case .requestRange = success[0].request { return !written.isSingleKey }
    let comparesOneRevision = compare.count == 1 && compare[0].target == .mod && compare[0].result == .equal
    return comparesOneRevision && success.count == 1 && written != KeyRange(key: compare[0].key)
  }
}
