import EtcdAPI
import EtcdServer
import Foundation
import SwiftProtobuf
import Synchronization

@testable import EtcdShell
@testable import KeyCommands
@testable import Keyspace

/// A node that can only read sorted keys, and counts the requests.
final class StubEtcd: Etcd {
  let keys: [[UInt8]]
  let members: [Member]
  private let counts = Mutex((requests: 0, keys: 0, counted: 0))
  let delay: Duration
  private let renewals: Mutex<[Result<Int64, EtcdError>]>

  /// - Parameters:
  ///   - delay: how long reading keys takes.
  ///   - renewals: the results of renewing a lease, in order; each is a time to live.
  init(
    keys: [String] = [], members: [Member] = [], delay: Duration = .zero, renewals: [Result<Int64, EtcdError>] = []
  ) {
    self.renewals = Mutex(renewals)
    self.keys = keys.map { Array($0.utf8) }.sorted { $0.lexicographicallyPrecedes($1) }
    self.members = members
    self.delay = delay
  }

  var asked: (requests: Int, keys: Int) { counts.withLock { ($0.requests, $0.keys) } }
  /// The keys in the ranges of all requests, whatever their limits.
  var countedKeys: Int { counts.withLock { $0.counted } }

  /// The number of times that listing a prefix waits for the reads that it has sent together.
  func roundTrips(toList prefix: String) async throws -> Int {
    var (level, count) = (DirectoryLister(below: Data(prefix.utf8), on: self), 0)
    while level.frontier != nil {
      _ = try await level.read()
      count += 1
    }
    return count
  }

  var endpoints: [String] { ["stub"] }

  func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    let response: any Message =
      switch request {
      case let request as RangeRequest: try await read(request)
      case is MemberListRequest: MemberListResponse.with { $0.members = members }
      case is LeaseLeasesRequest:
        LeaseLeasesResponse.with { $0.leases = [0x1234, 0x694d_7b2f].map { id in .with { $0.id = id } } }
      default: throw .notInStub
      }
    return response as! Response
  }

  private func read(_ request: RangeRequest) async throws(EtcdError) -> RangeResponse {
    if delay > .zero {
      do { try await Task.sleep(for: delay) } catch { throw EtcdError(.cancelled, "cancelled") }
    }
    let response = find(request)
    counts.withLock {
      $0.requests += 1
      $0.keys += response.kvs.count
      $0.counted += Int(response.count)
    }
    return response
  }

  private func find(_ request: RangeRequest) -> RangeResponse {
    let from = Array(request.key)
    let end = Array(request.rangeEnd)
    let low = position(of: from)
    let high =
      end.isEmpty
      ? low + (low < keys.count && keys[low] == from ? 1 : 0)
      : end == [0] ? keys.count : max(low, position(of: end))
    let limit = request.limit == 0 ? Int.max : Int(request.limit)
    var response = RangeResponse()
    response.header.revision = 7
    response.count = Int64(high - low)
    for key in keys[low..<high] {
      if response.kvs.count == limit {
        response.more = true
        break
      }
      var pair = KeyValue()
      pair.key = Data(key)
      response.kvs.append(pair)
    }
    return response
  }

  /// The position of a key, or of the next one if it is missing.
  private func position(of key: [UInt8]) -> Int {
    var (low, high) = (0, keys.count)
    while low < high {
      let middle = (low + high) / 2
      if keys[middle].lexicographicallyPrecedes(key) { low = middle + 1 } else { high = middle }
    }
    return low
  }

  func close() async {}

  func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse {
    guard let next = renewals.withLock({ $0.isEmpty ? nil : $0.removeFirst() }) else { throw .notInStub }
    let timeToLive = try next.get()
    return .with { ($0.id, $0.ttl) = (request.id, timeToLive) }
  }

  func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream { throw .notInStub }

  func snapshot(
    _ request: SnapshotRequest, at endpoint: String
  ) async throws(EtcdError) -> ResponseStream<SnapshotResponse> { throw .notInStub }
}

extension EtcdError {
  fileprivate static let notInStub = EtcdError(.unimplemented, "not in this stub")
}
