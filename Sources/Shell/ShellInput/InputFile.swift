import Dispatch
import Platform
import ShellLanguage
import Synchronization

/// Reads a file ahead on a separate thread, so that a script's commands run while its next lines are read, and no task
/// blocks in `read`.
///
///     thread:  read | read | read | …      at most `depth` pieces ahead
///     script:         run run run | run …
package final class InputFile: Sendable {
  private struct State {
    var pieces: [[UInt8]] = []
    var isAtEnd = false
    var failure: ShellError?
    var waiter: CheckedContinuation<Void, Never>?
    var hasStarted = false
  }

  let descriptor: Int32
  private let name: String
  private let isOwned: Bool
  private let state = Mutex(State())
  /// How many more pieces may be read ahead. `init` signals it up from zero to `depth`, because a semaphore must not
  /// be destroyed below its initial value.
  private let freeSlots = DispatchSemaphore(value: 0)
  /// The flags for `open`. Without O_NONBLOCK, a named pipe would wait for a writer, and Ctrl-C could not end that.
  static let openFlags = O_RDONLY | O_CLOEXEC | O_NONBLOCK
  private static let pieceSize = 256 << 10
  private static let depth = 4

  /// - Parameter isOwned: true to close the descriptor at the end.
  package init(descriptor: Int32, name: String, isOwned: Bool = false) {
    self.descriptor = descriptor
    self.name = name
    self.isOwned = isOwned
    for _ in 0..<Self.depth { freeSlots.signal() }
  }

  deinit {
    if isOwned, !state.withLock({ $0.hasStarted }) { close(descriptor) }  // Once started, the thread closes it.
  }

  /// Returns the next bytes, in pieces of any size; nil at the end.
  ///
  /// - Parameter beforeWaiting: called if nothing has been read ahead.
  package func next(beforeWaiting: () -> Void) async throws(ShellError) -> [UInt8]? {
    if isOwned { try await waitForWriter() }  // It may be a named pipe that was opened with `openFlags`.
    while true {
      let (piece, isDone, failure) = take()
      if let failure { throw failure }
      if let piece {
        freeSlots.signal()
        return piece
      }
      if isDone { return nil }
      beforeWaiting()
      await withTaskCancellationHandler {
        await withCheckedContinuation { continuation in
          let isReady = state.withLock { state in
            if !state.pieces.isEmpty || state.isAtEnd || Task.isCancelled { return true }
            state.waiter = continuation
            return false
          }
          if isReady { continuation.resume() }
        }
      } onCancel: {
        state.withLock { $0.waiter.take() }?.resume()
      }
      if Task.isCancelled { throw ShellError(any: CancellationError()) }
    }
  }

  /// Waits until a named pipe is readable, and then makes it blocking. This polls instead of starting the reader
  /// thread, which would outlive a cancelled command and consume the next command's input.
  private func waitForWriter() async throws(ShellError) {
    if state.withLock({ $0.hasStarted }) { return }
    let flags = fcntl(descriptor, F_GETFL)
    guard flags & O_NONBLOCK != 0 else { return }
    var sources = [pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)]
    while SystemCalls.pollInput(&sources, milliseconds: 0) <= 0 {
      do { try await Task.sleep(for: .milliseconds(5)) } catch { throw ShellError(any: error) }
    }
    _ = fcntl(descriptor, F_SETFL, flags & ~O_NONBLOCK)
  }

  /// Reads a piece of a regular file without consuming it. Nil at the end, and after an error.
  func piece(at offset: inout off_t) -> [UInt8]? {
    let piece = [UInt8](unsafeUninitializedCapacity: Self.pieceSize) { buffer, count in
      count = max(0, pread(descriptor, buffer.baseAddress!, buffer.count, offset))
    }
    offset += off_t(piece.count)
    return piece.isEmpty ? nil : piece
  }

  package var hasPiece: Bool { state.withLock { !$0.pieces.isEmpty } }

  /// Resumes reading after Ctrl-D at this terminal.
  package func resume() {
    state.withLock { state in
      guard state.isAtEnd else { return }
      state = State()
      freeSlots.signal()  // Returns the slot that the end-of-file read used.
    }
  }

  /// Discards the terminal input that has not been consumed yet.
  package func dropTypedAhead() {
    tcflush(descriptor, TCIFLUSH)
    let discarded = state.withLock { exchange(&$0.pieces, with: []) }
    for _ in discarded { freeSlots.signal() }
  }

  /// Removes the oldest buffered piece, if any. The first call starts the reader thread.
  private func take() -> (piece: [UInt8]?, isDone: Bool, failure: ShellError?) {
    state.withLock { state in
      if !state.hasStarted {
        do {
          try startDedicatedThread { self.readAll() }
        } catch {
          return (nil, true, ShellError("cannot read \(name): \(error)", status: ExitStatus.io))
        }
        state.hasStarted = true
      }
      if state.pieces.isEmpty { return (nil, state.isAtEnd, state.failure) }
      return (state.pieces.removeFirst(), false, nil)
    }
  }

  /// Whether to retry a failed `read`. A background job can't read its terminal, so this first waits for `fg`.
  private func waitToRetry() -> Bool {
    guard errno == EIO, JobControl.isInBackground(of: descriptor) else { return errno == EINTR }
    JobControl.waitForForeground(of: descriptor)
    return true
  }

  private func readAll() {
    while true {
      freeSlots.wait()
      var failure: ShellError?
      let piece = [UInt8](unsafeUninitializedCapacity: Self.pieceSize) { buffer, count in
        var length = 0
        repeat { length = read(descriptor, buffer.baseAddress!, buffer.count) } while length < 0 && waitToRetry()
        if length < 0 {
          failure = ShellError("cannot read \(name): \(SystemCalls.errorText())", status: ExitStatus.io)
        }
        count = max(0, length)
      }
      let waiter = state.withLock { state in
        if piece.isEmpty {
          state.isAtEnd = true
          state.failure = failure
        } else {
          state.pieces.append(piece)
        }
        return state.waiter.take()
      }
      waiter?.resume()
      if piece.isEmpty {
        if isOwned { close(descriptor) }
        return
      }
    }
  }
}
