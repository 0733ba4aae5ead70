import NIOCore

/// Connects a `ConnectionCodec` to a channel: passes received bytes to it, and writes its output once for everything
/// that happened in a turn of the event loop.
///
/// `channelRead` feeds the codec and handles its events. The output is written in `channelReadComplete`, or at the end
/// of the turn.
protocol CodecHandler: ChannelDuplexHandler, SendableMetatype
where InboundIn == ByteBuffer, OutboundIn == Never, OutboundOut == ByteBuffer {
  var codec: ConnectionCodec { get set }
  var loop: any EventLoop { get }
  var context: ChannelHandlerContext? { get set }
  var turn: CodecTurn { get set }
  var deadlineTimer: DeadlineTimer? { get set }

  /// Handles the codec's pending events.
  func handleEvents()
  /// Ends the calls whose deadline has passed.
  func endExpiredCalls(at now: NIODeadline)
  /// The earliest deadline of all open calls.
  var earliestDeadline: NIODeadline? { get }
  /// Whether the output after a read should wait for the end of the turn, so that more can go into the same write.
  var delaysFlushAfterRead: Bool { get }
}

/// A connection's only deadline timer, set to the earliest deadline of its calls. Most calls end long before their
/// deadline, so the timer isn't changed when a call ends. When the timer fires, it looks for expired calls.
struct DeadlineTimer {
  fileprivate let deadline: NIODeadline
  fileprivate let task: Scheduled<Void>

  func cancel() { task.cancel() }
}

/// A handler's state for batching writes within a turn (one iteration) of the event loop.
struct CodecTurn {
  fileprivate var isReading = false  // True from `channelRead` until `channelReadComplete`.
  fileprivate var isFlushScheduled = false
  fileprivate var isFlushing = false
  fileprivate var isPausing = false  // Whether a flush is waiting until the loop has polled its sockets.
  fileprivate var isReadDeferred = false  // Whether a read was held back, because too much output is unwritten.
  fileprivate var unflushedResponses = 0
}

extension CodecHandler {
  var delaysFlushAfterRead: Bool { false }

  func receive(_ data: NIOAny, at time: NIODeadline) {
    turn.isReading = true
    codec.receive(unwrapInboundIn(data), now: time.uptimeNanoseconds)
    handleEvents()
  }

  func channelReadComplete(context: ChannelHandlerContext) {
    turn.isReading = false
    if delaysFlushAfterRead { scheduleFlush() } else { flush() }
    handleEvents()
  }

  /// Flushes the output at the end of this turn of the event loop.
  func scheduleFlush() {
    guard !turn.isReading, !turn.isFlushScheduled else { return }  // A read ends with its own flush.
    turn.isFlushScheduled = true
    let bound = NIOLoopBound(self, eventLoop: loop)
    loop.execute {
      bound.value.turn.isFlushScheduled = false
      bound.value.flush()
      bound.value.handleEvents()
    }
  }

  /// Flushes early when many responses wait, so that the client reads them while the others are being prepared.
  func responseEnded() {
    turn.unflushedResponses += 1
    if turn.unflushedResponses >= maxUnflushedResponses { flush() }
    scheduleFlush()
  }

  /// Writes the codec's output while the channel accepts it, and resumes reading if unwritten output had stopped it.
  func flush() {
    guard let context, !turn.isFlushing else { return }
    turn.isFlushing = true
    turn.unflushedResponses = 0
    defer { turn.isFlushing = false }
    let channel = context.channel
    codec.transportChanged(isWritable: channel.isWritable)
    var writtenCount = 0
    while codec.output.readableBytes > 0, codec.isTransportWritable {
      if writtenCount >= maxWrittenAtOnce {
        flushAfterPause()
        break
      }
      writtenCount += codec.output.readableBytes
      context.writeAndFlush(wrapOutboundOut(codec.output), promise: nil)
      codec.outputWritten()
      codec.transportChanged(isWritable: channel.isWritable)
    }
    if turn.isReadDeferred, codec.output.readableBytes < maxUnwritten {
      turn.isReadDeferred = false
      context.read()
    }
  }

  private func flushAfterPause() {
    guard !turn.isPausing else { return }
    turn.isPausing = true
    loop.pause { [self] in
      turn.isPausing = false
      flush()
      handleEvents()
    }
  }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    // Ignore changes that `flush` itself causes: it is in the middle of a write, and would discard output added now.
    guard context.channel.isWritable, !turn.isFlushing else { return }
    // Yield before a large write, because hundreds of such connections may become writable in the same turn.
    if codec.backlogBytes > maxWrittenAtOnce { return flushAfterPause() }
    flush()
    handleEvents()
  }

  func read(context: ChannelHandlerContext) {
    if codec.output.readableBytes < maxUnwritten {
      context.read()
    } else {
      turn.isReadDeferred = true
    }
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
  }

  /// Makes sure that a call ends at its deadline.
  func setTimer(_ deadline: NIODeadline) {
    if let deadlineTimer, deadlineTimer.deadline <= deadline { return }
    deadlineTimer?.cancel()
    let bound = NIOLoopBound(self, eventLoop: loop)
    let task = loop.scheduleTask(deadline: deadline) {
      let handler = bound.value
      handler.deadlineTimer = nil
      handler.endExpiredCalls(at: .now())
      if let next = handler.earliestDeadline { handler.setTimer(next) }
    }
    deadlineTimer = DeadlineTimer(deadline: deadline, task: task)
  }
}

extension GRPCStatus {
  public static let deadlineExceeded = GRPCStatus.local(
    .deadlineExceeded, "context deadline exceeded", .deadlineExceeded)
}

/// The number of unwritten bytes at which reading stops, so that a client can't fill the memory with responses that it
/// doesn't read.
private let maxUnwritten = 1 << 20

/// The bytes to write before yielding, so that a fast reader of large responses can't monopolize the event loop.
private let maxWrittenAtOnce = 1 << 20

/// The most responses to batch into one write. A write costs about as much as preparing three responses.
private let maxUnflushedResponses = 32
