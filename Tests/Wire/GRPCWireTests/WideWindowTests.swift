import NIOCore
import Testing

@testable import GRPCWire

struct WideWindowTests {
  @Test("Only a call that expects much lets the server send 8 MiB at once", arguments: [false, true])
  func window(expectsMuch: Bool) {
    var pair = CodecPair(seed: 1)
    while pair.step() {}
    let id = pair.client.openCall(RequestHead(path: "/a/b"), expectsMuch: expectsMuch)
    while pair.step() {}
    #expect(pair.server.streams[id]?.sendWindow == (expectsMuch ? 8 << 20 : 1 << 20))
    #expect(pair.client.streams[id]?.receiveWindow.available == pair.server.streams[id]?.sendWindow)
  }
}
