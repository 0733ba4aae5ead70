import NIOCore
import TestSupport
import Testing

@testable import GRPCWire

struct MessageDeframerTests {
  /// Passes the messages to the deframer in frames that don't end where they do, as a proxy may.
  private func deframe(
    _ messages: [[UInt8]], by deframer: inout MessageDeframer, missing: Int = 0
  ) throws -> [ByteBuffer] {
    var (wire, received) = (ByteBuffer(), [ByteBuffer]())
    for message in messages {
      wire.writeMessagePrefix(length: message.count)
      wire.writeBytes(message)
    }
    wire.moveWriterIndex(to: wire.writerIndex - missing)
    while wire.readableBytes > 0 {
      deframer.append(ByteBuffer(buffer: wire.readSlice(length: min(997, wire.readableBytes))!))
      while let message = try deframer.next(maxSize: .max) { received.append(message) }
      deframer.copyRemainder()
    }
    return received
  }

  @Test("A message doesn't keep earlier ones in memory")
  func storage() throws {
    var deframer = MessageDeframer()
    let received = try deframe(Array(repeating: Array(repeating: 7, count: 5000), count: 100), by: &deframer)
    #expect(received.count == 100)
    #expect(received.map(\.storageCapacity).max() == 8192)
  }

  @Test("Fragments have all bytes in order", arguments: [1, 500, 997, 2000])
  func fragments(size: Int) throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let messages = [0, 1, size, size + 1, 3 * size, .random(in: 0..<9000, using: &random)].map { count in
      (0..<count).map { _ in UInt8.random(in: 0...255, using: &random) }
    }
    var deframer = MessageDeframer()
    deframer.fragmentSize = size
    let received = try deframe(messages, by: &deframer)
    #expect(received.map(\.readableBytes).max() == size)
    #expect(received.count { $0.readableBytes < size } == messages.count)
    #expect(received.flatMap(\.readableBytesView) == messages.flatMap { $0 })
    #expect(!deframer.isInsideMessage)
  }

  @Test("A message that ends after a whole fragment is known to be cut")
  func cut() throws {
    var deframer = MessageDeframer()
    deframer.fragmentSize = 100
    #expect(try deframe([Array(repeating: 7, count: 300)], by: &deframer, missing: 100).count == 2)
    #expect(deframer.isInsideMessage)
  }
}
