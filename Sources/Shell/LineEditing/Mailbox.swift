import Synchronization

/// Passes messages from other threads to the edit thread, and wakes it.
final class Mailbox: Sendable {
  enum Message: Sendable {
    case print(String)
    /// The closure is called once all previous messages have been handled.
    case flush(@Sendable () -> Void)
    case read(Request<Input>)
    case readSecret(Request<String?>)
    /// The task that made the request with this ID was cancelled.
    case cancel(Int)
    case completed(Int, Completion)  // A completion search's ID and result.
    case previewed(Int, String?)  // A preview request's ID and result.
    case resized
    case redraw
    case suggest(String)
    case continued  // The process received SIGCONT.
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
  var wakeDescriptor: Int32 { wakeUps.readEnd }
  private let wakeUps: WakeUpPipe
  private let messages = Mutex<[Message]>([])

  init() throws(LineEditor.Failure) { wakeUps = try WakeUpPipe() }

  func post(_ message: Message) {
    messages.withLock {
      if $0.isEmpty { wakeUps.write(0) }
      $0.append(message)
    }
  }

  /// Returns all messages so far, without waiting.
  func take() -> [Message] {
    messages.withLock { messages in
      _ = wakeUps.read()
      defer { messages = [] }
      return messages
    }
  }
}
