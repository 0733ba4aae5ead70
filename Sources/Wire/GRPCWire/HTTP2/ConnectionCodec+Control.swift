import NIOCore

/// Handles control frames: SETTINGS, PING, GOAWAY, RST_STREAM, PRIORITY and WINDOW_UPDATE.
extension ConnectionCodec {
  mutating func receiveSettings(_ header: FrameHeader, _ payload: ByteBuffer, now: UInt64) throws(HTTP2Error) {
    guard header.stream == 0 else { throw HTTP2Error(.protocolError, "SETTINGS on stream \(header.stream)") }
    guard limits.settings.take(now: now) else { throw HTTP2Error(.enhanceYourCalm, "too many SETTINGS") }
    guard !header.flags.contains(.acknowledgement) else {
      // The acknowledgement needs no action, because our settings only relax the RFC's initial ones.
      guard header.length == 0 else { throw HTTP2Error(.frameSizeError, "a SETTINGS acknowledgement with content") }
      return
    }
    guard header.length % 6 == 0 else { throw HTTP2Error(.frameSizeError, "SETTINGS of \(header.length) bytes") }
    let oldSettings = peerSettings
    var rest = payload
    while let (identifier, value) = rest.readMultipleIntegers(as: (UInt16, UInt32).self) {
      try peerSettings.apply(identifier, value, from: role == .client ? .server : .client)
    }
    if peerSettings.headerTableSize != oldSettings.headerTableSize {
      headers.resizeEncoderTable(peerSettings.headerTableSize)
    }
    output.writeSettingsAcknowledgement()
    if phase == .awaitingSettings {
      phase = .open
      events.append(.ready)
    }
    if peerSettings.maxConcurrentStreams != oldSettings.maxConcurrentStreams, role == .client {
      events.append(.streamsAvailable)
    }
    try adjustSendWindows(by: peerSettings.initialWindowSize - oldSettings.initialWindowSize)
  }

  private mutating func adjustSendWindows(by change: Int) throws(HTTP2Error) {
    guard change != 0 else { return }
    for id in streams.keys.sorted() {
      guard let wider = FlowControl.widened(streams[id]!.sendWindow, by: change) else {
        throw HTTP2Error(.flowControlError, "SETTINGS overflow the window of stream \(id)")
      }
      streams[id]!.sendWindow = wider
      sendBacklog(id)
    }
  }

  mutating func receivePing(_ header: FrameHeader, _ payload: ByteBuffer, now: UInt64) throws(HTTP2Error) {
    guard header.stream == 0 else { throw HTTP2Error(.protocolError, "PING on stream \(header.stream)") }
    guard let content = payload.getInteger(at: payload.readerIndex, as: UInt64.self), header.length == 8 else {
      throw HTTP2Error(.frameSizeError, "PING of \(header.length) bytes")
    }
    guard limits.pings.take(now: now) else { throw HTTP2Error(.enhanceYourCalm, "too many PINGs") }
    guard header.flags.contains(.acknowledgement) else {
      let isPermitted = pingPolicy?.permits(now: now, isIdle: streams.isEmpty) ?? true
      guard isPermitted else { throw HTTP2Error(.enhanceYourCalm, "too_many_pings") }  // gRPC clients match this text.
      output.writePing(content, acknowledgement: true)
      return
    }
    if content == Self.shutdownPing, shutdown == .announced {
      refuseLaterStreams()
    } else {
      events.append(.pingAnswered(content))
    }
  }

  mutating func receiveGoAway(_ header: FrameHeader, _ payload: ByteBuffer) throws(HTTP2Error) {
    guard header.stream == 0 else { throw HTTP2Error(.protocolError, "GOAWAY on stream \(header.stream)") }
    var rest = payload
    guard let (last, code) = rest.readMultipleIntegers(as: (UInt32, UInt32).self) else {
      throw HTTP2Error(.frameSizeError, "GOAWAY of \(header.length) bytes")
    }
    let reason = String(buffer: rest)
    events.append(.goingAway(HTTP2ErrorCode(rawValue: code), reason: reason))
    if shutdown == .none || shutdown == .announced { shutdown = .draining }
    if role == .client {
      let refused = GRPCStatus.local(
        .unavailable, "the server is shutting down and refused the call", .refused, mayHaveBeenProcessed: false)
      let lastProcessed = last & 0x7fff_ffff  // The top bit is reserved.
      for id in streams.keys.sorted() where id > lastProcessed { end(id, refused) }
    }
    checkDrained()
  }

  mutating func receiveReset(_ header: FrameHeader, _ payload: ByteBuffer, now: UInt64) throws(HTTP2Error) {
    let id = header.stream
    guard id != 0, !isIdle(id) else {
      throw HTTP2Error(.protocolError, "RST_STREAM on stream \(id), which is not open")
    }
    guard let code = payload.getInteger(at: payload.readerIndex, as: UInt32.self), header.length == 4 else {
      throw HTTP2Error(.frameSizeError, "RST_STREAM of \(header.length) bytes")
    }
    guard let stream = streams[id] else { return try rateLimitNoOpFrame(now: now) }
    end(id, GRPCStatus(reset: HTTP2ErrorCode(rawValue: code)))
    // Exempt a reset after a response from the limit, because Go's clients end each one-off lease renewal that way.
    if !stream.hasSentData { try rateLimitReset(now: now) }
  }

  mutating func receivePriority(_ header: FrameHeader, _ payload: ByteBuffer, now: UInt64) throws(HTTP2Error) {
    guard header.stream != 0 else { throw HTTP2Error(.protocolError, "PRIORITY on stream 0") }
    try rateLimitNoOpFrame(now: now)
    guard header.length == 5 else {
      // Normally only the stream fails. A stream that was never opened can't be reset, so the connection fails.
      guard !isIdle(header.stream) else { throw HTTP2Error(.frameSizeError, "PRIORITY of \(header.length) bytes") }
      return try failStream(header.stream, StreamError(.frameSizeError, "PRIORITY of \(header.length) bytes"), now: now)
    }
  }

  mutating func receiveWindowUpdate(_ header: FrameHeader, _ payload: ByteBuffer, now: UInt64) throws(HTTP2Error) {
    let id = header.stream
    guard let value = payload.getInteger(at: payload.readerIndex, as: UInt32.self), header.length == 4 else {
      throw HTTP2Error(.frameSizeError, "WINDOW_UPDATE of \(header.length) bytes")
    }
    let increment = Int(value & 0x7fff_ffff)  // The top bit is reserved.
    if id == 0 {  // The connection's window.
      guard increment > 0 else { throw HTTP2Error(.protocolError, "WINDOW_UPDATE by 0") }
      guard let wider = FlowControl.widened(sendWindow, by: increment) else {
        throw HTTP2Error(.flowControlError, "the connection's window overflows")
      }
      sendWindow = wider
      return sendBlocked()
    }
    guard !isIdle(id) else { throw HTTP2Error(.protocolError, "WINDOW_UPDATE on stream \(id), which was never opened") }
    guard let stream = streams[id] else {
      if limits.lateWindowUpdates.take(now: now) { return }
      throw HTTP2Error(.enhanceYourCalm, "too many WINDOW_UPDATEs for closed streams")
    }
    guard increment > 0 else { return try failStream(id, StreamError(.protocolError, "WINDOW_UPDATE by 0"), now: now) }
    guard let wider = FlowControl.widened(stream.sendWindow, by: increment) else {
      return try failStream(id, StreamError(.flowControlError, "the stream's window overflows"), now: now)
    }
    stream.sendWindow = wider
    sendBacklog(id)
  }
}
