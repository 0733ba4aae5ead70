import NIOCore
import Testing

@testable import GRPCWire

struct FlowControlTests {
  @Test(
    "The first round trip carries as much as a call expects, from 1 to 16 MiB",
    arguments: [
      (ResponseSize.usual, 1), (.large, 8), (.atMost(64 << 10), 1), (.atMost(6 << 20), 3), (.atMost(1 << 30), 16),
    ])
  func initialWindow(size: ResponseSize, mebibytes: Int) {
    var link = SimulatedLink()
    let id = link.open(expecting: size)
    #expect(link.mebibytes(inRoundTrips: 1, on: id) == [mebibytes])
  }

  @Test(
    "Every kind of stream reaches full speed in four round trips",
    arguments: [ResponseSize.usual, .unbounded(window: 0)], [32 << 10, 5 << 20])
  func growth(size: ResponseSize, messageSize: Int) {
    var link = SimulatedLink()
    link.messageSize = messageSize
    let id = link.open(expecting: size)
    let carried = link.mebibytes(inRoundTrips: 5, on: id)
    #expect(carried.suffix(2).allSatisfy { (15...16).contains($0) }, "\(carried)")
  }

  @Test("On a slow link, at most a second of data is in flight", arguments: [1, 3])
  func slowLink(mebibytesPerSecond: Int) {
    var link = SimulatedLink()
    link.bytesPerSecond = mebibytesPerSecond << 20
    let id = link.open()
    let carried = link.mebibytes(inRoundTrips: 8, on: id)
    #expect(carried.dropFirst(3).allSatisfy { $0 <= mebibytesPerSecond }, "\(carried)")
  }

  @Test("The window shrinks when the link slows down")
  func shrinking() {
    var link = SimulatedLink()
    let id = link.open(expecting: .large)
    link.bytesPerSecond = 100_000
    let carried = link.mebibytes(inRoundTrips: 4, on: id)
    #expect(carried[0] == 8 && carried[3] <= 1, "\(carried)")
    #expect(link.roundTrip(on: id) > 0)
  }

  @Test("The window doesn't grow until the consumer reads")
  func stalledConsumer() {
    var link = SimulatedLink()
    let id = link.open()
    #expect(link.mebibytes(inRoundTrips: 3, on: id, isReading: false) == [1, 0, 0])
    link.read(id)
    #expect(link.roundTrip(on: id) > 3 << 20)
  }

  @Test("Streams that stall at full speed share one budget, and return it when they end")
  func budget() {
    var link = SimulatedLink()
    let ids = (0..<5).map { _ in link.open() }
    for id in ids {
      for _ in 0..<3 { link.roundTrip(on: id) }
      for _ in 0..<2 { link.roundTrip(on: id, isReading: false) }
    }
    #expect((24 << 20...32 << 20).contains(link.client.heldBytes))
    for id in ids { link.client.cancel(id) }
    let next = link.open(expecting: .large)
    #expect(link.client.streams[next]?.receiveWindow.capacity == 8 << 20)
  }

  @Test("A server accepts the window updates of a busy client for finished responses, but not a flood")
  func lateUpdates() {
    var link = SimulatedLink()
    let id = link.open()
    link.roundTrip(on: id)
    link.server.cancel(id)
    var updates = ByteBuffer()
    for _ in 0..<20_000 { updates.writeWindowUpdate(id, increment: 20_000) }
    link.server.receive(updates, now: link.now)
    #expect(link.server.phase == .open)
    for _ in 0..<5 { link.server.receive(updates, now: link.now) }
    #expect(link.server.phase == .ended)
  }
}
