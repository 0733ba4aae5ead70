import Platform
import Synchronization

/// Handles Ctrl-C while no line is being edited. The terminal sends SIGINT, which calls the handler of the current
/// operation instead of ending the process.
///
/// Create it before the first prompt, because from then on SIGINT doesn't end the process.
public final class InterruptSource: Sendable {
  private struct Handler {
    let id: Int
    let action: @Sendable () -> Void
  }

  private struct State {
    var handlers: [Handler] = []
    var nextID = 0
  }

  private final class Handlers: Sendable {
    let state = Mutex(State())
  }

  private let handlers: Handlers
  private let watch: SignalWatch

  /// - Parameters:
  ///   - number: the signal to handle, for example SIGTERM instead of SIGINT.
  ///   - unhandled: called if there is no handler at that time.
  public init(_ number: Int32 = SIGINT, unhandled: @escaping @Sendable () -> Void = {}) {
    let handlers = Handlers()
    self.handlers = handlers
    watch = SignalWatch(number) {
      if let handler = handlers.state.withLock({ $0.handlers.last }) { handler.action() } else { unhandled() }
    }
  }

  /// Runs `body`. Each Ctrl-C meanwhile calls `onInterrupt` on any thread. Nested calls use the innermost handler.
  public func handling<Result, Failure: Error>(
    _ onInterrupt: @escaping @Sendable () -> Void, isolation: isolated (any Actor)? = #isolation,
    _ body: () async throws(Failure) -> Result
  ) async throws(Failure) -> Result {
    let id = handlers.state.withLock {
      $0.nextID += 1
      $0.handlers.append(Handler(id: $0.nextID, action: onInterrupt))
      return $0.nextID
    }
    defer { handlers.state.withLock { $0.handlers.removeAll { $0.id == id } } }
    return try await body()
  }
}
