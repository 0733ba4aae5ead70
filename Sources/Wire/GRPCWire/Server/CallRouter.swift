import NIOCore

/// Handles a server's gRPC calls.
public protocol CallRouter: Sendable {
  /// Opens a call on its connection's event loop; returns nil if the method doesn't exist.
  func open(_ call: ServerCall) -> (any CallReceiver)?

  /// Whether a service exists, given as `package.Service`. This only selects the text of an UNIMPLEMENTED error.
  func hasService(_ name: String) -> Bool
}

/// Handles one call on the server. All functions are called on the call's event loop.
///
/// `received` is called for each message, then `receivedEnd`. `ended` may come at any time before `ServerCall.finish`.
public protocol CallReceiver: AnyObject {
  func received(_ message: ByteBuffer)
  /// The client has finished its request.
  func receivedEnd()
  /// The call was cancelled, exceeded its deadline, violated the protocol, or lost its connection. Nothing can be sent
  /// any more.
  func ended(_ status: GRPCStatus)
  /// More can be sent, after `ServerCall.isWritable` was false.
  func writable()
  /// The server is about to stop. Calls without an end of their own, such as watches, must end now, so that their
  /// clients can reconnect to another server. Other calls have time to finish.
  func serverWillStop()
}

extension CallReceiver {
  public func ended(_ status: GRPCStatus) {}
  public func writable() {}
  public func serverWillStop() {}
}

/// Accepts no gRPC calls, for a port that serves only HTTP.
public struct NoCalls: CallRouter {
  public init() {}

  public func open(_ call: ServerCall) -> (any CallReceiver)? { nil }
  public func hasService(_ name: String) -> Bool { false }
}
