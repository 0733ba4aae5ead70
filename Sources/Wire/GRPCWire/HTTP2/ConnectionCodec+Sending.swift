import NIOCore

extension ConnectionCodec {
  /// Sends a message as far as flow control permits. `last` ends this side of the stream.
  ///
  /// - Returns: false if the stream's backlog of unsent data is long. Wait for a `writable` event before sending more.
  @discardableResult
  mutating func send(_ message: ByteBuffer, on id: UInt32, last: Bool = false) -> Bool {
    message.withUnsafeReadableBytes { send($0, on: id, last: last) }
  }

  mutating func send(_ message: UnsafeRawBufferPointer, on id: UInt32, last: Bool = false) -> Bool {
    guard let stream = streams[id], case .open = stream.sending else { return true }
    if role == .server, !stream.hasResponded { respond(id) }
    let length = MessageDeframer.prefixSize + message.count
    let window = min(sendWindow, stream.sendWindow, peerSettings.maxFrameSize)
    if stream.backlog.count == 0, length <= window, canWriteData {  // Fast path: one frame, without the backlog.
      spendWindow(length, stream)
      output.writeDataFrame(message: message, flags: last ? .endStream : [], stream: id)
      if last { sendingEnded(stream) }
      return true
    }
    backlogBytes += length
    stream.backlog.add(message: message)
    if last { stream.sending = .ending(trailers: nil) }
    sendBacklog(id)
    return mayProduce(id)
  }

  /// Sends `head` and `message` as one message. A large `message` is retained, and copied only frame by frame.
  mutating func send(keeping message: [UInt8], after head: [UInt8], on id: UInt32) -> Bool {
    guard message.count > limits.maxBacklog, let stream = streams[id], case .open = stream.sending else {
      return (head.isEmpty ? message : head + message).withUnsafeBytes { send($0, on: id) }
    }
    if role == .server, !stream.hasResponded { respond(id) }
    backlogBytes += MessageDeframer.prefixSize + head.count + message.count
    stream.backlog.add(keeping: message, after: head)
    sendBacklog(id)
    return mayProduce(id)
  }

  /// Sends bytes that aren't a gRPC message.
  @discardableResult
  mutating func sendBytes(_ bytes: ByteBuffer, on id: UInt32) -> Bool {
    guard let stream = streams[id], case .open = stream.sending else { return true }
    backlogBytes += bytes.readableBytes
    stream.backlog.add(bytes: bytes)
    sendBacklog(id)
    return mayProduce(id)
  }

  /// Whether the caller may send more. If the backlog is too long, a `writable` event follows once it has shrunk.
  private mutating func mayProduce(_ id: UInt32) -> Bool {
    guard let stream = streams[id], stream.backlog.count > limits.maxBacklog else { return true }
    stream.isProducerWaiting = true
    return false
  }

  private mutating func spendWindow(_ length: Int, _ stream: Stream) {
    sendWindow -= length
    stream.sendWindow -= length
    stream.hasSentData = true
    pingPolicy?.recordHeadersOrDataSent()
  }

  /// Discards the unsent data of a stream.
  mutating func clearBacklog(_ id: UInt32) {
    guard let stream = streams[id] else { return }
    backlogBytes -= stream.backlog.count
    stream.backlog = Backlog()
  }

  /// Ends this side of a stream after all pending data.
  mutating func finishSending(_ id: UInt32, trailers: HeaderList? = nil) {
    guard let stream = streams[id], case .open = stream.sending else { return }
    stream.sending = .ending(trailers: trailers)
    sendBacklog(id)
  }

  /// Resets a stream that isn't needed any more. No event follows.
  mutating func cancel(_ id: UInt32, code: HTTP2ErrorCode = .cancel) {
    guard streams[id] != nil else { return }
    reset(id, code: code)
  }

  /// Whether DATA can be written now. It stays in the backlogs while the transport is full or has much to write.
  private var canWriteData: Bool {
    isTransportWritable && output.readableBytes < Self.maxOutput
  }

  private static var maxOutput: Int { 262_144 }

  /// Sends a stream's backlog as far as flow control permits, in at most `frames` frames. If the stream is ending, this
  /// sends END_STREAM or the trailers once the backlog is empty.
  mutating func sendBacklog(_ id: UInt32, frames: Int = .max) {
    guard let stream = streams[id] else { return }
    var framesLeft = frames
    while stream.backlog.count > 0 {
      let unsentCount = stream.backlog.count
      // gRPC's C core allows frames of megabytes, which every connection's output buffer would then have to hold.
      let permitted = min(unsentCount, stream.sendWindow, peerSettings.maxFrameSize, Self.maxOutput)
      guard permitted > 0 else { return }  // The stream's next WINDOW_UPDATE resumes sending.
      guard sendWindow > 0, canWriteData, framesLeft > 0 else { return markBlocked(stream) }
      let length = min(permitted, sendWindow)
      var flags: FrameFlags = []
      if length == unsentCount, case .ending(trailers: nil) = stream.sending { flags = .endStream }
      output.writeFrameHeader(length: length, type: .data, flags: flags, stream: id)
      stream.backlog.move(length, to: &output)
      backlogBytes -= length
      spendWindow(length, stream)
      framesLeft -= 1
      if stream.isProducerWaiting, unsentCount - length <= limits.maxBacklog / 2 {
        stream.isProducerWaiting = false
        events.append(.writable(id))
      }
      if flags.contains(.endStream) { return sendingEnded(stream) }
    }
    guard case .ending(let trailers) = stream.sending else { return }
    if let trailers {
      sendHeaders(trailers, on: id, endStream: true)
    } else {
      output.writeFrameHeader(length: 0, type: .data, flags: .endStream, stream: id)
    }
    sendingEnded(stream)
  }

  /// Queues the stream for a turn in `sendBlocked()`.
  private mutating func markBlocked(_ stream: Stream) {
    guard !stream.isQueued else { return }
    stream.isQueued = true
    blocked.append(stream.id)
  }

  /// Sends one frame for each stream that waits for the connection's window, in turn, as long as possible.
  mutating func sendBlocked() {
    while sendWindow > 0, canWriteData, let id = blocked.popFirst() {
      streams[id]?.isQueued = false
      sendBacklog(id, frames: 1)
    }
  }

  mutating func sendHeaders(_ list: HeaderList, on id: UInt32, endStream: Bool) {
    output.writeHeaderBlock(
      headers.encode(list), stream: id, endStream: endStream, maxFrameSize: peerSettings.maxFrameSize)
    pingPolicy?.recordHeadersOrDataSent()
  }

  private mutating func sendingEnded(_ stream: Stream) {
    stream.sending = .ended
    guard role == .server else { return }
    if case .ended = stream.receiving {
      remove(stream.id)
    } else {
      // The request is incomplete, so reset the stream to make the client stop sending it (RFC 9113, 8.1).
      reset(stream.id, code: .noError)
    }
  }
}
