import Essentials
import EtcdAPI
import EtcdState
import GoText
import Logging

/// A request that can be named in the log: with its keys, but without values.
public protocol LoggableRequest {
  var summary: String { get }
}

extension RangeRequest: LoggableRequest {
  public var summary: String {
    var text = loggedKeys(key, rangeEnd)
    if limit != 0 { text += " limit:\(limit)" }
    if revision != 0 { text += " revision:\(revision)" }
    if keysOnly { text += " keys_only:true" }
    if countOnly { text += " count_only:true" }
    return text
  }
}

extension PutRequest: LoggableRequest {
  public var summary: String { "put:<\(loggedKeys(key)) value_size:\(value.count)>" }
}

extension DeleteRangeRequest: LoggableRequest {
  public var summary: String { "delete_range:<\(loggedKeys(key, rangeEnd))>" }
}

extension TxnRequest: LoggableRequest {
  public var summary: String {
    let operations = success + failure
    let first =
      switch operations.first?.request {
      case .requestRange(let range): range.summary
      case .requestPut(let put): put.summary
      case .requestDeleteRange(let delete): delete.summary
      case .requestTxn, nil: ""
      }
    return "txn:<compares:\(compare.count) operations:\(operations.count) first:<\(first)>>"
  }
}

extension LogCommand: LoggableRequest {
  public var summary: String {
    switch self {
    case .put(let request): request.summary
    case .deleteRange(let request): request.summary
    case .txn(let request): request.summary
    case .compaction(let request): "compaction:<revision:\(request.revision)>"
    case .leaseRevoke(let request): "lease_revoke:<id:\(String(UInt64(bitPattern: request.id), radix: 16))>"
    // Log only the type of other requests, because auth requests contain passwords and tokens.
    default: operation
    }
  }
}

/// A key or a range, as etcd writes it in its log.
public func loggedKeys(_ key: Data, _ end: Data = Data()) -> String {
  // Truncate keys, which can be a megabyte long.
  func quoted(_ key: Data) -> String { GoValue.quoted(String(decoding: key.prefix(256), as: UTF8.self)) }
  return "key:\(quoted(key))" + (end.isEmpty ? "" : " range_end:\(quoted(end))")
}

extension StateMachine {
  /// Logs etcd's warning about a request that took longer than `--warning-apply-duration`. Call it outside the lock.
  func reportSlow(_ request: some LoggableRequest, took: Duration, prefix: String = "", response: String = "") {
    metrics.slowApplies.add()
    logger.warning(
      "apply request took too long",
      metadata: [
        "took": .stringConvertible(took), "expected-duration": .stringConvertible(configuration.warningApplyDuration),
        "prefix": "\(prefix)", "request": "\(request.summary)", "response": "\(response)",
      ])
  }
}
