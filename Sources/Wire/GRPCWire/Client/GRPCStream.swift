import NIOCore

/// A call with any number of messages in both directions. One task can receive while others send.
///
/// Unread messages stay in the connection, and the server has to wait if there are many. Cancelling a task that waits
/// in `send` or `next` cancels the call.
public final class GRPCStream: Sendable {
  private let call: StreamedCall
  /// Keeps the connection open.
  private let connection: GRPCConnection

  init(call: StreamedCall, connection: GRPCConnection) {
    self.call = call
    self.connection = connection
  }

  deinit {
    cancel()
  }

  /// Sends a message. Waits if many earlier ones are still held back by flow control.
  ///
  /// - Throws: the call's status if it has ended.
  public nonisolated(nonsending) func send(_ message: ByteBuffer) async throws(GRPCStatus) {
    if let handler = connection.handler.ifOnLoop, let completion = call.send(message, by: handler) {
      return try completion.get()
    }
    let call = self.call
    // On the event loop, the message was already queued above, and only the wait for flow control remains.
    let needsQueuing = connection.handler.ifOnLoop == nil
    let completion = await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        connection.handler.run { handler in
          if needsQueuing, let completion = call.send(message, by: handler) {
            continuation.resume(returning: completion)
          } else {
            call.whenWritable(continuation)
          }
        }
      }
    } onCancel: {
      cancel()
    }
    try completion.get()
  }

  /// Ends the request. The server can still send messages.
  public func finish() {
    let call = self.call
    connection.handler.run { call.finishSending(by: $0) }
  }

  /// Waits for the next message; nil if the call ended successfully.
  ///
  /// - Throws: the call's status unless it is `ok`, after all messages received before.
  public nonisolated(nonsending) func next() async throws(GRPCStatus) -> ByteBuffer? {
    if let handler = connection.handler.ifOnLoop, let incoming = call.take(by: handler) {
      return try incoming.get()
    }
    let call = self.call
    let incoming = await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        connection.handler.run { call.whenReceived(continuation, by: $0) }
      }
    } onCancel: {
      cancel()
    }
    return try incoming.get()
  }

  /// Whether a message has begun to arrive, and is not complete yet.
  public var isInsideMessage: Bool {
    get async {
      await connection.handler.read { [call] handler in
        guard case .open(let id) = call.state else { return false }
        return handler.codec.streams[id]?.deframer.isInsideMessage == true
      }
    }
  }

  /// Cancels the call (RST_STREAM) if it hasn't ended.
  public func cancel() {
    let call = self.call
    connection.handler.run { $0.cancel(call, .cancelledLocally) }
  }
}
