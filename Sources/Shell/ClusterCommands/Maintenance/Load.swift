import EtcdAPI
import Synchronization

/// Makes calls from many clients, at a steady rate or as fast as possible, and measures how long each took.
struct Load: Sendable {
  /// Sends one request. `number` counts the calls of all clients, from 0.
  typealias Call = @Sendable (_ etcd: any Etcd, _ number: Int) async throws(EtcdError) -> Void

  /// The number of calls that may run at once.
  var clients: Int
  /// Calls per second; nil for no limit.
  var rate: Int?
  /// How long to keep starting calls; nil for no limit.
  var duration: Duration?
  /// The number of calls; nil for no limit.
  var count: Int?
  var call: Call

  struct Figures: Sendable {
    /// The latencies of the answered calls, in seconds.
    var latencies: [Double] = []
    /// The number of calls that failed with each error.
    var errors: [String: Int] = [:]
    /// Seconds from the start to the last answer.
    var seconds = 0.0

    var perSecond: Double { seconds > 0 ? Double(latencies.count) / seconds : 0 }
    var slowest: Double { latencies.max() ?? 0 }
    var mean: Double { latencies.isEmpty ? 0 : latencies.reduce(0, +) / Double(latencies.count) }

    /// The standard deviation of the latencies.
    var deviation: Double {
      if latencies.isEmpty { return 0 }
      let mean = mean
      let squares = latencies.reduce(0) { $0 + ($1 - mean) * ($1 - mean) }
      return (squares / Double(latencies.count)).squareRoot()
    }
  }

  private final class CallCounter: Sendable {
    private let count = Atomic<Int>(0)

    func next() -> Int { count.wrappingAdd(1, ordering: .relaxed).oldValue }
  }

  /// - Parameter answered: called after each call, from any thread.
  /// - Throws: `CancellationError` when the caller is cancelled.
  func run(on etcd: any Etcd, answered: @escaping @Sendable () -> Void = {}) async throws -> Figures {
    let counter = CallCounter()
    let start = ContinuousClock.now
    var figures = Figures()
    await withTaskGroup(of: Figures.self) { group in
      for _ in 0..<clients {
        group.addTask {
          await makeCalls(to: etcd, from: start, counter, answered)
        }
      }
      for await part in group {
        figures.latencies += part.latencies
        figures.errors.merge(part.errors, uniquingKeysWith: +)
      }
    }
    figures.seconds = (ContinuousClock.now - start) / .seconds(1)
    try Task.checkCancellation()
    return figures
  }

  /// Runs one client, which makes the next call as soon as it is due.
  private func makeCalls(
    to etcd: any Etcd, from start: ContinuousClock.Instant, _ counter: CallCounter, _ answered: @Sendable () -> Void
  ) async -> Figures {
    var figures = Figures()
    while !Task.isCancelled {
      let number = counter.next()
      if let count, number >= count { break }
      if let rate {
        let due = Duration.seconds(1) * number / rate
        if let duration, due >= duration { break }
        do { try await Task.sleep(until: start + due) } catch { break }
      }
      let sent = ContinuousClock.now
      if let duration, sent - start >= duration { break }
      do throws(EtcdError) {
        try await call(etcd, number)
        figures.latencies.append((ContinuousClock.now - sent) / .seconds(1))
      } catch {
        if error.code == .cancelled { break }
        figures.errors[error.message, default: 0] += 1
      }
      answered()
    }
    return figures
  }
}
