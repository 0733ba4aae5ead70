import NIOCore

extension ConnectionCodec {
  /// Opens a stream for a client's request headers and reports it as an event, or refuses the request.
  mutating func receiveRequest(
    _ id: UInt32, _ section: FieldSection, endStream: Bool, now: UInt64
  ) throws(HTTP2Error) {
    // While the connection drains after a GOAWAY, treat new streams as closed. The client retries them elsewhere.
    guard shutdown == .none || shutdown == .announced else { return try receiveOnClosedStream(id, now: now) }
    guard streams.count < limits.maxConcurrentStreams else {
      reset(id, code: .refusedStream)
      return try rateLimitReset(now: now)
    }
    let requestEvent: ConnectionEvent
    let isGRPC = section.isGRPC
    let stream = Stream(
      id: id, isGRPC: isGRPC, receiving: endStream ? .ended : .messages, sendWindow: peerSettings.initialWindowSize,
      receiveWindow: ReceiveWindow(capacity: limits.streamWindow))
    stream.remainingContentLength = section.contentLength
    do throws(StreamError) {
      try section.checkRequest()
      try stream.countContent(0, isLast: endStream)  // A request that ends here must not announce any content.
      guard section.listSize <= limits.maxHeaderListSize else {
        throw StreamError(.enhanceYourCalm, "a header list of \(section.listSize) bytes")
      }
      requestEvent = isGRPC ? .request(id, try requestHead(section)) : .httpRequest(id, HTTPHead(section))
    } catch {
      return try failStream(id, error, now: now)
    }
    streams[id] = stream
    if isGRPC, section.method != "POST" {
      return finishSending(id, trailers: HeaderList(fields: [.init(name: ":status", value: "405")]))
    }
    switch section.encoding {
    case nil, "identity": break
    case "gzip": stream.deframer.acceptsGzip = true
    case let encoding? where isGRPC:
      let text = "grpc: Decompressor is not installed for grpc-encoding \"\(encoding)\""
      return finish(id, GRPCStatus(.unimplemented, text), metadata: [("grpc-accept-encoding", "identity,gzip")])
    default: break
    }
    events.append(requestEvent)
    if endStream { events.append(.requestEnded(id)) }
  }

  private func requestHead(_ section: FieldSection) throws(StreamError) -> RequestHead {
    var timeout: Int64?
    if let text = section.timeout {
      timeout = CallTimeout.decode(text)
      guard timeout != nil else { throw StreamError(.protocolError, "grpc-timeout is '\(text)'") }
    }
    return RequestHead(
      path: section.path ?? "", timeout: timeout, metadata: section.metadata,
      authority: section.authority ?? section["host"])
  }

  mutating func receiveRequestEnd(_ id: UInt32) {
    guard let stream = streams[id] else { return }
    guard stream.deframer.held == 0 else {  // The request ended inside a message.
      let status = GRPCStatus.local(.unknown, "unexpected EOF", .notGRPC)
      finish(id, status)
      return events.append(.ended(id, status))
    }
    stream.receiving = .ended
    events.append(.requestEnded(id))
  }

  /// Sends the response's first header block if it hasn't been sent yet.
  mutating func respond(_ id: UInt32, metadata: [(String, String)] = []) {
    guard let stream = streams[id], !stream.hasResponded else { return }
    stream.hasResponded = true
    var list = Self.responseHeaders
    list.append(metadata: metadata)
    sendHeaders(list, on: id, endStream: false)
  }

  /// Ends the call with a status after all pending data. Without any messages, the response is a single header block.
  mutating func finish(_ id: UInt32, _ status: GRPCStatus, metadata: [(String, String)] = []) {
    guard let stream = streams[id] else { return }
    let hasResponded = stream.hasResponded
    if hasResponded, status.code == .ok, status.message.isEmpty, metadata.isEmpty {
      return finishSending(id, trailers: Self.successTrailers)
    }
    var list = hasResponded ? HeaderList() : Self.responseHeaders
    list.append("grpc-status", String(status.code.rawValue))
    if !status.message.isEmpty { list.append("grpc-message", PercentEncoding.encode(status.message)) }
    list.append(metadata: metadata)
    finishSending(id, trailers: list)
  }

  /// Sends the head of a response that isn't gRPC.
  mutating func respond(_ id: UInt32, httpStatus: Int, headers: [(String, String)]) {
    guard let stream = streams[id], !stream.hasResponded else { return }
    stream.hasResponded = true
    var list = HeaderList()
    list.append(":status", String(httpStatus))
    for (name, value) in headers { list.append(name.lowercased(), value) }
    sendHeaders(list, on: id, endStream: false)
  }

  // These lists are constants so that ``HeaderBlocks`` finds them quickly: arrays that share storage compare in O(1).
  private static let responseHeaders = HeaderList(
    fields: [.init(name: ":status", value: "200"), .init(name: "content-type", value: "application/grpc")])
  private static let successTrailers = HeaderList(fields: [.init(name: "grpc-status", value: "0")])
}
