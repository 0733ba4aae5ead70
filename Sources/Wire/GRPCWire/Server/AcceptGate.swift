import NIOCore
import Platform

/// Stops a listening channel from accepting while it is paused or short of file descriptors. New connections wait in
/// the kernel's backlog meanwhile.
final class AcceptGate: ChannelInboundHandler {
  typealias InboundIn = any Channel

  /// The user event that pauses or resumes the listener.
  struct SetPaused {
    let isPaused: Bool
  }

  private let budget = ConnectionBudget.process
  private let kind: ConnectionBudget.PortKind
  private let whenFull: Listener.FullHandler  // Reports that new connections have to wait, at most once a minute.
  private var isPaused: Bool
  private var backoff: Scheduled<Void>?
  private var nextReport = NIODeadline.distantPast

  init(kind: ConnectionBudget.PortKind, isPaused: Bool, whenFull: @escaping Listener.FullHandler) {
    self.kind = kind
    self.isPaused = isPaused
    self.whenFull = whenFull
  }

  func channelActive(context: ChannelHandlerContext) {
    budget.update(openDescriptors: openDescriptors().count)
    updateAutoRead(context.channel)
    context.fireChannelActive()
  }

  func channelInactive(context: ChannelHandlerContext) {
    budget.removeWaiter(ObjectIdentifier(self))
    backoff?.cancel()
    context.fireChannelInactive()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    budget.connectionOpened(kind)
    unwrapInboundIn(data).closeFuture.whenComplete { [budget, kind] _ in budget.connectionClosed(kind) }
    context.fireChannelRead(data)
  }

  func channelReadComplete(context: ChannelHandlerContext) {
    updateAutoRead(context.channel)
    context.fireChannelReadComplete()
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard let change = event as? SetPaused else { return context.fireUserInboundEventTriggered(event) }
    isPaused = change.isPaused
    updateAutoRead(context.channel)
  }

  /// Backs off for a second when descriptors or memory run out, because accepting would otherwise fail in a busy loop.
  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    guard backoff == nil, let code = (error as? IOError)?.errnoCode, [EMFILE, ENFILE, ENOBUFS, ENOMEM].contains(code)
    else { return }
    let channel = context.channel
    backoff = context.eventLoop.assumeIsolated().scheduleTask(in: .seconds(1)) { [self] in
      backoff = nil
      updateAutoRead(channel)
    }
    report(SystemCalls.errorText(code))
    updateAutoRead(channel)
  }

  private func updateAutoRead(_ channel: any Channel) {
    guard channel.isActive else { return }
    let accepts = !isPaused && backoff == nil && checkBudget(channel)
    // This fails only for a closed channel.
    try? channel.syncOptions?.setOption(.autoRead, value: accepts)
  }

  /// Whether another connection fits in the budget. If not, reports that, and checks again when a connection closes.
  private func checkBudget(_ channel: any Channel) -> Bool {
    let gate = NIOLoopBound(self, eventLoop: channel.eventLoop)
    let hasRoom = budget.hasRoom(for: kind, waiter: ObjectIdentifier(self)) {
      channel.eventLoop.execute { gate.value.updateAutoRead(channel) }
    }
    if !hasRoom { report("another connection would exceed the limit of \(budget.limit) open files") }
    return hasRoom
  }

  private func report(_ cause: String) {
    guard .now() >= nextReport else { return }
    nextReport = .now() + .minutes(1)
    whenFull(kind, cause)
  }
}
