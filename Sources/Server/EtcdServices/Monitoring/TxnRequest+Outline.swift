import EtcdAPI

extension TxnRequest {
  /// The comparisons and the kinds of requests, without keys or values: `if(create=0) then(put) else(get)`.
  var outline: [String] {
    [
      Self.clause("if", compare.map(\.outline)), Self.clause("then", success.compactMap(\.commandName)),
      Self.clause("else", failure.compactMap(\.commandName)),
    ].compactMap { $0 }
  }

  private static func clause(_ keyword: String, _ items: [String]) -> String? {
    if items.isEmpty { return nil }
    var shown = items.prefix(3)
    if items.count > shown.count { shown.append("+\(items.count - shown.count)") }
    return "\(keyword)(\(shown.joined(separator: ",")))"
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
  fileprivate var commandName: String? {
    switch request {
    case .requestRange: "get"
    case .requestPut: "put"
    case .requestDeleteRange: "del"
    case .requestTxn: "txn"
    case nil: nil
    }
  }
}
