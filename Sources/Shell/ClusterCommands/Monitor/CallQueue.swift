import EtcdAPI
import Synchronization

/// Carries calls from a node's event loops to the task that prints them. A full queue drops further calls and counts
/// them, so that slow output never delays a client.
final class CallQueue: Sendable {
  struct Batch {
    var calls: [ClientCall] = []
    var droppedCount = 0
    fileprivate var keyBytes = 0
  }

  /// Limits the memory for queued keys. A limit on calls is not enough, because one key can be a megabyte long.
  private static let keyBytesLimit = 16 << 20

  /// Yields whenever the queue becomes non-empty.
  let arrivals: AsyncStream<Void>
  private let notifier: AsyncStream<Void>.Continuation
  private let capacity: Int
  private let batch = Mutex(Batch())

  init(capacity: Int) {
    self.capacity = capacity
    (arrivals, notifier) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
  }

  func add(_ call: ClientCall) {
    let isFirst = batch.withLock { batch in
      guard batch.calls.count < capacity, batch.keyBytes < Self.keyBytesLimit else {
        batch.droppedCount += 1
        return false
      }
      batch.calls.append(call)
      for keys in call.keys { batch.keyBytes += keys.key.count + keys.rangeEnd.count }
      return batch.calls.count == 1
    }
    if isFirst { notifier.yield() }
  }

  func take() -> Batch {
    batch.withLock { batch in
      defer { batch = Batch() }
      return batch
    }
  }
}
