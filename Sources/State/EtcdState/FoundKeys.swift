import EtcdAPI
import MVCC

/// The result of a range read, whose keys and values are still those of the store.
public struct FoundKeys: ResponseWithHeader {
  public var header = ResponseHeader()
  let records: [Record]
  let hasValues: Bool
  /// The fields of the response that follow the keys.
  let more: Bool
  let count: Int64

  public var keyCount: Int { records.count }

  public var response: RangeResponse {
    var response = RangeResponse()
    (response.header, response.more, response.count) = (header, more, count)
    response.kvs = records.map { KeyValue($0, withValue: hasValues) }
    return response
  }

  /// The bytes of ``response``. Making a message of each key first would take most of the time of a large read.
  public var encodedResponse: [UInt8] {
    var (head, tail) = (RangeResponse(), RangeResponse())
    (head.header, tail.more, tail.count) = (header, more, count)
    return head.withEncodedBytes { head in
      tail.withEncodedBytes { records.encoded(asField: 2, withValues: hasValues, after: head, before: $0) }
    }
  }
}
