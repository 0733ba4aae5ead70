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
}
