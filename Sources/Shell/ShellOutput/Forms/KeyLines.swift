import EtcdAPI

/// Writes the responses to `put`, `del` and `txn` as etcdctl's plain lines. A terminal gets the same lines as a pipe,
/// but coloured and with keys and values laid out.
protocol KeyLines {
  func pair(_ kv: KeyValue, valueOnly: Bool, to out: inout ByteWriter)
  /// The word that reports whether a write succeeded.
  func status(_ word: String, isGood: Bool) -> String
}

extension KeyLines {
  func put(_ response: PutResponse, to out: inout ByteWriter) {
    out.line(status("OK", isGood: true))
    if response.hasPrevKv { pair(response.prevKv, valueOnly: false, to: &out) }
  }

  func deleteRange(_ response: DeleteRangeResponse, to out: inout ByteWriter) {
    out.line("\(response.deleted)")
    for kv in response.prevKvs { pair(kv, valueOnly: false, to: &out) }
  }

  func txn(_ response: TxnResponse, to out: inout ByteWriter) {
    out.line(status(response.succeeded ? "SUCCESS" : "FAILURE", isGood: response.succeeded))
    for operation in response.responses {
      out.newline()
      switch operation.response {
      case .responseRange(let range): for kv in range.kvs { pair(kv, valueOnly: false, to: &out) }
      case .responsePut(let response): put(response, to: &out)
      case .responseDeleteRange(let response): deleteRange(response, to: &out)
      case .responseTxn(let response): txn(response, to: &out)
      case nil: break
      }
    }
  }
}
