import NIOCore
import Testing

@testable import GRPCWire

/// A client's and a server's codec on a link with a simulated clock. Data moves one round trip at a time.
struct SimulatedLink {
  var client = ConnectionCodec(role: .client, limits: Limits())
  var server = ConnectionCodec(role: .server, limits: Limits())
  var bytesPerSecond = 1 << 30
  let roundTripMilliseconds = 50
  var messageSize = 32 << 10
  private(set) var now: UInt64 = 0
  private var unread: [UInt32: [Int]] = [:]

  mutating func open(expecting size: ResponseSize = .usual) -> UInt32 {
    client.openCall(RequestHead(path: "/a/b"), expecting: size)
  }

  /// Lets the server send as much as it may on a stream, and returns the number of bytes on the wire.
  ///
  /// - Parameter isReading: whether the client consumes each message as it arrives.
  @discardableResult
  mutating func roundTrip(on id: UInt32, isReading: Bool = true) -> Int {
    now += UInt64(roundTripMilliseconds) * 1_000_000
    server.receive(client.output, now: now)
    client.outputWritten()
    let message = ByteBuffer(repeating: 7, count: messageSize)
    var total = 0
    while true {
      while server.streams[id]?.backlog.count == 0 { server.send(message, on: id) }
      let count = server.output.readableBytes
      if count == 0 { return total }
      total += count
      now += UInt64(count * 1_000_000_000 / bytesPerSecond)
      client.receive(server.output, now: now)
      server.outputWritten()
      while let event = client.nextEvent() {
        switch event {
        case .message(let stream, let message): unread[stream, default: []].append(message.readableBytes)
        case .ended, .failed: Issue.record("\(event)")
        default: break
        }
      }
      if isReading { read(id) }
    }
  }

  /// The whole mebibytes that arrive in each of several round trips.
  mutating func mebibytes(inRoundTrips count: Int, on id: UInt32, isReading: Bool = true) -> [Int] {
    (0..<count).map { _ in roundTrip(on: id, isReading: isReading) >> 20 }
  }

  mutating func read(_ id: UInt32) {
    for size in unread.removeValue(forKey: id) ?? [] { client.consume(id, messageSize: size) }
  }
}
