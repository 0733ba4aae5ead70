import Platform

/// A connection for calls of mostly one method. It does only what the load needs, so that the server is the bottleneck: it decodes
/// no headers, and copies only messages that span frames.
///
/// An error of the server or of the network ends the program.
final class LoadConnection {
  typealias Message = UnsafeRawBufferPointer

  let descriptor: Int32
  private let headers: [UInt8]
  /// The same headers, which the server's table has since the first call.
  private static let repeatedHeaders: [UInt8] = [0x83, 0x86, 0xc1, 0xc0, 0xbf, 0xbe]
  private var nextStream: UInt32 = 1
  private var output: [UInt8]
  private var input = [UInt8](repeating: 0, count: 1 << 18)
  private var inputEnd = 0
  /// The beginnings of messages that continue in a later frame.
  private var partial: [UInt32: [UInt8]] = [:]
  /// Streams whose response has begun.
  private var begun: Set<UInt32> = []
  /// The number of bytes that the server accepts, and the messages that wait for it to accept more.
  private var connectionWindow = 65_535
  private var streamWindow = 65_535
  private var initialWindow = 65_535
  private var waiting: [(stream: UInt32, message: [UInt8], isLast: Bool)] = []
  /// Bytes received since the last WINDOW_UPDATE.
  private var received = 0
  /// The number of calls whose response is complete.
  private(set) var endedCalls = 0

  private enum Frame: UInt8 {
    case data = 0
    case headers = 1
    case reset = 3
    case settings = 4
    case ping = 6
    case goAway = 7
    case windowUpdate = 8
  }

  /// In DATA and HEADERS, and in SETTINGS and PING.
  private static let endStream: UInt8 = 1
  private static let acknowledgement: UInt8 = 1
  private static let endHeaders: UInt8 = 4

  private static let window: UInt32 = 1 << 30
  private static let grant: UInt32 = 1 << 28

  init(endpoint: String, method: String) {
    descriptor = Self.connect(to: endpoint)
    // :method POST and :scheme http have their place in HPACK's static table. The others are added to the dynamic one.
    let fields: [[UInt8]] = [
      [0x83, 0x86], Self.field(0x44, "/etcdserverpb.\(method)"), Self.field(0x41, "localhost"),
      Self.field(0x5f, "application/grpc"), [0x40, 2], Array("te".utf8), [8], Array("trailers".utf8),
    ]
    headers = Array(fields.joined())
    output = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)
    append(Self.frameHeader(6, .settings) + [0, 4] + Self.bytes(Self.window))
    append(Self.windowUpdate(0, Self.window))
  }

  private static func connect(to endpoint: String) -> Int32 {
    #if os(Linux)
      let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    #else
      let descriptor = socket(AF_INET, SOCK_STREAM, 0)
    #endif
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    let parts = endpoint.split(separator: ":")
    guard parts.count == 2, let port = UInt16(parts[1]), inet_pton(AF_INET, String(parts[0]), &address.sin_addr) == 1
    else { fail("\(endpoint) is not an IPv4 address with a port") }
    address.sin_port = port.bigEndian
    let status = withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        Platform.connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
      }
    }
    guard status == 0 else { fail("\(endpoint): \(SystemCalls.errorText())") }
    var yes: Int32 = 1
    setsockopt(descriptor, Int32(IPPROTO_TCP), TCP_NODELAY, &yes, socklen_t(MemoryLayout<Int32>.size))
    return descriptor
  }

  private static func field(_ representation: UInt8, _ value: String) -> [UInt8] {
    [representation, UInt8(value.utf8.count)] + value.utf8
  }

  // MARK: Sending

  /// Opens a stream. Of those that stay open, there may be one in a connection.
  func open() -> UInt32 { open(headers: nextStream == 1 ? headers : Self.repeatedHeaders) }

  /// Opens a stream for another method than the connection's own, which must have been called before.
  func open(method: String) -> UInt32 {
    precondition(nextStream > 1)
    return open(headers: [0x83, 0x86] + Self.field(0x04, "/etcdserverpb.\(method)") + Self.repeatedHeaders[3...])
  }

  private func open(headers block: [UInt8]) -> UInt32 {
    append(Self.frameHeader(block.count, .headers, Self.endHeaders, stream: nextStream) + block)
    defer { nextStream += 2 }
    return nextStream
  }

  /// Sends a message of at most 16,000 bytes with the next `flush`.
  func send(_ message: [UInt8], on stream: UInt32, isLast: Bool) {
    precondition(message.count <= 16_000)
    waiting.append((stream, message, isLast))
  }

  func flush() {
    var sent = 0
    for (stream, message, isLast) in waiting {
      let length = message.count + 5
      guard length <= connectionWindow, isLast || length <= streamWindow else { break }
      connectionWindow -= length
      if !isLast { streamWindow -= length }
      append(Self.frameHeader(length, .data, isLast ? Self.endStream : 0, stream: stream))
      append([0] + Self.bytes(UInt32(message.count)))
      append(message)
      sent += 1
    }
    waiting.removeFirst(sent)
    guard !output.isEmpty else { return }
    guard SystemCalls.write(output, to: descriptor) else { fail("write: \(SystemCalls.errorText())") }
    output.removeAll(keepingCapacity: true)
  }

  private func append(_ bytes: [UInt8]) { output += bytes }

  private static func frameHeader(_ length: Int, _ type: Frame, _ flags: UInt8 = 0, stream: UInt32 = 0) -> [UInt8] {
    Array(bytes(UInt32(length))[1...]) + [type.rawValue, flags] + bytes(stream)
  }

  private static func windowUpdate(_ stream: UInt32, _ increment: UInt32) -> [UInt8] {
    frameHeader(4, .windowUpdate, stream: stream) + bytes(increment)
  }

  private static func bytes(_ number: UInt32) -> [UInt8] { withUnsafeBytes(of: number.bigEndian, Array.init) }

  // MARK: Receiving

  /// Waits for data, and hands over the messages that are complete.
  func receive(_ handle: (_ stream: UInt32, Message) -> Void) {
    let count = input.withUnsafeMutableBytes { read(descriptor, $0.baseAddress! + inputEnd, $0.count - inputEnd) }
    guard count > 0 else { fail("the server closed the connection") }
    inputEnd += count
    input.withUnsafeMutableBytes { buffer in
      var rest = UnsafeRawBufferPointer(rebasing: buffer[..<inputEnd])
      while rest.count >= 9 {
        let lengthAndType = rest.number(at: 0)
        let end = 9 + Int(lengthAndType >> 8)
        guard rest.count >= end else { break }
        let payload = UnsafeRawBufferPointer(rebasing: rest[9..<end])
        receiveFrame(UInt8(truncatingIfNeeded: lengthAndType), rest[4], rest.number(at: 5), payload, handle)
        rest = UnsafeRawBufferPointer(rebasing: rest[end...])
      }
      inputEnd = rest.count
      if inputEnd > 0 { buffer.baseAddress!.copyMemory(from: rest.baseAddress!, byteCount: inputEnd) }
    }
    flush()
  }

  private func receiveFrame(
    _ type: UInt8, _ flags: UInt8, _ stream: UInt32, _ payload: Message, _ handle: (UInt32, Message) -> Void
  ) {
    switch Frame(rawValue: type) {
    case .data:
      receiveData(stream, payload, handle)
      received += payload.count
      if received >= Self.grant {
        append(Self.windowUpdate(0, Self.grant) + Self.windowUpdate(stream, Self.grant))
        received = 0
      }
    case .headers where flags & Self.endStream == 0: begun.insert(stream)
    case .headers:
      // Only an error has a single header block.
      if begun.remove(stream) == nil { fail("the server refused a call: \(String(decoding: payload, as: UTF8.self))") }
      endedCalls += 1
    // Go's server sends NO_ERROR if it had the answer before it had seen the end of the request.
    case .reset where payload.number(at: 0) != 0: fail("the server reset stream \(stream)")
    case .settings where flags & Self.acknowledgement == 0:
      // A server with a large initial window (setting 4) sends no WINDOW_UPDATE before much of that is used.
      for start in stride(from: 0, to: payload.count, by: 6) where payload[start] == 0 && payload[start + 1] == 4 {
        streamWindow += Int(payload.number(at: start + 2)) - initialWindow
        initialWindow = Int(payload.number(at: start + 2))
      }
      append(Self.frameHeader(0, .settings, Self.acknowledgement))
    case .ping where flags & Self.acknowledgement == 0:
      append(Self.frameHeader(8, .ping, Self.acknowledgement) + Array(payload))
    case .goAway: fail("the server refuses more calls")
    case .windowUpdate where stream == 0: connectionWindow += Int(payload.number(at: 0))
    case .windowUpdate: streamWindow += Int(payload.number(at: 0))
    default: break
    }
  }

  private func receiveData(_ stream: UInt32, _ payload: Message, _ handle: (UInt32, Message) -> Void) {
    if var message = partial.removeValue(forKey: stream) {
      message += payload
      let length = message.withUnsafeBytes { $0.count < 5 ? 5 : 5 + Int($0.number(at: 1)) }
      if message.count < length {
        message.reserveCapacity(length)
        partial[stream] = message
      } else {
        message.withUnsafeBytes { receiveMessages(stream, $0, handle) }
      }
    } else {
      receiveMessages(stream, payload, handle)
    }
  }

  private func receiveMessages(_ stream: UInt32, _ bytes: Message, _ handle: (UInt32, Message) -> Void) {
    var rest = bytes
    while rest.count >= 5 {
      let end = 5 + Int(rest.number(at: 1))
      guard rest.count >= end else { break }
      handle(stream, UnsafeRawBufferPointer(rebasing: rest[5..<end]))
      rest = UnsafeRawBufferPointer(rebasing: rest[end...])
    }
    if !rest.isEmpty { partial[stream] = Array(rest) }
  }
}

extension UnsafeRawBufferPointer {
  /// A number of four bytes, the highest first.
  func number(at offset: Int) -> UInt32 {
    UInt32(bigEndian: loadUnaligned(fromByteOffset: offset, as: UInt32.self))
  }
}

func fail(_ reason: String) -> Never {
  SystemCalls.write("LoadBench: \(reason)\n", to: 2)
  exit(1)
}
