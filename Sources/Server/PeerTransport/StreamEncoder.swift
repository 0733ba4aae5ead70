import EtcdAPI
import NIOCore
import SwiftProtobuf

/// The two streams that each member keeps open to every other one. The receiver requests them.
enum StreamKind: String, CaseIterable {
  /// For a leader's entries.
  case append = "msgapp"
  /// For everything else except snapshots.
  case message
}

/// Encodes messages like etcd's streams (rafthttp, `msgappv2` and `message`).
///
///     append    00                                   a keep-alive
///               01 COUNT (LENGTH entry)… COMMIT      entries that follow the last ones, in the same term
///               02 LENGTH message                    any other append
///     message   LENGTH message                       a heartbeat without sender and receiver keeps the stream open
///
/// Names in capitals are 8-byte integers, big-endian.
struct StreamEncoder {
  /// The first byte of each item on the append stream.
  enum Mark {
    static let keepAlive: UInt8 = 0
    static let entries: UInt8 = 1
    static let message: UInt8 = 2
  }

  let kind: StreamKind
  /// The term and index of the last entry sent.
  private var term: UInt64 = 0
  private var index: UInt64 = 0

  init(_ kind: StreamKind) { self.kind = kind }

  mutating func write(_ message: RaftMessage, to buffer: inout ByteBuffer) {
    if kind == .append {
      let entries = message.entries
      if message.index == index, message.logTerm == term, message.term == term {
        buffer.writeMultipleIntegers(Mark.entries, UInt64(entries.count))
        for entry in entries { buffer.writeFramed(entry) }
        buffer.writeInteger(message.commit)
        index += UInt64(entries.count)
        return
      }
      buffer.writeInteger(Mark.message)
      term = message.term
      index = entries.last?.index ?? message.index
    }
    buffer.writeFramed(message)
  }

  func writeKeepAlive(to buffer: inout ByteBuffer) {
    switch kind {
    case .append: buffer.writeInteger(Mark.keepAlive)
    case .message: buffer.writeFramed(RaftMessage.with { $0.type = .msgHeartbeat })
    }
  }
}

extension ByteBuffer {
  init(_ message: some Message) { self = message.withEncodedBytes { ByteBuffer(bytes: $0) } }

  /// Writes a message, preceded by its length.
  mutating func writeFramed(_ message: RaftMessage) {
    message.withEncodedBytes { bytes in
      writeInteger(UInt64(bytes.count))
      writeBytes(bytes)
    }
  }

  /// Writes an entry, preceded by its length. Entries are most of a leader's traffic, so they are encoded by hand,
  /// which copies their data only once.
  fileprivate mutating func writeFramed(_ entry: RaftEntry) {
    let type = UInt64(entry.type.rawValue)
    let data = entry.data
    let tagBytes = 4  // One for each field: type, term, index and data.
    let size =
      tagBytes + varintSize(type) + varintSize(entry.term) + varintSize(entry.index) + varintSize(UInt64(data.count))
      + data.count
    reserveCapacity(minimumWritableBytes: 8 + size)
    writeInteger(UInt64(size))
    writeField(1, type)
    writeField(2, entry.term)
    writeField(3, entry.index)
    writeInteger(UInt8(4 << 3 | 2))  // Field 4, length-delimited.
    writeVarint(UInt64(data.count))
    data.withUnsafeBytes { _ = writeBytes($0) }
  }

  private mutating func writeField(_ number: UInt8, _ value: UInt64) {
    writeInteger(number << 3)
    writeVarint(value)
  }

  mutating func writeVarint(_ number: UInt64) {
    var rest = number
    while rest >= 0x80 {
      writeInteger(UInt8(truncatingIfNeeded: rest) | 0x80)
      rest >>= 7
    }
    writeInteger(UInt8(rest))
  }
}

/// The bytes of a varint: one for every 7 significant bits, and at least one.
private func varintSize(_ number: UInt64) -> Int { (64 - (number | 1).leadingZeroBitCount + 6) / 7 }
