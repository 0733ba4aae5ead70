import NIOCore

/// Passes the codec's events to calls and exchanges, and their responses to the codec.
extension ServerHandler {
  func handleEvents() {
    repeat {
      while let event = codec.nextEvent() { handleOrPostpone(event) }
    } while resumePostponed()
  }

  /// Handles an event, but postpones those of new calls while too much response data is unsent, to limit memory use.
  /// The client's frames are still read, because sending that data needs the client's WINDOW_UPDATEs.
  private func handleOrPostpone(_ event: ConnectionEvent) {
    switch event {
    case .request(let stream, _), .httpRequest(let stream, _):
      // A new request must not overtake postponed events.
      if postponed.isEmpty, codec.backlogBytes <= Self.maxUnsent { return handle(event) }
      postponedStreams.insert(stream)
    case .body(let stream, let bytes):
      guard postponedStreams.contains(stream) else { return handle(event) }
      bodyBytes += bytes.readableBytes
      guard bodyBytes <= HTTP2Exchange.maxBufferedBodyBytes else {
        codec.fail(HTTP2Error(.enhanceYourCalm, "too much content for postponed requests"))
        return handle(event)
      }
    case .message(let stream, _), .requestEnded(let stream):
      guard postponedStreams.contains(stream) else { return handle(event) }
    default: return handle(event)
    }
    postponed.append(event)
  }

  /// Handles the oldest postponed event. Returns false if there is none, or if too much is still unsent.
  private func resumePostponed() -> Bool {
    guard codec.backlogBytes <= Self.maxUnsent, let event = postponed.popFirst() else { return false }
    switch event {
    case .request(let stream, _), .httpRequest(let stream, _):
      // Skip a request that was cancelled while it was postponed.
      if postponedStreams.contains(stream) { handle(event) }
    case .body(_, let bytes):
      bodyBytes -= bytes.readableBytes
      handle(event)
    default: handle(event)
    }
    if postponed.isEmpty { postponedStreams.removeAll() }
    return true
  }

  private static let maxUnsent = 32 << 20

  private func handle(_ event: ConnectionEvent) {
    switch event {
    case .request(let stream, let head):
      open(stream, head)
    case .message(let stream, let message):
      if let call = calls[stream] {
        call.received(message)
      } else {
        codec.consume(stream, messageSize: message.readableBytes)  // The call has ended, so discard the message.
      }
    case .httpRequest(let stream, let head):
      let exchange = HTTP2Exchange(stream: stream, handler: self)
      exchanges[stream] = exchange
      exchange.received(head)
    case .body(let stream, let bytes):
      exchanges[stream]?.received(bytes)
    case .requestEnded(let stream):
      if let call = calls[stream] { call.receivedEnd() } else { exchanges[stream]?.receivedEnd() }
    case .ended(let stream, let status):
      postponedStreams.remove(stream)
      calls.removeValue(forKey: stream)?.ended(status)
      exchanges.removeValue(forKey: stream)?.close()
    case .writable(let stream):
      if let call = calls[stream] { call.becameWritable() } else { exchanges[stream]?.exchange?.becameWritable() }
    case .ready:
      handshakeTimer?.cancel()
      startKeepAliveTimer()
    case .drained: closeAfterOutput()
    case .failed(let error):
      service.report(.protocolViolated(error), peer)
      flush()
      context?.close(promise: nil)
    case .pingAnswered: startKeepAliveTimer()
    case .goingAway, .streamsAvailable: break
    case .notHTTP2: preconditionFailure("a client's event on a server connection")
    }
  }

  private func open(_ stream: UInt32, _ head: RequestHead) {
    let call = ServerCall(
      path: head.path, metadata: head.metadata.map { ($0.name, $0.value) },
      deadline: head.timeout.map { lastRead + .nanoseconds($0) }, peer: peer, eventLoop: loop,
      transport: HTTP2Call(stream: stream, handler: self))
    calls[stream] = call
    guard call.open(service.calls) else { return call.finish(unknownMethodStatus(head.path)) }
    if isShuttingDown { call.serverWillStop() }
    if let deadline = call.deadline, !call.hasEnded { setTimer(deadline) }
  }

  /// The errors of Go's gRPC for unknown methods.
  private func unknownMethodStatus(_ path: String) -> GRPCStatus {
    guard path.first == "/", let slash = path.lastIndex(of: "/"), slash != path.startIndex else {
      return GRPCStatus(.resourceExhausted, "malformed method name: \"\(path)\"")
    }
    let name = String(path[..<slash].dropFirst())
    guard service.calls.hasService(name) else { return GRPCStatus(.unimplemented, "unknown service \(name)") }
    return GRPCStatus(.unimplemented, "unknown method \(path[slash...].dropFirst()) for service \(name)")
  }
}

// MARK: Responses

private struct HTTP2Call: CallTransport {
  let stream: UInt32
  let handler: ServerHandler

  func respond(metadata: [(String, String)]) {
    handler.codec.respond(stream, metadata: metadata)
    handler.scheduleFlush()
  }

  func send(_ message: UnsafeRawBufferPointer) -> Bool {
    defer { handler.scheduleFlush() }
    return handler.codec.send(message, on: stream)
  }

  func send(keeping message: [UInt8], after head: [UInt8]) -> Bool {
    defer { handler.scheduleFlush() }
    return handler.codec.send(keeping: message, after: head, on: stream)
  }

  func finish(_ status: GRPCStatus, metadata: [(String, String)]) {
    handler.finish(stream, status, metadata: metadata)
  }

  func consumed(_ message: ByteBuffer) {
    handler.codec.consume(stream, messageSize: message.readableBytes)
    handler.scheduleFlush()
  }
}

extension ServerHandler {
  func finish(_ stream: UInt32, _ status: GRPCStatus, metadata: [(String, String)] = []) {
    calls[stream] = nil
    codec.finish(stream, status, metadata: metadata)
    responseEnded()
  }
}
