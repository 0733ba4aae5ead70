import Platform
import Synchronization

/// Edits lines at a terminal, with history, completion, hints, and printing above the line.
///
/// It runs on its own thread and can be used from any other. Between lines, the terminal is in its normal mode for
/// other programs.
public final class LineEditor: Sendable {
  public struct Failure: Error, Equatable, CustomStringConvertible {
    public var message: String
    public var description: String { message }
  }

  private let mailbox: Mailbox
  private let output: Int32
  private let signals: [SignalWatch]
  private let isClosed = Mutex(false)
  private let lastRequestID = Atomic(0)

  /// Whether lines can be edited: both descriptors must be a terminal that can move its cursor.
  public static func isPossible(input: Int32 = 0, output: Int32 = 1) -> Bool {
    guard isatty(input) == 1, isatty(output) == 1, let kind = getenv("TERM") else { return false }
    return !["", "dumb"].contains(String(cString: kind))
  }

  /// - Throws: if the descriptors aren't a terminal, or the system refuses a pipe or a thread.
  public init(_ configuration: Configuration, input: Int32 = 0, output: Int32 = 1) throws(Failure) {
    guard isatty(input) == 1, isatty(output) == 1 else {
      throw Failure(message: "lines can only be edited at a terminal")
    }
    let thread = try Self.reserveThread()
    let mailbox = try Mailbox()
    self.mailbox = mailbox
    self.output = output
    signals = [(SIGWINCH, Mailbox.Message.resized), (SIGCONT, .continued)].map { number, message in
      SignalWatch(number) { mailbox.post(message) }
    }
    if JobControl.isInBackground(of: input) {
      thread.submit { Self.runWhenInForeground(configuration, input: input, output: output, mailbox: mailbox) }
    } else {
      let loop = try EditLoop(configuration: configuration, input: input, output: output, mailbox: mailbox)
      thread.submit { loop.run() }
    }
  }

  /// Starts a thread before the terminal is taken, so that a failure leaves the terminal unchanged.
  static func reserveThread() throws(Failure) -> ThreadPool {
    do { return try ThreadPool.reserveThread() } catch { throw Failure(message: error.description) }
  }

  /// Starts the editor when the process reaches the foreground, because libedit changes the terminal's modes at once.
  private static func runWhenInForeground(
    _ configuration: Configuration, input: Int32, output: Int32, mailbox: Mailbox
  ) {
    mailbox.waitForForeground(of: input, printingTo: output)
    let wasClosedWhileWaiting = JobControl.isInBackground(of: input)
    if wasClosedWhileWaiting { return mailbox.declineRequests(printingTo: output) }
    do {
      try EditLoop(configuration: configuration, input: input, output: output, mailbox: mailbox).run()
    } catch {
      SystemCalls.write("\(error.message)\n", to: output)
      mailbox.declineRequests(printingTo: output)
    }
  }

  deinit {
    post(.close {})
  }

  /// Reads a line, after any earlier call has finished. Cancelling the task cancels the line like Ctrl-C.
  ///
  /// - Parameters:
  ///   - prompt: evaluated on the edit thread whenever the line is drawn, so it can change; see ``promptChanged()``.
  ///   - start: the text that the line begins with.
  public func readLine(
    prompt: @autoclosure @escaping @Sendable () -> Prompt, start: LineStart? = nil
  ) async -> Input {
    await ask(prompt, answerIfClosed: .endOfFile) { request in
      var request = request
      request.start = start
      return .read(request)
    }
  }

  /// Reads a line without showing or saving it. Nil if it was cancelled.
  public func readSecret(prompt: String) async -> String? {
    await ask({ Prompt(prompt) }, answerIfClosed: nil) { .readSecret($0) }
  }

  /// Prints complete lines, above the line being edited if there is one. It is thread-safe, and keeps the order of each
  /// thread's calls. It doesn't wait for the terminal, so callers with much output should call `flush` regularly.
  public func print(_ text: String) {
    let text = text.hasSuffix("\n") || text.isEmpty ? text : text + "\n"
    if !post(.print(text)) { SystemCalls.write(text, to: output) }
  }

  /// Shows `line` as a suggestion while the next prompt is empty. The user accepts it like one from the history.
  public func suggest(_ line: String) { post(.suggest(line)) }

  /// Evaluates the prompt again and redraws it.
  public func promptChanged() { post(.redraw) }

  /// Waits until all previous output was written to the terminal.
  public func flush() async {
    await withCheckedContinuation { continuation in
      if !post(.flush { continuation.resume() }) { continuation.resume() }
    }
  }

  /// Closes the editor: cancels the current line, writes pending output, and restores the terminal.
  public func close() async {
    await withCheckedContinuation { continuation in
      if !post(.close { continuation.resume() }) { continuation.resume() }
    }
  }

  private func ask<Answer: Sendable>(
    _ prompt: @escaping @Sendable () -> Prompt, answerIfClosed: Answer,
    _ message: (Mailbox.Request<Answer>) -> Mailbox.Message
  ) async -> Answer {
    let id = lastRequestID.add(1, ordering: .relaxed).newValue
    return await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        let request = Mailbox.Request(id: id, prompt: prompt) { continuation.resume(returning: $0) }
        if !post(message(request)) { continuation.resume(returning: answerIfClosed) }
      }
    } onCancel: {
      post(.cancel(id))
    }
  }

  /// Sends a message to the edit thread. Returns false if the editor is closed.
  @discardableResult
  private func post(_ message: Mailbox.Message) -> Bool {
    isClosed.withLock { isClosed in
      guard !isClosed else { return false }
      if case .close = message { isClosed = true }
      mailbox.post(message)
      return true
    }
  }
}
