import NIOCore

extension ConnectionCodec {
  /// Processes received bytes. `now` is in nanoseconds on a monotonic clock.
  mutating func receive(_ bytes: ByteBuffer, now: UInt64) {
    guard phase != .ended else { return }
    if inbound.readableBytes == 0 {
      inbound = bytes
    } else {
      inbound.writeImmutableBuffer(bytes)
    }
    do {
      guard try receivePreface() else { return }
      while phase != .ended, try receiveFrame(now: now) {}
    } catch let error as HTTP2Error {
      fail(error)
    } catch {
      preconditionFailure("a stream's error left its stream: \(error)")
    }
    if inbound.readableBytes == 0 {
      inbound = ByteBuffer()
    } else {
      inbound.discardReadBytes()
    }
  }

  /// Returns false until the client has sent the complete HTTP/2 preface.
  private mutating func receivePreface() throws(HTTP2Error) -> Bool {
    guard phase == .awaitingPreface else { return true }
    let expected = clientPreface.withUTF8Buffer { Array($0) }
    let length = min(expected.count, inbound.readableBytes)
    guard inbound.readableBytesView.prefix(length).elementsEqual(expected.prefix(length)) else {
      throw HTTP2Error(.protocolError, "the client sent an invalid HTTP/2 preface")
    }
    guard length == expected.count else { return false }
    inbound.moveReaderIndex(forwardBy: length)
    phase = .awaitingSettings
    return true
  }

  /// Returns false if there is no complete frame.
  private mutating func receiveFrame(now: UInt64) throws -> Bool {
    guard let header = inbound.peekFrameHeader() else { return false }
    if phase == .awaitingSettings {
      guard header.type == FrameType.settings.rawValue, header.stream == 0, header.flags.isEmpty,
        header.length <= Self.maxFrameSize, header.length % 6 == 0  // Each setting has six bytes.
      else { return try refuseFirstFrame(header) }
    }
    guard header.length <= Self.maxFrameSize else {
      throw HTTP2Error(.frameSizeError, "a frame of \(header.length) bytes")
    }
    guard inbound.readableBytes >= FrameHeader.size + header.length else { return false }
    inbound.moveReaderIndex(forwardBy: FrameHeader.size)
    let payload = inbound.readSlice(length: header.length)!
    try dispatch(header, payload, now: now)
    return true
  }

  /// Ends the connection because its first frame isn't valid SETTINGS; never returns true. A server that sends such a
  /// frame uses another protocol, such as HTTP/1 or TLS.
  private mutating func refuseFirstFrame(_ header: FrameHeader) throws(HTTP2Error) -> Bool {
    guard role == .client else { throw HTTP2Error(.protocolError, "the first frame is not SETTINGS") }
    let firstBytes = inbound
    connectionLost(
      .local(.unavailable, "the server doesn't use HTTP/2", .connectionClosed, mayHaveBeenProcessed: false))
    events.append(.notHTTP2(firstBytes))
    return false
  }

  /// We keep the RFC's initial limit of 16 KiB: larger frames gain little and delay other streams.
  private static var maxFrameSize: Int { Settings().maxFrameSize }

  private mutating func dispatch(_ header: FrameHeader, _ payload: ByteBuffer, now: UInt64) throws {
    let type = FrameType(rawValue: header.type)
    if let openBlock, type != .continuation || header.stream != openBlock.stream {
      throw HTTP2Error(.protocolError, "another frame inside the header block of stream \(openBlock.stream)")
    }
    switch type {
    case .data: try receiveData(header, payload, now: now)
    case .headers: try receiveHeaders(header, payload, now: now)
    case .continuation: try receiveContinuation(header, payload, now: now)
    case .priority: try receivePriority(header, payload, now: now)
    case .resetStream: try receiveReset(header, payload, now: now)
    case .settings: try receiveSettings(header, payload, now: now)
    case .pushPromise: throw HTTP2Error(.protocolError, "PUSH_PROMISE, but push is disabled")
    case .ping: try receivePing(header, payload, now: now)
    case .goAway: try receiveGoAway(header, payload)
    case .windowUpdate: try receiveWindowUpdate(header, payload, now: now)
    case nil: try rateLimitNoOpFrame(now: now)
    }
  }

  /// Rate-limits frames that have no effect, so that a peer can't flood the connection with them.
  mutating func rateLimitNoOpFrame(now: UInt64) throws(HTTP2Error) {
    guard limits.noOpFrames.take(now: now) else {
      throw HTTP2Error(.enhanceYourCalm, "too many empty frames")
    }
  }

  /// Ends a stream because of an error by the peer. A server ends the connection if this happens too often.
  mutating func failStream(_ id: UInt32, _ error: StreamError, now: UInt64) throws(HTTP2Error) {
    let isKnown = streams[id] != nil
    reset(id, code: error.code)
    if isKnown {
      events.append(.ended(id, .local(.internal, "HTTP/2 protocol error: \(error.reason)", .notGRPC)))
    }
    try rateLimitReset(now: now)
  }

  /// Whether a stream has never been opened. Even IDs are for server push, which is disabled.
  func isIdle(_ id: UInt32) -> Bool {
    guard id % 2 == 1 else { return true }
    return role == .client ? id >= nextStream : id > lastPeerStream
  }

  mutating func rateLimitReset(now: UInt64) throws(HTTP2Error) {
    guard role == .client || limits.resets.take(now: now) else {
      throw HTTP2Error(.enhanceYourCalm, "too many streams reset")
    }
  }

  /// Handles a frame with content for a closed stream (RFC 9113, 5.1).
  mutating func receiveOnClosedStream(_ id: UInt32, now: UInt64) throws(HTTP2Error) {
    try rateLimitNoOpFrame(now: now)
    if !recentlyReset.contains(id) { reset(id, code: .streamClosed) }
  }

  // MARK: HEADERS and CONTINUATION

  private mutating func receiveHeaders(_ header: FrameHeader, _ payload: ByteBuffer, now: UInt64) throws {
    guard header.stream != 0 else { throw HTTP2Error(.protocolError, "HEADERS on stream 0") }
    var fragment = payload
    guard fragment.removePadding(header.flags) else {
      throw HTTP2Error(.protocolError, "more padding than payload in HEADERS")
    }
    if header.flags.contains(.priority) {
      guard fragment.readableBytes >= 5 else { throw HTTP2Error(.frameSizeError, "HEADERS without its priority") }
      fragment.moveReaderIndex(forwardBy: 5)  // Skip the stream dependency and the weight.
    }
    let endStream = header.flags.contains(.endStream)
    if header.flags.contains(.endHeaders) {
      try receiveBlock(header.stream, fragment, endStream: endStream, now: now)
    } else {
      openBlock = OpenHeaderBlock(stream: header.stream, endStream: endStream, fragment: fragment)
    }
  }

  private mutating func receiveContinuation(_ header: FrameHeader, _ payload: ByteBuffer, now: UInt64) throws {
    guard var block = openBlock else { throw HTTP2Error(.protocolError, "CONTINUATION without HEADERS") }
    openBlock = nil
    block.continuations += 1
    block.fragment.writeImmutableBuffer(payload)
    guard block.continuations <= limits.maxContinuations, block.fragment.readableBytes <= limits.maxHeaderListSize
    else {
      throw HTTP2Error(.enhanceYourCalm, "a header block that is too long")
    }
    if header.flags.contains(.endHeaders) {
      try receiveBlock(block.stream, block.fragment, endStream: block.endStream, now: now)
    } else {
      openBlock = block
    }
  }

  /// Handles a complete header block. It is always decoded, even for a closed stream, because later blocks depend on
  /// the compression state.
  private mutating func receiveBlock(_ id: UInt32, _ block: ByteBuffer, endStream: Bool, now: UInt64) throws {
    var section: FieldSection?  // Nil only if `decodingError` is set.
    var decodingError: StreamError?
    do {
      section = try headers.decode(block)
    } catch let error as StreamError {
      decodingError = error  // Reported below, after the stream ID has been checked.
    }
    if role == .server {
      guard id % 2 == 1 else { throw HTTP2Error(.protocolError, "a client opened stream \(id)") }
      if id > lastPeerStream {  // A new request.
        lastPeerStream = id
        if let decodingError { return try failStream(id, decodingError, now: now) }
        return try receiveRequest(id, section!, endStream: endStream, now: now)
      }
      // Refuse a request (a block with `:method`) on a closed stream, because it must use a new ID (RFC 9113, 5.1.1).
      // Late trailers are tolerated, as is any block on a stream that we have recently reset.
      if streams[id] == nil, section?.method != nil, !recentlyReset.contains(id) {
        throw HTTP2Error(.protocolError, "a request on stream \(id), after one on stream \(lastPeerStream)")
      }
    } else if isIdle(id) {
      throw HTTP2Error(.protocolError, "HEADERS on stream \(id), which was never opened")
    }
    guard let receiving = streams[id]?.receiving else { return try receiveOnClosedStream(id, now: now) }
    if let decodingError { return try failStream(id, decodingError, now: now) }
    do throws(StreamError) {
      switch receiving {
      case .ended: throw StreamError(.streamClosed, "HEADERS after the end")
      case .awaitingHeaders: try receiveResponse(id, section!, endStream: endStream)
      case .messages: try receiveTrailers(id, section!, endStream: endStream)
      }
    } catch {
      try failStream(id, error, now: now)
    }
  }

  private mutating func receiveTrailers(_ id: UInt32, _ section: FieldSection, endStream: Bool) throws(StreamError) {
    guard endStream else { throw StreamError(.protocolError, "a second header block that doesn't end the stream") }
    try section.checkTrailers()
    try streams[id]?.countContent(0, isLast: true)  // Check that all of `content-length` has arrived.
    switch role {
    case .client: receiveStatus(id, section)
    case .server: receiveRequestEnd(id)
    }
  }

  // MARK: DATA

  private mutating func receiveData(_ header: FrameHeader, _ payload: ByteBuffer, now: UInt64) throws {
    let id = header.stream
    guard id != 0, !isIdle(id) else { throw HTTP2Error(.protocolError, "DATA on stream \(id), which is not open") }
    guard receiveWindow.receive(header.length) else {
      throw HTTP2Error(.flowControlError, "DATA exceeds the connection's window")
    }
    // Widen the connection's window at once, so that a consumer that doesn't read can't block other streams.
    if let increment = receiveWindow.grant() { output.writeWindowUpdate(0, increment: increment) }
    var content = payload
    guard content.removePadding(header.flags) else {
      throw HTTP2Error(.protocolError, "more padding than payload in DATA")
    }
    let endStream = header.flags.contains(.endStream)
    if content.readableBytes == 0, !endStream { try rateLimitNoOpFrame(now: now) }
    guard let stream = streams[id] else { return try receiveOnClosedStream(id, now: now) }
    do throws(StreamError) {
      guard stream.receiveWindow.receive(header.length) else {
        throw StreamError(.flowControlError, "DATA exceeds the stream's window")
      }
      switch stream.receiving {
      case .awaitingHeaders: throw StreamError(.protocolError, "DATA before HEADERS")
      case .ended: throw StreamError(.streamClosed, "DATA after the end")
      case .messages: try stream.countContent(content.readableBytes, isLast: endStream)
      }
    } catch {
      return try failStream(id, error, now: now)
    }
    if role == .client { stream.arrivalRate.record(header.length, at: now, window: stream.receiveWindow.capacity) }
    if stream.isGRPC {
      guard receiveMessages(stream, content) else { return }
    } else if content.readableBytes > 0 {
      events.append(.body(id, content))
    }
    if endStream {
      receiveDataEnd(id, isInsideMessage: stream.deframer.isInsideMessage)
    } else {
      updateWindow(of: stream)
    }
  }

  /// Emits the messages completed by `content`. Returns false if that ended the stream.
  private mutating func receiveMessages(_ stream: Stream, _ content: ByteBuffer) -> Bool {
    let id = stream.id
    let heldBefore = stream.held
    stream.deframer.append(content)
    let maxSize = min(limits.maxMessageSize, stream.maxMessageSize)
    var failure: MessageDeframer.Failure?
    do throws(MessageDeframer.Failure) {
      while let message = try stream.deframer.next(maxSize: maxSize) {
        stream.receiveWindow.hold(MessageDeframer.prefixSize + message.readableBytes)
        events.append(.message(id, message))
      }
    } catch {
      failure = error
    }
    stream.deframer.copyRemainder()
    heldBytes += stream.held - heldBefore  // Update the connection's total of received but unconsumed bytes.
    if let failure {
      refuseMessage(id, failure, maxSize: maxSize)
      return false
    }
    if role == .server, heldBytes > limits.maxHeld {
      reject(id, .local(.resourceExhausted, "too many large messages on one connection", .messageRefused))
      return false
    }
    return true
  }

  private mutating func refuseMessage(_ id: UInt32, _ failure: MessageDeframer.Failure, maxSize: Int) {
    let status: GRPCStatus =
      switch failure {
      case .tooLarge(let length):
        .local(
          .resourceExhausted, "grpc: received message larger than max (\(length) vs. \(maxSize))",
          .messageRefused)
      case .compressed:
        .local(.internal, "grpc: compressed flag set with identity or empty encoding", .messageRefused)
      case .undecodable(let reason):
        .local(.internal, "grpc: failed to decompress the received message \(reason)", .messageRefused)
      case .invalidFlag(let flag):
        .local(.internal, "grpc: received unexpected payload format \(flag)", .messageRefused)
      }
    reject(id, status)
  }

  private mutating func receiveDataEnd(_ id: UInt32, isInsideMessage: Bool) {
    if role == .server {
      receiveRequestEnd(id)
    } else if isInsideMessage {
      reject(id, .local(.internal, "the stream ended inside a message", .notGRPC))
    } else {
      finishResponse(id, .local(.internal, "the server ended the call without a status", .notGRPC))
    }
  }

  /// Ends a stream with unacceptable content. A server sends the status; a client reports it to the caller.
  private mutating func reject(_ id: UInt32, _ status: GRPCStatus) {
    switch role {
    case .client:
      reset(id, code: .cancel)
    case .server:
      clearBacklog(id)
      finish(id, status)
    }
    events.append(.ended(id, status))
  }

  /// Reports that the consumer has processed a message of `size` bytes, and widens the stream's window.
  mutating func consume(_ id: UInt32, messageSize size: Int) {
    guard let stream = streams[id] else { return }
    stream.receiveWindow.consume(MessageDeframer.prefixSize + size)
    heldBytes -= MessageDeframer.prefixSize + size
    if case .messages = stream.receiving { updateWindow(of: stream) }
  }
}
