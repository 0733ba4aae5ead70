import NIOCore

/// The response to an HTTP request other than gRPC. Use it only on its event loop. All calls are ignored after the end,
/// and after the client has disconnected.
public final class HTTPExchange {
  public let eventLoop: any EventLoop
  /// Called once if the client disconnects before `end`.
  public var onClosed: (() -> Void)?
  /// Called when more can be written, after `isWritable` was false.
  public var onWritable: (() -> Void)?
  /// Called when the server is about to stop. A response that doesn't end by itself must end now.
  public var onServerWillStop: (() -> Void)?
  /// Whether the request's content will arrive in parts.
  public internal(set) var contentFollows = false
  /// Called with each part of the request's content, and with nil at the end.
  public var onContent: ((ByteBuffer?) -> Void)?
  /// While true, no more content is read from the client. Parts already received may still arrive.
  public var isContentPaused = false {
    didSet { if isContentPaused != oldValue { transport?.pauseContent(isContentPaused) } }
  }
  /// False if much of the response hasn't been sent yet. Further writes are buffered.
  public internal(set) var isWritable = true

  private var transport: (any HTTPTransport)?
  private let isHead: Bool
  private var hasResponded = false

  init(_ transport: any HTTPTransport, on eventLoop: any EventLoop, method: String) {
    self.transport = transport
    self.eventLoop = eventLoop
    isHead = method == "HEAD"
  }

  public var hasEnded: Bool { transport == nil }

  /// Sends the head of the response. Without `content-length`, HTTP/1.1 uses chunked encoding.
  public func respond(status: Int, headers: [(String, String)] = []) {
    guard let transport, !hasResponded else { return }
    hasResponded = true
    transport.respond(status: status, headers: headers)
  }

  /// Sends a complete response.
  public func respond(status: Int, headers: [(String, String)] = [], body: ByteBuffer) {
    transport?.holdUntilEnd()
    respond(status: status, headers: headers + [("content-length", "\(body.readableBytes)")])
    write(body)
    end()
  }

  /// Sends an error like Go's `http.Error`: the text and a line break.
  public func refuse(_ status: Int, _ text: String, _ headers: [(String, String)] = []) {
    let errorHeaders = [("content-type", "text/plain; charset=utf-8"), ("x-content-type-options", "nosniff")]
    respond(status: status, headers: headers + errorHeaders, body: ByteBuffer(string: text + "\n"))
  }

  public func refuseMethod(allowing method: String, _ headers: [(String, String)] = []) {
    refuse(405, "Method Not Allowed", headers + [("allow", method)])
  }

  /// Sends part of the content immediately.
  public func write(_ bytes: ByteBuffer) {
    guard let transport, hasResponded, !isHead, bytes.readableBytes > 0 else { return }
    if !transport.write(bytes) { isWritable = false }
  }

  /// Ends the response. If there was none, sends an empty one with status 500.
  public func end() {
    if !hasResponded { respond(status: 500, headers: [("content-length", "0")]) }
    detach()?.end()
  }

  /// Aborts the response in a way that lets the client see that it is incomplete.
  public func abort() { detach()?.abort() }

  /// Called when the client has disconnected.
  func close() {
    guard detach() != nil else { return }
    let callback = onClosed
    (onClosed, onWritable, onServerWillStop) = (nil, nil, nil)
    callback?()
  }

  func becameWritable() {
    guard !isWritable else { return }
    isWritable = true
    onWritable?()
  }

  func serverWillStop() { onServerWillStop?() }

  private func detach() -> (any HTTPTransport)? {
    defer { transport = nil }
    onContent = nil
    return transport
  }
}

/// Sends an exchange's response to the client.
protocol HTTPTransport {
  func respond(status: Int, headers: [(String, String)])
  /// Returns false if nothing more should be written for now.
  func write(_ bytes: ByteBuffer) -> Bool
  /// Buffers the response until `end`, because some clients cancel their request as soon as they have the head.
  func holdUntilEnd()
  func end()
  /// Closes the connection or, in HTTP/2, the stream.
  func abort()
  /// Pauses or resumes reading the request's content.
  func pauseContent(_ isPaused: Bool)
}

extension HTTPTransport {
  func holdUntilEnd() {}
}
