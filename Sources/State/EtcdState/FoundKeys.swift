import EtcdAPI
import MVCC

/// The result of a range read. It refers to the store's records instead of copying their keys and values.
public struct FoundKeys: ResponseWithHeader {
  public var header = ResponseHeader()
  let records: [Record]
  let hasValues: Bool
  /// The `more` and `count` fields of the `RangeResponse`.
  let more: Bool
  let count: Int64

  public var keyCount: Int { records.count }

  /// The approximate memory of ``response``.
  public var memoryByteCount: Int { byteCount(addingPerKey: 300) }

  /// The approximate size of ``encodedResponse``.
  public var encodedByteCount: Int { byteCount(addingPerKey: 32) }

  private func byteCount(addingPerKey overhead: Int) -> Int {
    records.reduce(0) { $0 + overhead + $1.keyCount + (hasValues ? $1.valueCount : 0) }
  }

  public var response: RangeResponse {
    var response = RangeResponse()
    response.header = header
    response.more = more
    response.count = count
    response.kvs = records.map { KeyValue($0, withValue: hasValues) }
    return response
  }

  /// ``response`` in protobuf encoding. The records are written directly as field 2 (`kvs`), because building a
  /// `KeyValue` for each would take most of the time of a large read.
  public var encodedResponse: [UInt8] {
    var head = RangeResponse()
    head.header = header
    var tail = RangeResponse()
    tail.more = more
    tail.count = count
    return head.withEncodedBytes { head in
      tail.withEncodedBytes { tail in records.encoded(asField: 2, withValues: hasValues, after: head, before: tail) }
    }
  }
}
