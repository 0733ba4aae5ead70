import EtcdAPI
import Foundation

// Short forms for creating and reading messages, with strings in place of bytes.

extension String {
  public var data: Data { Data(utf8) }
}

extension PutRequest {
  public init(_ key: String, _ value: String = "", lease: Int64 = 0) {
    self.init()
    self.key = key.data
    self.value = value.data
    self.lease = lease
  }
}

extension RangeRequest {
  public init(_ key: String, _ end: String = "", revision: Int64 = 0, serializable: Bool = false) {
    self.init()
    self.key = key.data
    self.rangeEnd = end.data
    self.revision = revision
    self.serializable = serializable
  }
}

extension DeleteRangeRequest {
  public init(_ key: String, _ end: String = "") {
    self.init()
    self.key = key.data
    self.rangeEnd = end.data
  }
}

extension WatchCreateRequest {
  /// All keys with a prefix, which must be ASCII.
  public init(prefix: String, from revision: Int64 = 0) {
    self.init()
    key = prefix.data
    rangeEnd = prefix.data + [0x7f]
    startRevision = revision
  }
}

extension TxnRequest {
  public init(if compare: [Compare] = [], _ success: [RequestOp], else failure: [RequestOp] = []) {
    self.init()
    self.compare = compare
    self.success = success
    self.failure = failure
  }
}

extension RequestOp {
  public static func put(_ key: String, _ value: String = "", lease: Int64 = 0) -> RequestOp {
    .with { $0.requestPut = PutRequest(key, value, lease: lease) }
  }

  public static func delete(_ key: String, _ end: String = "") -> RequestOp {
    .with { $0.requestDeleteRange = DeleteRangeRequest(key, end) }
  }

  public static func range(_ key: String, _ end: String = "") -> RequestOp {
    .with { $0.requestRange = RangeRequest(key, end) }
  }

  public static func txn(_ txn: TxnRequest) -> RequestOp { .with { $0.requestTxn = txn } }
}

extension Compare {
  public static func version(_ key: String, _ result: CompareResult, _ version: Int64) -> Compare {
    .with {
      $0.key = key.data
      $0.target = .version
      $0.result = result
      $0.version = version
    }
  }

  public static func value(_ key: String, _ result: CompareResult, _ value: String) -> Compare {
    .with {
      $0.key = key.data
      $0.target = .value
      $0.result = result
      $0.value = value.data
    }
  }
}

extension RangeResponse {
  public var values: [String] { kvs.map { String(decoding: $0.value, as: UTF8.self) } }
}

extension WatchResponse {
  public var values: [String] { events.map { String(decoding: $0.kv.value, as: UTF8.self) } }
}
