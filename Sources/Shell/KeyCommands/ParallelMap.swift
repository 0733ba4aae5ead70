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
  ///
  /// - Parameter meanwhile: other work, which the caller does while the threads run.
  static func run<Element: Sendable, Output: Sendable>(
    _ elements: [Element], threadCount: Int = threadCount,
    _ transform: @escaping @Sendable (Element, _ thread: Int) -> Output, meanwhile: () -> Void = {}
  ) async throws -> [Output] {
    // Otherwise each large value is rendered into fresh pages from the system.
    Heap.keepFreedBuffers()
    // Each thread takes the next element, so that none waits for another that has larger values or a busier core.
    let next = Atomic(0)
    defer { next.store(elements.count, ordering: .relaxed) }
    var parts: [AsyncStream<[(index: Int, output: Output)]>] = []
    for thread in 0..<min(threadCount, elements.count) {
      let (part, continuation) = AsyncStream<[(index: Int, output: Output)]>.makeStream()
      parts.append(part)
      try startDedicatedThread { @Sendable in
        var outputs: [(index: Int, output: Output)] = []
        while case let index = next.add(1, ordering: .relaxed).oldValue, index < elements.count {
          outputs.append((index, transform(elements[index], thread)))
        }
        continuation.yield(outputs)
        continuation.finish()
      }
    }
    meanwhile()
    var results = [Output?](repeating: nil, count: elements.count)
    for part in parts {
      for await outputs in part {
        for (index, output) in outputs { results[index] = output }
      }
    }
    try Task.checkCancellation()
    return results.compactMap(\.self)
  }
}
