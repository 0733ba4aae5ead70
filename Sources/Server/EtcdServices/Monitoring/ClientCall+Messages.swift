import Essentials
import EtcdAPI
import GRPCWire
import GoText
import NIOCore

/// Fills in a call's summary from its messages. Copies only selected fields, to keep values, passwords and tokens out.
extension ClientCall {
  mutating func describe(request message: ByteBuffer) throws(EtcdError) {
    switch path {
    case RPCs.range.path, RPCs.rangeStream.path: describe(try RangeRequest(message))
    case RPCs.put.path:
      let request = try PutRequest(message)
      keys = [Keys(request.key)]
      arguments = ["size=\(request.value.count)"]
      add(lease: request.lease)
    case RPCs.deleteRange.path:
      let request = try DeleteRangeRequest(message)
      keys = [Keys(request.key, to: request.rangeEnd)]
    case RPCs.txn.path:
      let request = try TxnRequest(message)
      var seen = Set<Keys>()
      keys = []
      for range in request.keys where !seen.contains(range) {
        seen.insert(range)
        keys.append(range)
      }
      clauses = request.outline
      arguments = clauses.map { clause in clause.text { step in step.text } }
    case RPCs.compact.path: add("rev", try CompactionRequest(message).revision)
    case RPCs.leaseRevoke.path: add(lease: try LeaseRevokeRequest(message).id)
    case RPCs.authenticate.path: arguments = ["user=\(GoValue.quoted(try AuthenticateRequest(message).name))"]
    case RPCs.lock.path: keys = [Keys(try LockRequest(message).name)]
    case RPCs.unlock.path: keys = [Keys(try UnlockRequest(message).key)]
    case RPCs.campaign.path: keys = [Keys(try CampaignRequest(message).name)]
    case RPCs.proclaim.path: keys = [Keys(try ProclaimRequest(message).leader.key)]
    case RPCs.resign.path: keys = [Keys(try ResignRequest(message).leader.key)]
    case RPCs.leader.path, RPCs.observe.path: keys = [Keys(try LeaderRequest(message).name)]
    default: break
    }
  }

  private mutating func describe(_ request: RangeRequest) {
    keys = [Keys(request.key, to: request.rangeEnd)]
    add("rev", request.revision)
    add("limit", request.limit)
    if request.keysOnly { arguments.append("keys-only") }
    if request.countOnly { arguments.append("count-only") }
    if request.serializable { arguments.append("serializable") }
  }

  mutating func describe(response: ResponseNumbers) {
    switch path {
    case RPCs.range.path: result = response.rangeCount == 0 ? "not found" : "\(response.rangeCount) found"
    case RPCs.deleteRange.path: result = "\(response.deletedCount) deleted"
    case RPCs.txn.path: result = response.hasTransactionSucceeded ? "succeeded" : "comparison failed"
    case RPCs.leaseGrant.path, RPCs.leaseKeepAlive.path, RPCs.leaseTimeToLive.path:
      arguments = []  // A keep-alive stream reuses its summary, so drop the previous response's lease.
      add(lease: response.leaseID)
      // For a missing lease, etcd returns TTL 0 from LeaseKeepAlive, and -1 from LeaseTimeToLive.
      let missingTTL: Int64 = path == RPCs.leaseKeepAlive.path ? 0 : -1
      result = response.leaseTTL == missingTTL ? "not found" : "TTL \(response.leaseTTL)s"
    default: break
    }
  }

  mutating func describe(failure status: GRPCStatus) {
    hasFailed = true
    result = status.message.isEmpty ? "\(status.code)" : status.message
  }

  /// Adds an argument unless it is 0, which means that it wasn't given.
  mutating func add(_ name: String, _ number: Int64) {
    if number != 0 { arguments.append("\(name)=\(number)") }
  }

  private mutating func add(lease id: Int64) {
    if id != 0 { arguments.append("lease=\(String(UInt64(bitPattern: id), radix: 16))") }
  }
}

extension TxnRequest {
  /// The keys of the comparisons and of both branches.
  fileprivate var keys: [ClientCall.Keys] {
    var keys = compare.map { ClientCall.Keys($0.key, to: $0.rangeEnd) }
    for operation in success + failure {
      switch operation.request {
      case .requestRange(let range): keys.append(.init(range.key, to: range.rangeEnd))
      case .requestPut(let put): keys.append(.init(put.key))
      case .requestDeleteRange(let delete): keys.append(.init(delete.key, to: delete.rangeEnd))
      case .requestTxn(let nested): keys += nested.keys
      case nil: break
      }
    }
    return keys
  }
}
