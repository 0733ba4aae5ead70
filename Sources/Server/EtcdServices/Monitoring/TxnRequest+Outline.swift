import EtcdAPI

extension TxnRequest {
  /// The comparisons and requests, without their values.
  var outline: [ClientCall.Clause] {
    [
      ClientCall.Clause("if", compare.map { ($0.outline, ClientCall.Keys($0.key, to: $0.rangeEnd)) }),
      ClientCall.Clause("then", success.compactMap(\.step)), ClientCall.Clause("else", failure.compactMap(\.step)),
    ].filter { !$0.steps.isEmpty }
  }
}

extension Compare {
  fileprivate var outline: String {
    let sign =
      switch result {
      case .equal: "="
      case .notEqual: "!="
      case .greater: ">"
      case .less: "<"
      default: "?"
      }
    return switch target {
    case .version: "version\(sign)\(version)"
    case .create: "create\(sign)\(createRevision)"
    case .mod: "mod\(sign)\(modRevision)"
    case .value: "value\(sign)…"
    case .lease: "lease\(sign)\(String(UInt64(bitPattern: lease), radix: 16))"
    default: "?"
    }
  }
}

extension RequestOp {
  fileprivate var step: ClientCall.Clause.Step? {
    switch request {
    case .requestRange(let range): ("get", ClientCall.Keys(range.key, to: range.rangeEnd))
    case .requestPut(let put): ("put", ClientCall.Keys(put.key))
    case .requestDeleteRange(let delete): ("del", ClientCall.Keys(delete.key, to: delete.rangeEnd))
    case .requestTxn: ("txn", nil)
    case nil: nil
    }
  }
}
