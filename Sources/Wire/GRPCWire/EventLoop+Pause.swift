import NIOCore

extension EventLoop {
  /// Lets the loop read its sockets before it continues with long work. It does that only when no task is due. Call it
  /// on the loop.
  public func pause(then resume: @escaping () -> Void) {
    let loop = assumeIsolated()
    // The timer starts after the tasks that are already queued. It is short, so that the thread polls without sleeping.
    loop.execute { loop.scheduleTask(in: .microseconds(3), resume) }
  }
}
