import Platform
import Synchronization

/// Passes messages from other threads to the edit thread, and wakes it.
final class Mailbox: Sendable {
  enum Message: Sendable {
    case print(String)
    /// Called when all previous messages were handled.
    case flush(@Sendable () -> Void)
    case read(Request<Input>)
    case readSecret(Request<String?>)
    /// The task that made this request was cancelled.
    case cancel(Int)
    case completed(Int, Completion)
    case previewed(Int, String?)
    case resized
    case redraw
    case suggest(String)
    case continued
    case close(@Sendable () -> Void)
  }

  /// A request to the edit thread, with the function that receives the result.
  struct Request<Answer: Sendable>: Sendable {
    let id: Int
    let prompt: @Sendable () -> Prompt
    let answer: @Sendable (Answer) -> Void
    var start: LineStart?
  }

  /// Readable while there are messages.
  let wakeDescriptor: Int32
  private let writeDescriptor: Int32
  private let messages = Mutex<[Message]>([])

  init() {
    var ends: (Int32, Int32) = (0, 0)
    let result = withUnsafeMutablePointer(to: &ends) {
      $0.withMemoryRebound(to: Int32.self, capacity: 2) { pipe($0) }
    }
    precondition(result == 0, "can't create a pipe for the editor: \(SystemCalls.errorText())")
    (wakeDescriptor, writeDescriptor) = ends
    for descriptor in [wakeDescriptor, writeDescriptor] {
      _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
      _ = fcntl(descriptor, F_SETFL, O_NONBLOCK)
    }
  }

  deinit {
    close(wakeDescriptor)
    close(writeDescriptor)
  }

  func post(_ message: Message) {
    messages.withLock {
      if $0.isEmpty { SystemCalls.write("!", to: writeDescriptor) }
      $0.append(message)
    }
  }

  /// Returns all messages so far, without waiting.
  func take() -> [Message] {
    messages.withLock { messages in
      _ = SystemCalls.read(from: wakeDescriptor, limit: 16)
      defer { messages = [] }
      return messages
    }
  }
}
