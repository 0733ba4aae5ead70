import EtcdAPI
import Foundation
import NIOCore
import TestSupport
import Testing

@testable import PeerTransport

@Suite("The codec of streams between members") struct StreamCodecTests {
  private func append(_ index: UInt64, _ sizes: [Int], term: UInt64 = 3, logTerm: UInt64 = 3) -> RaftMessage {
    .with { message in
      (message.type, message.from, message.to) = (.msgApp, 1, 2)
      (message.term, message.logTerm, message.index, message.commit) = (term, logTerm, index, index)
      message.entries = sizes.enumerated().map { offset, size in
        .with {
          ($0.term, $0.index) = (term, index + 1 + UInt64(offset))
          $0.data = Data(repeating: UInt8(truncatingIfNeeded: size), count: size)
        }
      }
    }
  }

  private func bytes(_ messages: [RaftMessage], _ kind: StreamKind) -> ByteBuffer {
    var encoder = StreamEncoder(kind)
    var buffer = ByteBuffer()
    for message in messages { encoder.write(message, to: &buffer) }
    return buffer
  }

  private func messages(_ bytes: ByteBuffer, _ kind: StreamKind) throws -> [RaftMessage] {
    var decoder = StreamDecoder(kind, from: 1, to: 2)
    var buffer = bytes
    var messages: [RaftMessage] = []
    while let message = try decoder.next(&buffer) { messages.append(message) }
    #expect(buffer.readableBytes == 0)
    return messages
  }

  @Test("Uses etcd's short form for consecutive entries")
  func layout() {
    let bytes = bytes([append(7, []), append(7, [2])], .append)
    // A whole message is `02 LENGTH message`, and the short form `01 COUNT LENGTH entry COMMIT`.
    let message: [UInt8] = [0x08, 3, 0x10, 2, 0x18, 1, 0x20, 3, 0x28, 3, 0x30, 7, 0x40, 7]
    let entry: [UInt8] = [0x08, 0, 0x10, 3, 0x18, 8, 0x22, 2, 2, 2]
    func number(_ value: UInt8) -> [UInt8] { [0, 0, 0, 0, 0, 0, 0, value] }
    let parts: [[UInt8]] = [
      [2], number(UInt8(message.count)), message, [1], number(1), number(UInt8(entry.count)), entry, number(7),
    ]
    #expect(Array(bytes.readableBytesView) == Array(parts.joined()))
  }

  @Test("Appends arrive unchanged, whether consecutive, repeated, or in a new term")
  func appends() throws {
    let sent = [
      append(0, [1], logTerm: 0), append(1, [10, 0, 300]), append(4, []), append(4, [5]), append(2, [9]),
      append(3, [1, 1], term: 4), append(5, [70_000], term: 4, logTerm: 4), append(6, [1], term: 4, logTerm: 4),
    ]
    #expect(try messages(bytes(sent, .append), .append) == sent)
    #expect(try messages(bytes(sent, .message), .message) == sent)
  }

  @Test("Skips heartbeats of the stream", arguments: StreamKind.allCases)
  func life(kind: StreamKind) throws {
    var buffer = ByteBuffer()
    StreamEncoder(kind).writeKeepAlive(to: &buffer)
    StreamEncoder(kind).writeKeepAlive(to: &buffer)
    buffer.writeImmutableBuffer(bytes([append(4, [3])], kind))
    #expect(try messages(buffer, kind) == [append(4, [3])])
  }

  @Test("Reads a stream in pieces of any size", arguments: StreamKind.allCases)
  func pieces(kind: StreamKind) throws {
    var generator = SeededGenerator(seed: TestSeed.make())
    var index: UInt64 = 0
    let sent = (0..<200).map { _ -> RaftMessage in
      if Int.random(in: 0..<10, using: &generator) == 0 { index = .random(in: 0..<50, using: &generator) }
      let sizes = (0..<Int.random(in: 0..<5, using: &generator)).map { _ in Int.random(in: 0..<200, using: &generator) }
      defer { index += UInt64(sizes.count) }
      return append(index, sizes)
    }
    var rest = bytes(sent, kind)
    var decoder = StreamDecoder(kind, from: 1, to: 2)
    var buffer = ByteBuffer()
    var received: [RaftMessage] = []
    while rest.readableBytes > 0 {
      var piece = rest.readSlice(length: min(rest.readableBytes, .random(in: 1..<100, using: &generator)))!
      buffer.writeBuffer(&piece)
      while let message = try decoder.next(&buffer) { received.append(message) }
    }
    #expect(received == sent)
  }

  @Test("Refuses invalid streams without reserving memory for them")
  func malformed() {
    func error(_ bytes: [UInt8], _ kind: StreamKind) -> StreamDecoder.Malformed? {
      var decoder = StreamDecoder(kind, from: 1, to: 2)
      var buffer = ByteBuffer(bytes: bytes)
      do throws(StreamDecoder.Malformed) {
        while try decoder.next(&buffer) != nil {}
        return nil
      } catch { return error }
    }
    let many = [UInt8](repeating: 0xff, count: 8)
    #expect(error([3], .append) == .unknownMark(3))
    #expect(error([2] + many, .append) == .tooLarge(.max))
    #expect(error(many, .message) == .tooLarge(.max))
    #expect(error([0, 0, 0, 0, 0, 0, 0, 1, 0xff], .message) == .unreadable)
    #expect(error([1] + many + many, .append) == .tooLarge(.max))
    #expect(error([1] + many + [0, 0, 0, 0, 0, 0, 0, 1, 0xff], .append) == .unreadable)
    #expect(error([1] + many, .append) == nil, "more may come")
    let last = Array(bytes([append(.max, [])], .append).readableBytesView)
    let entry: [UInt8] = [1] + [0, 0, 0, 0, 0, 0, 0, 1] + [UInt8](repeating: 0, count: 16)
    #expect(error(last + entry, .append) == nil, "an entry after the highest possible index")
  }
}
