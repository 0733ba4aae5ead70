import NIOCore
import Testing

@testable import GRPCWire

struct WideWindowTests {
  @Test(
    "The server may send as much at once as a call expects, from 1 to 8 MiB",
    arguments: [(ResponseSize.usual, 1), (.large, 8), (.atMost(100), 1), (.atMost(6 << 20), 3), (.atMost(1 << 30), 8)])
  func window(size: ResponseSize, mebibytes: Int) {
    var pair = CodecPair(seed: 1)
    while pair.step() {}
    let id = pair.client.openCall(RequestHead(path: "/a/b"), expecting: size)
    while pair.step() {}
    #expect(pair.server.streams[id]?.sendWindow == mebibytes << 20)
    #expect(pair.client.streams[id]?.receiveWindow.available == pair.server.streams[id]?.sendWindow)
  }

  @Test("The window of an unbounded answer grows with the link's rate", arguments: [(1, 1), (5, 4), (100, 8)])
  func growth(mebibytesPerSecond: Int, mebibytes: Int) {
    var pair = CodecPair(seed: 1)
    while pair.step() {}
    let id = pair.client.openCall(RequestHead(path: "/a/b"), expecting: .unbounded(window: 0))
    while pair.step() {}
    let message = ByteBuffer(repeating: 7, count: 1 << 17)
    for number in 0..<160 {
      pair.server.send(message, on: id)
      while pair.server.output.readableBytes > 0 {
        pair.client.receive(pair.server.output, now: UInt64(number * 125_000_000 / mebibytesPerSecond))
        pair.server.outputWritten()
      }
      pair.client.consume(id, messageSize: message.readableBytes)
      while pair.step() {}
    }
    #expect(pair.client.streams[id]?.receiveWindow.capacity == mebibytes << 20)
  }
}
