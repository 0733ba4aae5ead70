import Platform

// What the edit thread does while it cannot use the terminal.
extension Mailbox {
  /// Waits until this process is in the foreground, or the editor is closed. Output is still printed, and all other
  /// messages stay in the mailbox.
  func waitForForeground(of terminal: Int32, printingTo output: Int32) {
    var postponed: [Message] = []
    var isClosing = false
    while !isClosing, JobControl.isInBackground(of: terminal) {
      for message in nextRequests(printingTo: output) {
        if case .close = message { isClosing = true }
        postponed.append(message)
      }
    }
    for message in postponed { post(message) }
  }

  /// Answers every request with the end of the input, until the editor is closed.
  func declineRequests(printingTo output: Int32) {
    while true {
      for message in nextRequests(printingTo: output) {
        switch message {
        case .read(let request): request.answer(.endOfFile)
        case .readSecret(let request): request.answer(nil)
        case .close(let done): return done()
        default: break
        }
      }
    }
  }

  /// Waits briefly for messages, handles printing and flushing, and returns those that need the terminal.
  private func nextRequests(printingTo output: Int32) -> [Message] {
    var wake = pollfd(fd: wakeDescriptor, events: Int16(POLLIN), revents: 0)
    _ = poll(&wake, 1, JobControl.pollMilliseconds)
    var requests: [Message] = []
    for message in take() {
      switch message {
      case .print(let text): SystemCalls.write(text, to: output)
      case .flush(let done): done()
      case .redraw: break
      default: requests.append(message)
      }
    }
    return requests
  }
}
