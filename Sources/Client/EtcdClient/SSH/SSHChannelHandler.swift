import GRPCWire
import NIOCore

/// Turns a connection to ssh's control socket into one SSH channel. Later handlers see only the channel's data.
///
/// It uses the socket's proxy mode, as `ssh -O proxy` does (see OpenSSH's PROTOCOL.mux). Unlike `ssh -W`, that needs no
/// process per connection, tells why a connection failed, and isn't limited to ssh's window of 2 MiB.
final class SSHChannelHandler: ChannelDuplexHandler {
  typealias InboundIn = ByteBuffer
  typealias InboundOut = ByteBuffer
  typealias OutboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  enum Purpose {
    case connection(NetworkAddress)
    /// A line for the remote user's shell.
    case command(String)
  }

  /// What a command produces besides its standard output.
  enum CommandEvent {
    case errorOutput(ByteBuffer)
    case exited(status: Int)
  }

  /// The messages that precede proxy mode.
  private enum Control {
    static let hello: UInt32 = 1
    static let version: UInt32 = 4
    static let proxyRequest: UInt32 = 0x1000_000f
    static let proxyResponse: UInt32 = 0x8000_000f
  }

  /// Limits the data that can pile up in ssh, which copies its whole buffer for each packet by which the buffer grows.
  /// With 16 MiB in flight, that took ten seconds of CPU time.
  private static let receiveWindow = 4 << 20
  /// The size that every SSH implementation must accept.
  private static let packetLimit = 32 << 10

  private let purpose: Purpose
  private let isFirst: Bool
  private let whenFinished: (_ isReusable: Bool) -> Void
  private let timeout: Duration
  /// The promise for the opened channel; nil once it has been completed.
  private var opened: EventLoopPromise<any Channel>?
  private var timer: Scheduled<Void>?
  private let frames = NIOSingleStepByteToMessageProcessor(SSHPacket.Framing())
  private var expectedResponses: ArraySlice<UInt32> = []
  private var remoteID = 0
  private var sendWindow = 0
  private var sendPacketLimit = 0
  private var unsent = CircularBuffer<(bytes: ByteBuffer, promise: EventLoopPromise<Void>?)>()
  private var unacknowledgedBytes = 0
  private var exitStatus: Int?
  /// Set once this side has closed the channel. The socket is read until the server has closed it too.
  private var closeSent: EventLoopFuture<Void>?
  private var isReusable = false

  /// - Parameter isFirst: true for the connection's first channel, which has to switch it to proxy mode.
  init(
    _ purpose: Purpose, isFirst: Bool, timeout: Duration, opened: EventLoopPromise<any Channel>,
    whenFinished: @escaping (_ isReusable: Bool) -> Void
  ) {
    self.isFirst = isFirst
    self.whenFinished = whenFinished
    self.purpose = purpose
    self.timeout = timeout
    self.opened = opened
  }

  // MARK: Opening and closing

  func handlerAdded(context: ChannelHandlerContext) {
    // A timeout leaves the socket open, because ssh can't close a channel before the server has responded.
    timer = context.eventLoop.assumeIsolated().scheduleTask(in: TimeAmount(timeout)) {
      self.opened.take()?.fail(GRPCConnectionError.timedOut(isConnected: false))
    }
    var greeting = ByteBuffer()
    if isFirst {
      let length: UInt32 = 8
      let requestID: UInt32 = 0
      greeting.writeMultipleIntegers(length, Control.hello, Control.version)
      greeting.writeMultipleIntegers(length, Control.proxyRequest, requestID)
      expectedResponses = [Control.hello, Control.proxyResponse]
    }
    greeting.writeImmutableBuffer(SSHPacket.encoded(.open, openingFields))
    context.writeAndFlush(wrapOutboundOut(greeting), promise: nil)
  }

  private var openingFields: [SSHPacket.Field] {
    let localID = 0
    let channel: [SSHPacket.Field] = [.number(localID), .number(Self.receiveWindow), .number(Self.packetLimit)]
    let origin: [SSHPacket.Field] = [.text("127.0.0.1"), .number(0)]
    switch purpose {
    case .connection(.host(let host, let port)):
      let destination: [SSHPacket.Field] = [.text(host), .number(port)]
      return [.text("direct-tcpip")] + channel + destination + origin
    case .connection(.unix(let path)):
      let destination: [SSHPacket.Field] = [.text(path)]
      return [.text("direct-streamlocal@openssh.com")] + channel + destination + origin
    case .command:
      return [.text("session")] + channel
    }
  }

  private func handleOpenConfirmation(_ context: ChannelHandlerContext) {
    timer?.cancel()
    // If the caller has already timed out, the channel is no longer needed.
    guard let opened = opened.take() else { return close(context: context, mode: .all, promise: nil) }
    if case .command(let line) = purpose {
      send(.request, [.text("exec"), .flag(true), .text(line)], context)
      send(.endOfFile, [], context)
    }
    // The callbacks add their handlers now, before any data is passed on.
    opened.succeed(context.channel)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    opened.take()?.fail(error is IOError ? SSHFailure.lost : error)
    context.close(promise: nil)
  }

  func channelInactive(context: ChannelHandlerContext) {
    timer?.cancel()
    opened.take()?.fail(SSHFailure.lost)
    whenFinished(isReusable)
    if closeSent == nil { reportClosed(context) }
  }

  /// Closes the channel, and tells later handlers at once instead of waiting for a server that may be unreachable.
  func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
    defer { promise?.succeed() }
    guard context.channel.isActive, closeSent == nil else { return }
    let sent = context.eventLoop.makePromise(of: Void.self)
    closeSent = sent.futureResult
    context.eventLoop.assumeIsolated().execute { self.reportClosed(context) }
    context.writeAndFlush(packet(.close, []), promise: sent)
  }

  private func reportClosed(_ context: ChannelHandlerContext) {
    while let write = unsent.popFirst() { write.promise?.fail(ChannelError.ioOnClosedChannel) }
    context.fireChannelInactive()
  }

  private func end(_ context: ChannelHandlerContext) {
    // Complete the read first, because the TLS handler holds back decrypted data until then.
    if closeSent == nil { context.fireChannelReadComplete() }
    close(context: context, mode: .all, promise: nil)
  }

  // MARK: Receiving

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    do {
      try frames.process(buffer: unwrapInboundIn(data)) { frame in
        guard context.channel.isActive else { return }
        guard let expected = expectedResponses.popFirst() else { return try receive(SSHPacket(frame), context) }
        if frame.getInteger(at: frame.readerIndex) != expected { throw SSHFailure.unsupported }
      }
    } catch {
      errorCaught(context: context, error: error)
    }
  }

  private func receive(_ packet: SSHPacket, _ context: ChannelHandlerContext) throws {
    if closeSent != nil, packet.kind != .close { return }
    var packet = packet
    switch packet.kind {
    case .openConfirmation:
      remoteID = try packet.readNumber()
      sendWindow = try packet.readNumber()
      sendPacketLimit = min(try packet.readNumber(), Self.packetLimit)
      guard sendPacketLimit > 0 else { throw SSHFailure.unsupported }
      handleOpenConfirmation(context)
    case .openFailure:
      isReusable = true
      throw try openingError(code: packet.readNumber(), reason: SSHFailure.text(packet.readBytes().readableBytesView))
    case .windowAdjust:
      sendWindow += try packet.readNumber()
      flush(context: context)
    case .data:
      context.fireChannelRead(wrapInboundOut(acknowledge(try packet.readBytes(), context)))
    case .extendedData:
      _ = try packet.readNumber()  // Skip the data type: only standard error is defined.
      context.fireUserInboundEventTriggered(CommandEvent.errorOutput(acknowledge(try packet.readBytes(), context)))
    case .request:
      let name = String(buffer: try packet.readBytes())
      // The server's keep-alive requests need a reply, and any will do.
      if try packet.readFlag() { send(.failure, [], context) }
      if name == "exit-status" { exitStatus = try packet.readNumber() }
    case .endOfFile:
      // Keep a command's channel open, because its exit status may still follow.
      if case .connection = purpose { end(context) }
    case .failure: end(context)
    case .close:
      // Report the status only now, because it can arrive before the last output.
      if let exitStatus { context.fireUserInboundEventTriggered(CommandEvent.exited(status: exitStatus)) }
      end(context)
      closeSent?.assumeIsolated().whenSuccess {
        self.isReusable = true
        context.close(promise: nil)
      }
    case .open, .success: break
    }
  }

  private func openingError(code: Int, reason: String) -> any Error {
    let connectFailed = 2
    guard case .connection(let address) = purpose else {
      return SSHFailure.commandFailed("the SSH server refused to open a session: \(reason)")
    }
    guard code == connectFailed else { return SSHFailure.forwardingProhibited }
    // SSH has no reason code for a refused connection, so match the text.
    if reason.lowercased().contains("connection refused") { return GRPCConnectionError.refused }
    // For a socket, OpenSSH's reason is always "open failed".
    if case .unix = address { return SSHFailure.socketUnavailable }
    return SSHFailure.unreachable(reason)
  }

  /// Counts the bytes as consumed, extends the server's window when enough have accumulated, and returns them.
  private func acknowledge(_ bytes: ByteBuffer, _ context: ChannelHandlerContext) -> ByteBuffer {
    unacknowledgedBytes += bytes.readableBytes
    if unacknowledgedBytes >= Self.receiveWindow / 8 {
      send(.windowAdjust, [.number(exchange(&unacknowledgedBytes, with: 0))], context)
    }
    return bytes
  }

  // MARK: Sending

  func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    if context.channel.isActive, closeSent == nil {
      unsent.append((unwrapOutboundIn(data), promise))
    } else {
      promise?.fail(ChannelError.ioOnClosedChannel)
    }
  }

  func flush(context: ChannelHandlerContext) {
    while closeSent == nil, sendWindow > 0, var write = unsent.popFirst() {
      let part = write.bytes.readSlice(length: min(write.bytes.readableBytes, sendWindow, sendPacketLimit))!
      sendWindow -= part.readableBytes
      let isLast = write.bytes.readableBytes == 0
      if !isLast { unsent.prepend(write) }
      context.write(packet(.data, [.bytes(part)]), promise: isLast ? write.promise : nil)
    }
    context.flush()
  }

  private func send(_ kind: SSHPacket.Kind, _ fields: [SSHPacket.Field], _ context: ChannelHandlerContext) {
    context.writeAndFlush(packet(kind, fields), promise: nil)
  }

  private func packet(_ kind: SSHPacket.Kind, _ fields: [SSHPacket.Field]) -> NIOAny {
    wrapOutboundOut(SSHPacket.encoded(kind, [.number(remoteID)] + fields))
  }
}
