import NIOCore

/// Handles a server's HTTP requests other than gRPC, over HTTP/1.1 or HTTP/2.
public protocol HTTPRouter: Sendable {
  /// Handles a request on its connection's event loop. It must make sure that the exchange ends.
  func open(_ request: HTTPRequest, _ exchange: HTTPExchange)

  /// Whether requests for this target should receive their content in parts by ``HTTPExchange/onContent``, because it
  /// is large. Over HTTP/2, content always arrives as a whole.
  func receivesParts(at target: String) -> Bool

  /// The size limit for a request's content, or nil for ``ServerLimits/maxBodySize``. Called before content is read.
  func maxBodySize(for request: HTTPRequest) -> Int?
}

extension HTTPRouter {
  public func receivesParts(at target: String) -> Bool { false }
  public func maxBodySize(for request: HTTPRequest) -> Int? { nil }
}

/// A request with its complete content, unless that arrives in parts.
public struct HTTPRequest: Sendable {
  public var method: String
  /// Path and query, as sent by the client.
  public var target: String
  /// The header fields, with lowercase names.
  public var headers: [(String, String)]
  public var body: ByteBuffer
  public var peer: Peer

  public init(
    method: String, target: String, headers: [(String, String)] = [], body: ByteBuffer = ByteBuffer(),
    peer: Peer = Peer()
  ) {
    self.method = method
    self.target = target
    self.headers = headers
    self.body = body
    self.peer = peer
  }

  /// The target without its query, not decoded.
  public var path: Substring {
    target.prefix { $0 != "?" }
  }

  /// The first value of a header field, given by its lowercase name.
  public func header(_ name: String) -> String? {
    headers.first { fieldName, _ in fieldName == name }?.1
  }
}
