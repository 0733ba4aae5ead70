import Essentials
import ShellOutput
import Synchronization

/// Writes results to standard output, and everything else to standard error.
///
/// Output is buffered, and flushed before the shell waits for input, before anything goes to standard error, and
/// immediately on a terminal. On a terminal, control characters are escaped, as any text may come from a server.
package final class Console: Sendable {
  /// Receives the bytes: the process's files, a test's memory, or the line editor.
  package protocol Sink: Sendable {
    func write(_ bytes: [UInt8], toErrors: Bool)
    /// Makes everything written so far visible.
    func flush()
    /// True while output is held back in case it needs a pager.
    var isHoldingOutput: Bool { get }
    /// Shows that output in a moment. Unlike after `flush`, the pager may still start.
    func showHeldOutputSoon()
    /// Waits until a reader that takes its time, such as a pager, wants more.
    func waitForReader() async
    /// True if the sink keeps its output in memory, and has reached its limit.
    var isFull: Bool { get }
  }

  /// Where the results go.
  package enum Destination: Equatable, Sendable {
    /// A terminal that supports ANSI escape sequences.
    case terminal(isColored: Bool)
    /// A regular file as standard output.
    case file
    /// Any other standard output.
    case stream
    /// The target of the command's pipe, `>` or `let`: a program, a file or a variable.
    ///
    /// - Parameters:
    ///   - replacedFile: the file after `>`, which the first output empties.
    ///   - isPlain: true if the output is piped through programs into a variable, so no output format applies.
    ///   - typedProgram: the program after a `|` that is not in an alias.
    case redirection(replacedFile: String? = nil, isPlain: Bool = false, typedProgram: String? = nil)
  }

  private let destination: Destination
  /// True if a person reads the errors and warnings.
  package let isErrorTerminal: Bool
  /// Collects the command's result for `let`; nil if the output doesn't go to a variable.
  package let result: KeptResult?
  private let sink: any Sink
  private let passesControls: Bool
  private let buffer = Mutex<[UInt8]>([])
  /// Output held back while another program has the terminal; nil if none has.
  private let heldOutput = Mutex<[(bytes: [UInt8], toErrors: Bool)]?>(nil)
  private let heldByteCount = Atomic(0)
  private let isStatusVisible = Atomic(false)
  /// True while the last line of results is unfinished.
  private let isMidLine = Atomic(false)
  private static let heldByteLimit = 4 << 20
  private static let bufferSize = 64 << 10

  /// - Parameters:
  ///   - isErrorTerminal: nil if the errors go where the results go.
  ///   - passesControls: writes control characters as they are, like etcdctl.
  package init(
    sink: any Sink, to destination: Destination = .stream, isErrorTerminal: Bool? = nil, passesControls: Bool = false
  ) {
    self.sink = sink
    self.destination = destination
    self.isErrorTerminal = isErrorTerminal ?? destination.isTerminal
    self.passesControls = passesControls
    // Compare the types first, because a failing dynamic cast would slow down startup.
    result = type(of: sink) == KeptResult.self ? sink as? KeptResult : nil
  }

  /// True if a person reads the results.
  package var isTerminal: Bool { destination.isTerminal }
  package var isColored: Bool { destination == .terminal(isColored: true) }
  /// True if progress may be drawn on the terminal. False in a pipeline, whose last program may have the screen.
  package var showsProgress: Bool { isTerminal || (destination == .file && isErrorTerminal) }
  package var isRedirected: Bool { if case .redirection = destination { true } else { false } }
  package var replacedFile: String? { if case .redirection(let file, _, _) = destination { file } else { nil } }
  package var typedProgram: String? { if case .redirection(_, _, let name) = destination { name } else { nil } }
  /// True if the output goes to a variable, through programs or directly (`result`). The session's format is ignored.
  package var isPlain: Bool { if case .redirection(_, isPlain: true, _) = destination { true } else { result != nil } }

  /// True if further output is discarded.
  var isFull: Bool { sink.isFull }

  private var escapesOutput: Bool { isTerminal && !passesControls }

  package func write(_ bytes: [UInt8]) { writeRaw(escapesOutput ? bytes.escapingControls : bytes) }

  package func write(_ text: String) { writeRaw(escapesOutput ? text.escapingControls : text) }

  /// Writes control sequences as they are. The caller has escaped all that came from a server.
  package func writeRaw(_ bytes: [UInt8]) { append { $0 += bytes } }

  package func writeRaw(_ text: String) { append { $0 += text.utf8 } }

  package func writeLine(_ text: String) { write(text + "\n") }

  package func writeLine(_ bytes: Data, after prefix: String = "") {
    write { output in
      output += prefix.utf8
      bytes.withUnsafeBytes { output += $0 }
      output.append(UInt8(ascii: "\n"))
    }
  }

  /// Appends to the output without creating an array first.
  package func write(_ body: (inout [UInt8]) -> Void) {
    guard escapesOutput else { return append(body) }
    var bytes: [UInt8] = []
    body(&bytes)
    write(bytes)
  }

  private func append(_ body: (inout [UInt8]) -> Void) {
    buffer.withLock { buffer in
      body(&buffer)
      if isTerminal || buffer.count >= Self.bufferSize { drain(&buffer) }
    }
  }

  /// Writes a line that isn't a result: a warning, an error, a note.
  package func writeErrorLine(_ text: String) {
    if Self.hidesErrors { return }
    // Standard error may be a terminal even if the output is not.
    let text = fitted(passesControls ? text : text.escapingControls)
    buffer.withLock { buffer in
      drain(&buffer)
      send(Array(text.utf8) + [UInt8(ascii: "\n")], toErrors: true)
    }
  }

  @TaskLocal private static var hidesErrors = false

  /// Drops the warnings and notes of `body`, for `2>/dev/null`.
  package static func hidingErrors(if condition: Bool, _ body: () async throws -> Void) async rethrows {
    try await $hidesErrors.withValue(condition || hidesErrors, operation: body)
  }

  /// Word-wraps a message to the width of the terminal.
  package func fitted(_ text: String) -> String {
    guard isTerminal, let size = Terminal.size else { return text }
    return text.wrapped(to: size.columns)
  }

  /// Writes to standard error without escaping.
  package func writeError(_ text: String) {
    if Self.hidesErrors { return }
    buffer.withLock { buffer in
      drain(&buffer)
      send(Array(text.utf8), toErrors: true)
    }
  }

  /// Shows a line, such as a progress bar, until the next output; nil removes it. It is dropped if it would overwrite
  /// results or another program's screen.
  func showStatus(_ text: String?) {
    buffer.withLock { _ in
      guard let text else { return eraseStatus() }
      guard isErrorTerminal, !isMidLine.load(ordering: .relaxed), heldOutput.withLock({ $0 == nil }) else { return }
      // Cut the text to the terminal's width, because a line that wraps couldn't be erased.
      writeAtOnce("\r\(text.prefix(max(1, Terminal.size?.columns ?? .max) - 1))\u{1b}[K")
      isStatusVisible.store(true, ordering: .relaxed)
    }
  }

  private func eraseStatus() {
    if isStatusVisible.exchange(false, ordering: .relaxed) { writeAtOnce("\r\u{1b}[K") }
  }

  /// Writes straight to standard error, unbuffered, even while another program has the terminal.
  package func writeAtOnce(_ text: String) { sink.write(Array(text.utf8), toErrors: true) }

  package func flush() {
    buffer.withLock { buffer in
      drain(&buffer)
      eraseStatus()
      isMidLine.store(false, ordering: .relaxed)
      sink.flush()
    }
  }

  /// True if output appears only once it fills the screen or is complete, because it may need a pager.
  package var isHoldingOutput: Bool { sink.isHoldingOutput }

  /// Shows the held output in a moment, even if it doesn't fill the screen by then. A pager that starts later repeats it.
  package func showHeldOutputSoon() { sink.showHeldOutputSoon() }

  /// Waits until a pager's user scrolls near the end of the output so far, or a program in a pipe has caught up.
  package func waitForReader() async { await sink.waitForReader() }

  private func drain(_ buffer: inout [UInt8]) {
    guard !buffer.isEmpty else { return }
    send(buffer, toErrors: false)
    let isAtLineStart = buffer.last == UInt8(ascii: "\n") || buffer.last == UInt8(ascii: "\r")
    isMidLine.store(destination != .file && !isAtLineStart, ordering: .relaxed)  // A file is not on the screen.
    buffer.removeAll(keepingCapacity: true)
  }

  private func send(_ bytes: [UInt8], toErrors: Bool) {
    if toErrors || destination != .file { eraseStatus() }
    let isHeld = heldOutput.withLock { heldOutput in
      heldOutput?.append((bytes, toErrors))
      return heldOutput != nil
    }
    if isHeld { heldByteCount.add(bytes.count, ordering: .relaxed) } else { sink.write(bytes, toErrors: toErrors) }
  }

  /// Lends the terminal to another program. Output, such as that of background watches, is held back until the terminal
  /// is taken back.
  package func lendTerminal() {
    heldOutput.withLock { $0 = $0 ?? [] }
    showStatus(nil)
  }

  package func takeTerminalBack() {
    // The lock keeps a background job from writing into the middle of its earlier output.
    buffer.withLock { _ in
      let waiting = heldOutput.withLock { $0.take() }
      for (bytes, toErrors) in waiting ?? [] { sink.write(bytes, toErrors: toErrors) }
      heldByteCount.store(0, ordering: .relaxed)
    }
  }

  /// True if so much output is held back that a job should stop printing if it can.
  package var isBackedUp: Bool { heldByteCount.load(ordering: .relaxed) > Self.heldByteLimit }
}

extension Console.Destination {
  fileprivate var isTerminal: Bool { if case .terminal = self { true } else { false } }
}

extension Console.Sink {
  package func flush() {}
  package var isHoldingOutput: Bool { false }
  package func showHeldOutputSoon() {}
  package func waitForReader() async {}
  package var isFull: Bool { false }
}
