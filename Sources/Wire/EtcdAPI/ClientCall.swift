import Essentials

/// The summary of a call that a client made to a node. It never contains values, passwords or tokens.
public struct ClientCall: Sendable {
  /// A key or a range of keys, in the notation of etcd's requests.
  public struct Keys: Sendable, Hashable {
    public var key: Data
    public var rangeEnd: Data

    public init(_ key: Data, to rangeEnd: Data = Data()) {
      self.key = key
      self.rangeEnd = rangeEnd
    }
  }

  /// The `if`, `then` or `else` part of a transaction.
  public struct Clause: Sendable {
    /// A comparison such as `create=0`, or a request such as `put`. A nested transaction has no keys.
    public typealias Step = (text: String, keys: Keys?)

    public let keyword: String
    public let steps: [Step]

    public init(_ keyword: String, _ steps: [Step]) {
      self.keyword = keyword
      self.steps = steps
    }

    /// Formats the clause with at most three steps and a count of the rest, such as `then(put, del, put, +2)`.
    public func text(describing describe: (Step) -> String) -> String {
      var shown = steps.prefix(3).map(describe)
      if steps.count > shown.count { shown.append("+\(steps.count - shown.count)") }
      return "\(keyword)(\(shown.joined(separator: ", ")))"
    }
  }

  /// When the node responded.
  public var time = Date.now
  public var client: String
  public var node: String
  /// The gRPC path, such as `/etcdserverpb.KV/Range`.
  public var path: String
  public var keys: [Keys] = []
  /// Empty unless the call is a transaction.
  public var clauses: [Clause] = []
  /// The request's other arguments, such as `limit=10`.
  public var arguments: [String] = []
  /// A summary of the response, such as `3 keys`, or an error message.
  public var result = "OK"
  public var hasFailed = false
  /// How long the call took; nil for a message that answers no request, such as the events of a watch.
  public var duration: Duration?

  public init(client: String, node: String, path: String) {
    self.client = client
    self.node = node
    self.path = path
  }

  /// The method name, such as `Range`.
  public var method: String { String(path.split(separator: "/").last ?? "") }
}

/// An open connection from a client to a node.
public struct ClientConnection: Sendable {
  public var client: String
  public var node: String
  public var age: Duration
  public var watches: [ClientCall.Keys]

  public init(client: String, node: String, age: Duration, watches: [ClientCall.Keys]) {
    self.client = client
    self.node = node
    self.age = age
    self.watches = watches
  }
}
