import Platform
import Synchronization

/// Spreads the work on a page of keys over several cores, while the connection's event loop receives the next page.
enum ParallelMap {
  /// Limited, because each thread needs memory of its own.
  static let threadCount = min(4, max(1, sysconf(Int32(_SC_NPROCESSORS_ONLN))))

  /// Returns the results in the order of the elements.
  ///
  /// A cancellation takes effect at once, and leaves each thread to finish its current element alone. That may take
  /// forever, so these are not the threads that run tasks.
  static func run<Element: Sendable, Output: Sendable>(
    _ elements: [Element], threadCount: Int = threadCount,
    _ transform: @escaping @Sendable (Element, _ thread: Int) -> Output
  ) async throws -> [Output] {
    // Otherwise each large value is rendered into fresh pages from the system.
    Heap.keepFreedBuffers()
    let count = min(threadCount, elements.count)
    let isAbandoned = Atomic(false)
    defer { isAbandoned.store(true, ordering: .relaxed) }
    var parts: [AsyncStream<[Output]>] = []
    for thread in 0..<count {
      let share = elements[(elements.count * thread / count)..<(elements.count * (thread + 1) / count)]
      let (part, continuation) = AsyncStream<[Output]>.makeStream()
      parts.append(part)
      startThread { @Sendable in
        var outputs: [Output] = []
        for element in share where !isAbandoned.load(ordering: .relaxed) { outputs.append(transform(element, thread)) }
        continuation.yield(outputs)
        continuation.finish()
      }
    }
    var results: [Output] = []
    for part in parts {
      for await outputs in part { results += outputs }
    }
    try Task.checkCancellation()
    return results
  }
}
