import EtcdAPI
import EtcdServer
import Foundation

extension Request {
  /// Sends the request to a node, as a simple call if possible.
  func send(to node: EtcdNode, completion: @escaping EtcdNode.Completion<Answer>) {
    guard compares.isEmpty && then.count == 1 else {
      return node.txn(message, by: .root) { result in completion(result.map { Answer($0) }) }
    }
    switch then[0] {
    case .get(let keys):
      node.range(RangeRequest(keys), by: .root) { result in completion(result.map { Answer($0) }) }
    case .put(let key, let value):
      node.put(PutRequest(key, value), by: .root) { result in
        completion(result.map { Answer(revision: $0.header.revision, found: [$0.found]) })
      }
    case .delete(let keys):
      node.deleteRange(DeleteRangeRequest(keys), by: .root) { result in
        completion(result.map { Answer(revision: $0.header.revision, found: [$0.prevKvs.map { Item($0) }]) })
      }
    }
  }

  private var message: TxnRequest {
    var message = TxnRequest()
    message.compare = compares.map(\.message)
    message.success = then.map(\.message)
    message.failure = otherwise.map(\.message)
    return message
  }
}

extension Request.Operation {
  fileprivate var message: RequestOp {
    var message = RequestOp()
    switch self {
    case .get(let keys): message.requestRange = RangeRequest(keys)
    case .put(let key, let value): message.requestPut = PutRequest(key, value)
    case .delete(let keys): message.requestDeleteRange = DeleteRangeRequest(keys)
    }
    return message
  }
}

extension Request.Compare {
  fileprivate var message: Compare {
    var message = Compare()
    switch self {
    case .value(let key, let value):
      message.key = Key.name(key)
      message.target = .value
      message.value = Value.bytes(value)
    case .modified(let key, let revision):
      message.key = Key.name(key)
      message.target = .mod
      message.modRevision = revision
    case .version(let key, let version):
      message.key = Key.name(key)
      message.result = .greater
      message.target = .version
      message.version = version
    }
    return message
  }
}

extension RangeRequest {
  init(_ keys: Range<Int>) {
    self.init()
    key = Key.name(keys.lowerBound)
    if keys.count > 1 { rangeEnd = Key.name(keys.upperBound) }
  }
}

extension PutRequest {
  fileprivate init(_ key: Int, _ value: Int) {
    self.init()
    self.key = Key.name(key)
    self.value = Value.bytes(value)
    prevKv = true
  }
}

extension DeleteRangeRequest {
  fileprivate init(_ keys: Range<Int>) {
    self.init()
    key = Key.name(keys.lowerBound)
    if keys.count > 1 { rangeEnd = Key.name(keys.upperBound) }
    prevKv = true
  }
}

extension PutResponse {
  fileprivate var found: [Item] { hasPrevKv ? [Item(prevKv)] : [] }
}

extension Answer {
  init(_ response: RangeResponse) {
    self.init(revision: response.header.revision, found: [response.kvs.map { Item($0) }])
  }

  fileprivate init(_ response: TxnResponse) {
    let found = response.responses.map { response -> [Item] in
      switch response.response {
      case .responseRange(let range): range.kvs.map { Item($0) }
      case .responsePut(let put): put.found
      case .responseDeleteRange(let delete): delete.prevKvs.map { Item($0) }
      case .responseTxn, nil: []
      }
    }
    self.init(revision: response.header.revision, isThen: response.succeeded, found: found)
  }
}

extension Item {
  init(_ message: KeyValue) {
    self.init(
      key: Key.number(message.key), value: Value.number(message.value), created: message.createRevision,
      modified: message.modRevision, version: message.version)
  }
}

/// `k0`, `k1`, …
enum Key {
  static func name(_ number: Int) -> Data { Data("k\(number)".utf8) }
  static func number(_ name: Data) -> Int { Int(name[name.startIndex + 1] - UInt8(ascii: "0")) }
}

/// Some values are longer than a disk sector.
private enum Value {
  static func bytes(_ number: Int) -> Data {
    Data("\(number)".utf8) + Data(repeating: UInt8(ascii: "."), count: number % 8 == 0 ? 1200 : 0)
  }

  static func number(_ bytes: Data) -> Int {
    bytes.prefix { $0 != UInt8(ascii: ".") }.reduce(0) { $0 * 10 + Int($1 - UInt8(ascii: "0")) }
  }
}
