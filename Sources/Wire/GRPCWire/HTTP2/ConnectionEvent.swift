import NIOCore

/// An event that a connection reports to its handler. A `UInt32` is a stream ID. A stream's events come in this order:
///
///     client's stream:  (message)* ended
///     server's stream:  request (message)* (requestEnded | ended)     ended only if the peer or an error ends it
///     plain HTTP:       httpRequest (body)* (requestEnded | ended)
enum ConnectionEvent {
  /// The peer has sent its first SETTINGS, so it supports HTTP/2.
  case ready
  /// The peer's first bytes aren't HTTP/2. Nothing more will be read.
  case notHTTP2(ByteBuffer)

  case request(UInt32, RequestHead)
  case message(UInt32, ByteBuffer)
  /// A request other than gRPC.
  case httpRequest(UInt32, HTTPHead)
  case body(UInt32, ByteBuffer)
  /// The client has finished its request.
  case requestEnded(UInt32)
  /// The stream has ended and was removed.
  case ended(UInt32, GRPCStatus)
  /// The stream accepts more data after `send` returned false.
  case writable(UInt32)

  case pingAnswered(UInt64)
  /// More streams can be opened than before.
  case streamsAvailable
  /// The peer accepts no new streams; some open ones continue.
  case goingAway(HTTP2ErrorCode, reason: String)
  /// The last stream of a connection in shutdown has ended. The connection can be closed.
  case drained
  /// The connection ended because the peer violated the protocol. `output` should still be sent.
  case failed(HTTP2Error)
}

/// The head of a call, in either role.
struct RequestHead: Equatable {
  var path: String
  /// Nanoseconds until the client's deadline.
  var timeout: Int64?
  var metadata: [HeaderList.Field] = []
  /// The server's name that the client used.
  var authority: String?
}

/// The head of a request other than gRPC.
struct HTTPHead {
  var method: String
  /// Path and query.
  var target: String
  var authority: String?
  var headers: [(String, String)]

  init(_ section: FieldSection) {
    method = section.method ?? ""
    target = section.path ?? ""
    authority = section.authority
    headers = section.fields.map { ($0.name, $0.value) }
  }
}
