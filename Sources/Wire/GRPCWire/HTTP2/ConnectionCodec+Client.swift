import NIOCore

extension ConnectionCodec {
  /// Whether a call can be opened now.
  var canOpen: Bool { acceptsCalls && streams.count < peerSettings.maxConcurrentStreams }

  /// Whether calls can be opened now or later.
  var acceptsCalls: Bool {
    shutdown == .none && phase != .ended && nextStream <= Int32.max
  }

  /// Opens a stream and sends the request's headers. Requires `canOpen`.
  mutating func openCall(_ head: RequestHead, expecting size: ResponseSize = .usual) -> UInt32 {
    precondition(role == .client && canOpen)
    let id = nextStream
    nextStream += 2
    let window = permittedWindow(size.initialWindow, for: id)
    let stream = Stream(
      id: id, receiving: .awaitingHeaders, sendWindow: peerSettings.initialWindowSize,
      receiveWindow: ReceiveWindow(capacity: window))
    if case .atMost(let bytes) = size { stream.maxMessageSize = bytes }
    if case .unbounded = size { stream.deframer.fragmentSize = ResponseSize.fragmentSize }
    streams[id] = stream
    sendHeaders(requestHeaders(head), on: id, endStream: false)
    // The server starts with the window from our SETTINGS, so grant any excess at once.
    if window > limits.streamWindow { output.writeWindowUpdate(id, increment: window - limits.streamWindow) }
    return id
  }

  private func requestHeaders(_ head: RequestHead) -> HeaderList {
    var list = HeaderList()
    list.fields.reserveCapacity(8 + head.metadata.count)
    list.append(":method", "POST")
    list.append(":scheme", identity.scheme)
    list.append(":path", head.path)
    list.append(":authority", head.authority ?? identity.authority)
    list.append("content-type", "application/grpc")
    list.append("te", "trailers")
    list.append("user-agent", identity.userAgent)
    list.timeout = head.timeout.map(CallTimeout.encode)
    list.fields += head.metadata
    return list
  }

  /// Handles a response's headers, an informational (1xx) response before them, or a trailers-only response.
  mutating func receiveResponse(_ id: UInt32, _ section: FieldSection, endStream: Bool) throws(StreamError) {
    let status = try section.checkResponse()
    guard status >= 200 else {
      guard !endStream else { throw StreamError(.protocolError, "an informational response ended the stream") }
      return
    }
    guard section.listSize <= limits.maxHeaderListSize else {
      throw StreamError(.enhanceYourCalm, "a header list of \(section.listSize) bytes")
    }
    // A gRPC status takes precedence over the HTTP status (PROTOCOL-HTTP2.md, "Responses").
    if endStream, section["grpc-status"] != nil { return receiveStatus(id, section) }
    guard status == 200 else { return finishResponse(id, GRPCStatus(httpStatus: status), endStream: endStream) }
    guard let type = section["content-type"], ContentType.isGRPC(type) else {
      let type = section["content-type"].map { "content type '\($0)'" } ?? "no content type"
      return finishResponse(
        id, .local(.unknown, "the server responded with \(type) instead of gRPC", .notGRPC), endStream: endStream)
    }
    guard !endStream else { return receiveStatus(id, section) }
    streams[id]!.receiving = .messages
  }

  /// Handles the call's status, in trailers or in a response without messages.
  mutating func receiveStatus(_ id: UInt32, _ section: FieldSection) {
    if streams[id]!.deframer.isInsideMessage {
      finishResponse(id, .local(.internal, "the stream ended inside a message", .notGRPC))
    } else if let code = section["grpc-status"] {
      finishResponse(id, GRPCStatus(statusField: code, messageField: section["grpc-message"]))
    } else {
      finishResponse(id, .local(.internal, "the server ended the call without a status", .notGRPC))
    }
  }

  /// Ends a call with a status. If the server hasn't ended its side (`endStream` is false), the stream is cancelled.
  mutating func finishResponse(_ id: UInt32, _ status: GRPCStatus, endStream: Bool = true) {
    if !endStream {
      reset(id, code: .cancel)
    } else if case .ended = streams[id]!.sending {
      remove(id)
    } else {
      reset(id, code: .noError)  // The server has finished, so abandon the rest of the request.
    }
    events.append(.ended(id, status))
  }
}

enum ContentType {
  /// Whether a content type is `application/grpc`, with or without a subtype (`+proto`) and parameters.
  static func isGRPC(_ value: String) -> Bool {
    guard value.hasPrefix("application/grpc") else { return false }
    let rest = value.dropFirst("application/grpc".count)
    return rest.isEmpty || rest.first == "+" || rest.first == ";"
  }
}
