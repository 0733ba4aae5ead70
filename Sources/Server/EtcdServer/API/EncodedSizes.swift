import EtcdAPI

// Upper estimates of the encoded size of the responses that a client can make large.

/// Enough for a response's header and its numbers.
private let bytesPerResponse = 128

extension [KeyValue] {
  fileprivate var encodedSize: Int { reduce(0) { $0 + 64 + $1.key.count + $1.value.count } }
}

extension RangeResponse {
  public var encodedSize: Int { bytesPerResponse + kvs.encodedSize }
}

extension DeleteRangeResponse {
  var encodedSize: Int { bytesPerResponse + prevKvs.encodedSize }
}

extension TxnResponse {
  var encodedSize: Int {
    responses.reduce(bytesPerResponse) { total, operation in
      switch operation.response {
      case .responseRange(let range): total + range.encodedSize
      case .responseDeleteRange(let deletion): total + deletion.encodedSize
      case .responseTxn(let nested): total + nested.encodedSize
      case .responsePut(let put): total + bytesPerResponse + (put.hasPrevKv ? [put.prevKv].encodedSize : 0)
      case nil: total
      }
    }
  }
}

extension LeaseTimeToLiveResponse {
  var encodedSize: Int { keys.reduce(bytesPerResponse) { $0 + 8 + $1.count } }
}
