extension PutRequest {
  /// The bytes that the request may add to the database, by etcd's generous estimate (server/etcdserver/quota.go).
  public var quotaCost: Int64 { 256 + Int64(key.count + value.count) }
}

extension TxnRequest {
  /// The cost of the more expensive branch.
  public var quotaCost: Int64 { max(success.reduce(0) { $0 + $1.quotaCost }, failure.reduce(0) { $0 + $1.quotaCost }) }
}

extension RequestOp {
  public var quotaCost: Int64 {
    switch request {
    case .requestPut(let put): put.quotaCost
    case .requestTxn(let nested): nested.quotaCost
    default: 0
    }
  }
}
