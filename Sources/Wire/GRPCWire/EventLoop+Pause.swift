import NIOCore

extension EventLoop {
  /// Lets the loop read its sockets before it goes on with long work. It does that only when no task is due. Call it on the
  /// loop.
  public func pause(then resume: @escaping () -> Void) {
    let loop = assumeIsolated()
    // The time counts from the end of the waiting tasks. It is too short for the thread to fall asleep, which would take
    // far longer.
    loop.execute { loop.scheduleTask(in: .microseconds(3), resume) }
  }
}
