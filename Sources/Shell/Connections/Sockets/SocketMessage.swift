import Essentials
import Platform

/// A JSON document on a ``PrivateSocket``. Each peer sends at most one message, and then shuts down its write side.
package protocol SocketMessage: Codable, Sendable {}

extension SocketMessage {
  /// Blocks until the whole message has arrived. Returns nil if it is invalid or incomplete.
  package static func receive(from socket: Int32) -> Self? {
    var data = Data()
    while data.count <= SizeLimit.standard.bytes {
      guard let bytes = SystemCalls.read(from: socket) else { continue }  // Interrupted.
      if bytes.isEmpty { return try? JSONDecoder().decode(Self.self, from: data) }
      data += bytes
    }
    return nil
  }

  /// Sends the message. Errors are ignored, because the receiver detects an incomplete message.
  package func send(to socket: Int32) {
    if let data = try? JSONEncoder().encode(self) { SystemCalls.write(Array(data), to: socket) }
    shutdown(socket, Int32(SHUT_WR))
  }
}
