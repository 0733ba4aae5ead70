import EtcdAPI
import Foundation
import TestSupport

/// Random requests, the same for the same seed and revisions.
struct RandomOperations {
  enum Operation: Sendable {
    case range(RangeRequest)
    case put(PutRequest)
    case delete(DeleteRangeRequest)
    case txn(TxnRequest)
    case compact(CompactionRequest)
    case grant(LeaseGrantRequest)
    case revoke(LeaseRevokeRequest)
    case timeToLive(LeaseTimeToLiveRequest)
    case keepAlive(LeaseKeepAliveRequest)
    case leases
    case hash(HashKVRequest)
  }

  /// The latest revision seen in the responses.
  var revision: Int64 = 1
  /// The newest revision that a request has compacted. Only late releases have hashes for it and earlier ones.
  private var compactedRevision: Int64 = 0
  private var generator: SeededGenerator
  private static let keys = 200
  private static let leases: ClosedRange<Int64> = 1...10

  init(seed: UInt64) { generator = SeededGenerator(seed: seed) }

  mutating func next() -> Operation {
    switch number(1000) {
    case ..<400: return .put(put())
    case ..<500: return .delete(delete())
    case ..<700: return .txn(txn(depth: 2))
    case ..<840: return .range(range(isSorted: true))
    case ..<900:
      var request = LeaseGrantRequest()
      request.id = lease()
      // Long enough not to expire during the test; some at etcd's limit or above it.
      request.ttl = chance(15) ? Int64(9_000_000_000 + number(2)) : Int64(3600 + number(1000))
      return .grant(request)
    case ..<920:
      var request = LeaseRevokeRequest()
      request.id = lease()
      return .revoke(request)
    case ..<940:
      var request = LeaseTimeToLiveRequest()
      request.id = lease()
      request.keys = chance(2)
      return .timeToLive(request)
    case ..<955:
      var request = LeaseKeepAliveRequest()
      request.id = lease()
      return .keepAlive(request)
    case ..<965: return .leases
    case ..<985:
      var request = HashKVRequest()
      if !chance(3) { request.revision = max(someRevision(), compactedRevision + 1) }
      return .hash(request)
    default:
      var request = CompactionRequest()
      // After a compaction at 0, late releases have the same hash for the current revision forever.
      request.revision = max(someRevision(), 1)
      if request.revision <= revision { compactedRevision = max(compactedRevision, request.revision) }
      request.physical = chance(2)
      return .compact(request)
    }
  }

  // MARK: Requests

  private mutating func put() -> PutRequest {
    var request = PutRequest()
    request.key = key()
    request.value = value()
    if chance(5) { request.lease = lease() }
    request.prevKv = chance(4)
    if chance(20) {
      request.ignoreValue = true
      if !chance(4) { request.value = Data() }
    }
    if chance(20) {
      request.ignoreLease = true
      if !chance(4) { request.lease = 0 }
    }
    return request
  }

  /// etcd crashes if a put keeps the value of a key that the same transaction has just deleted.
  private mutating func putInTransaction() -> PutRequest {
    var request = put()
    (request.ignoreValue, request.ignoreLease) = (false, false)
    return request
  }

  private mutating func delete() -> DeleteRangeRequest {
    var request = DeleteRangeRequest()
    request.key = key()
    request.rangeEnd = chance(3) ? rangeEnd() : Data()
    request.prevKv = chance(2)
    return request
  }

  private mutating func range(isSorted: Bool = false) -> RangeRequest {
    var request = RangeRequest()
    request.key = key()
    request.rangeEnd = chance(4) ? Data() : rangeEnd()
    if chance(4) { request.revision = someRevision() }
    request.sortOrder = [.none, .none, .ascend, .descend][number(4)]
    // Sorting by anything but the key has ties, which etcd orders randomly. A limit would cut between them.
    if isSorted, chance(2) {
      request.sortTarget = [.version, .create, .mod, .value][number(4)]
    } else if chance(3) {
      request.limit = Int64(number(12))
    }
    request.serializable = chance(3)
    request.keysOnly = chance(5)
    request.countOnly = chance(10)
    if chance(10) { request.minModRevision = someRevision() }
    if chance(10) { request.maxModRevision = someRevision() }
    if chance(10) { request.minCreateRevision = someRevision() }
    if chance(10) { request.maxCreateRevision = someRevision() }
    return request
  }

  private mutating func txn(depth: Int) -> TxnRequest {
    var request = TxnRequest()
    for _ in 0..<number(3) { request.compare.append(compare()) }
    for _ in 0..<number(4) { request.success.append(requestOp(depth)) }
    for _ in 0..<number(4) { request.failure.append(requestOp(depth)) }
    return request
  }

  private mutating func requestOp(_ depth: Int) -> RequestOp {
    var op = RequestOp()
    switch number(10) {
    case ..<4: op.requestPut = putInTransaction()
    case ..<6: op.requestDeleteRange = delete()
    case ..<9: op.requestRange = range()
    default: if depth > 0 { op.requestTxn = txn(depth: depth - 1) } else { op.requestPut = putInTransaction() }
    }
    return op
  }

  private mutating func compare() -> Compare {
    var compare = Compare()
    compare.key = key()
    if chance(4) { compare.rangeEnd = rangeEnd() }
    compare.result = [.equal, .greater, .less, .notEqual][number(4)]
    switch number(5) {
    case 0:
      compare.target = .version
      compare.version = Int64(number(3))
    case 1:
      compare.target = .create
      compare.createRevision = chance(3) ? 0 : someRevision()
    case 2:
      compare.target = .mod
      compare.modRevision = chance(3) ? 0 : someRevision()
    case 3:
      compare.target = .value
      compare.value = value()
    default:
      compare.target = .lease
      compare.lease = chance(2) ? 0 : lease()
    }
    return compare
  }

  // MARK: Parts of requests

  /// A number below `bound`; 0 if `bound` is 0.
  private mutating func number(_ bound: Int) -> Int { bound == 0 ? 0 : Int.random(in: 0..<bound, using: &generator) }

  private mutating func chance(_ one: Int) -> Bool { number(one) == 0 }

  private mutating func key() -> Data {
    if chance(300) { return Data() }
    // Request a few keys repeatedly.
    let choice = chance(2) ? 10 : Self.keys
    return "k\(number(choice))".data
  }

  private mutating func rangeEnd() -> Data {
    if chance(20) { return Data([0]) }
    return chance(2) ? key() : "k\(number(20))~".data
  }

  private mutating func value() -> Data {
    // A few short values, so that compares sometimes succeed, and arbitrary bytes.
    if chance(2) { return "v\(number(3))".data }
    return Data((0..<number(60)).map { _ in UInt8(number(256)) })
  }

  private mutating func lease() -> Int64 { Int64.random(in: Self.leases, using: &generator) }

  /// Usually a recent revision; sometimes a compacted or a future one.
  private mutating func someRevision() -> Int64 {
    chance(5) ? Int64(number(Int(revision) + 20)) : max(0, revision - Int64(number(100)))
  }
}
