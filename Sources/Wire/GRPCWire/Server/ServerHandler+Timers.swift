import NIOCore

extension ServerHandler {
  func endExpiredCalls(at now: NIODeadline) {
    for (_, call) in calls.sorted(by: { $0.key < $1.key }) {
      if let deadline = call.deadline, deadline <= now { call.abort(.deadlineExceeded) }
    }
  }

  var earliestDeadline: NIODeadline? { calls.values.lazy.compactMap(\.deadline).min() }

  /// Closes the connection unless the client completes the HTTP/2 handshake in time.
  func startHandshakeTimer() {
    let bound = NIOLoopBound(self, eventLoop: loop)
    handshakeTimer = loop.scheduleTask(in: TimeAmount(service.limits.handshakeTimeout)) {
      bound.value.service.report(.handshakeTimedOut, bound.value.peer)
      bound.value.context?.close(promise: nil)
    }
  }

  /// Starts the timer that sends a PING once the client has been silent for the keep-alive interval. If no data of any
  /// kind then arrives in time, the connection is closed. Otherwise the timer starts again.
  func startKeepAliveTimer() {
    let interval = TimeAmount(service.limits.keepAliveInterval)
    let bound = NIOLoopBound(self, eventLoop: loop)
    keepAliveTimer?.cancel()
    keepAliveTimer = loop.scheduleTask(deadline: lastRead + interval) {
      let handler = bound.value
      guard handler.lastRead + interval <= .now() else { return handler.startKeepAliveTimer() }
      handler.sendKeepAlivePing()
    }
  }

  private func sendKeepAlivePing() {
    let pingTime = NIODeadline.now()
    codec.ping(0)
    flush()
    handleEvents()
    let bound = NIOLoopBound(self, eventLoop: loop)
    keepAliveTimer = loop.scheduleTask(in: TimeAmount(service.limits.keepAliveTimeout)) {
      let handler = bound.value
      guard handler.lastRead < pingTime else { return handler.startKeepAliveTimer() }
      handler.service.report(.keepAliveTimedOut, handler.peer)
      handler.context?.close(promise: nil)
    }
  }
}
