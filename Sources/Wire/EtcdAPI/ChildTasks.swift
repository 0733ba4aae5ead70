import Synchronization

/// Runs `body`, which may start child tasks and await their values. Afterwards, it cancels and awaits the children that
/// are still running. A child inherits cancellation, task-local values and the executor.
///
///     await withChildTasks { children in
///       let page = children.start { await metrics() }
///       return Probe(await status(), await page.value())
///     }
///
/// This replaces Swift's own syntax for child tasks. Before Swift 6.4, the runtime can read such a task after freeing
/// it (swiftlang/swift#89883), whereas the children of a task group are reference-counted.
package func withChildTasks<Value>(_ body: (ChildTasks) async throws -> Value) async rethrows -> Value {
  try await withThrowingTaskGroup(of: Void.self) { group in
    defer { group.cancelAll() }
    return try await body(ChildTasks(group))
  }
}

/// Starts child tasks. Neither it nor a child may be used after ``withChildTasks(_:)`` has returned.
package final class ChildTasks {
  package struct Child<Value: Sendable, Failure: Error> {
    fileprivate let parent: ChildTasks
    fileprivate let slot = Slot<Result<Value, Failure>>()

    /// Waits until the child has ended.
    package func value() async throws(Failure) -> Value {
      while true {
        if let result = slot.content.withLock({ $0 }) { return try result.get() }
        _ = await parent.group.nextResult()
      }
    }
  }

  fileprivate final class Slot<Content: Sendable>: Sendable {
    let content = Mutex<Content?>(nil)
  }

  private var group: ThrowingTaskGroup<Void, any Error>

  fileprivate init(_ group: ThrowingTaskGroup<Void, any Error>) { self.group = group }

  package func start<Value: Sendable, Failure: Error>(
    _ work: @escaping @Sendable () async throws(Failure) -> Value
  ) -> Child<Value, Failure> {
    let child = Child<Value, Failure>(parent: self)
    group.addTask { [slot = child.slot] in
      let result: Result<Value, Failure>
      do throws(Failure) { result = .success(try await work()) } catch { result = .failure(error) }
      slot.content.withLock { $0 = result }
    }
    return child
  }
}
