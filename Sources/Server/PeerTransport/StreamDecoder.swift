import EtcdAPI
import GRPCWire
import NIOCore
import SwiftProtobuf

/// Decodes the streams of ``StreamEncoder`` and of etcd, as they arrive.
///
/// On the append stream, each item begins with a mark: a byte that tells its form. An append that continues the
/// previous append is sent in a short form, with only its entries and the commit index.
struct StreamDecoder {
  /// The largest size of a message, as in etcd. Memory is allocated only for bytes that have arrived.
  static let maxMessageSize = 512 << 20

  enum Malformed: Error, Equatable {
    case unknownMark(UInt8)
    case tooLarge(UInt64)
    case unreadable
  }

  /// An append in the short form whose entries haven't all arrived yet.
  private struct PartialAppend {
    var entries: [RaftEntry] = []
    var missing: UInt64
    var size = 0
  }

  let kind: StreamKind
  /// The fields that the short form omits. `term` and `index` carry over from the previous append.
  private let sender: UInt64
  private let receiver: UInt64
  private var term: UInt64 = 0
  private var index: UInt64 = 0
  private var partial: PartialAppend?

  init(_ kind: StreamKind, from sender: UInt64, to receiver: UInt64) {
    self.kind = kind
    self.sender = sender
    self.receiver = receiver
  }

  /// Removes the next message from the buffer; nil if it isn't complete. Skips keep-alives.
  mutating func next(_ buffer: inout ByteBuffer) throws(Malformed) -> RaftMessage? {
    while true {
      if partial != nil { return try continueShortAppend(&buffer) }
      if kind == .message {
        guard let message = try Self.message(&buffer) else { return nil }
        let isKeepAlive = message.type == .msgHeartbeat && message.from == 0 && message.to == 0
        if isKeepAlive { continue }
        return message
      }
      switch buffer.getInteger(at: buffer.readerIndex, as: UInt8.self) {
      case nil: return nil
      case StreamEncoder.Mark.keepAlive: buffer.moveReaderIndex(forwardBy: 1)
      case StreamEncoder.Mark.entries:
        guard let count = buffer.getInteger(at: buffer.readerIndex + 1, as: UInt64.self) else { return nil }
        buffer.moveReaderIndex(forwardBy: 1 + MemoryLayout<UInt64>.size)
        partial = PartialAppend(missing: count)
      case StreamEncoder.Mark.message:
        var rest = buffer  // Read from a copy, so that the mark stays in the buffer if the message is incomplete.
        rest.moveReaderIndex(forwardBy: 1)
        guard let message = try Self.message(&rest) else { return nil }
        buffer = rest
        term = message.term
        index = message.entries.last?.index ?? message.index
        return message
      case let mark?: throw .unknownMark(mark)
      }
    }
  }

  private mutating func continueShortAppend(_ buffer: inout ByteBuffer) throws(Malformed) -> RaftMessage? {
    while let missing = partial?.missing, missing > 0 {
      guard let bytes = try Self.readFrame(&buffer) else { return nil }
      partial?.size += bytes.readableBytes
      if let size = partial?.size, size > Self.maxMessageSize { throw .tooLarge(UInt64(size)) }
      guard let entry = try? RaftEntry(serializedBytes: BufferBytes(bytes)) else { throw .unreadable }
      partial?.entries.append(entry)
      partial?.missing -= 1
    }
    guard let commit = buffer.readInteger(as: UInt64.self) else { return nil }
    var message = RaftMessage()
    message.type = .msgApp
    message.from = sender
    message.to = receiver
    message.term = term
    message.logTerm = term
    message.index = index
    message.commit = commit
    message.entries = partial?.entries ?? []
    // Wrap around instead of trapping, because the index comes from the network.
    index &+= UInt64(message.entries.count)
    partial = nil
    return message
  }

  /// Reads a message that is preceded by its length. The head of a snapshot has this form, too.
  static func message(_ buffer: inout ByteBuffer) throws(Malformed) -> RaftMessage? {
    guard let bytes = try readFrame(&buffer) else { return nil }
    guard let message = try? RaftMessage(serializedBytes: BufferBytes(bytes)) else { throw .unreadable }
    return message
  }

  private static func readFrame(_ buffer: inout ByteBuffer) throws(Malformed) -> ByteBuffer? {
    guard let length = buffer.getInteger(at: buffer.readerIndex, as: UInt64.self) else { return nil }
    if length > maxMessageSize { throw .tooLarge(length) }
    guard buffer.readableBytes - 8 >= Int(length) else { return nil }
    buffer.moveReaderIndex(forwardBy: 8)
    return buffer.readSlice(length: Int(length))
  }
}

extension StreamDecoder.Malformed: CustomStringConvertible {
  var description: String {
    switch self {
    case .unknownMark(let mark): "the data is not an etcd peer stream: unknown message type \(mark)"
    case .tooLarge(let size): "a message of \(size) bytes exceeds the size limit"
    case .unreadable: "a message cannot be read"
    }
  }
}
