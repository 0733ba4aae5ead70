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

  /// When the node responded.
  public var time = Date.now
  public var client: String
  public var node: String
  /// `/etcdserverpb.KV/Range`
  public var path: String
  public var keys: [Keys] = []
  /// The request's other arguments, such as `limit=10`.
  public var arguments: [String] = []
  /// `3 keys`, or the message of an error.
  public var result = "OK"
  public var hasFailed = false
  /// Nil for a message that answers no request, such as the events of a watch.
  public var duration: Duration?

  public init(client: String, node: String, path: String) {
    self.client = client
    self.node = node
    self.path = path
  }

  /// `Range`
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
