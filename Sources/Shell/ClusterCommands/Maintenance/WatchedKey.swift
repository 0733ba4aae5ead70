import Essentials
import EtcdAPI
import Synchronization

/// A key with an open watch on it.
struct WatchedKey: Sendable {
  private let key: Data
  private let etcd: any Etcd
  private let stream: WatchStream

  init(_ key: Data, on etcd: any Etcd) async throws(EtcdError) {
    let stream = try await etcd.watch(.with { $0.key = key })
    // The first response confirms that the watch is open.
    _ = try await stream.responses.next()
    self.key = key
    self.etcd = etcd
    self.stream = stream
  }

  /// Writes the key, and waits until the watch reports the change.
  func change(to value: Data) async throws(EtcdError) {
    let written = try await etcd.put(
      .with {
        $0.key = key
        $0.value = value
      }
    ).header.revision
    while let response = try await stream.responses.next() {
      if response.events.contains(where: { $0.kv.modRevision >= written }) { return }
    }
    throw EtcdError(.cancelled, "the watch has ended")
  }

  func close() { stream.cancel() }
}

/// A pool of watched keys, each used by one caller at a time. Closes their watches at the end.
final class WatchedKeys: Sendable {
  private let free = Mutex<[WatchedKey]>([])

  deinit { for watch in free.withLock({ $0 }) { watch.close() } }

  func add(_ watch: WatchedKey) { free.withLock { $0.append(watch) } }

  /// Removes a key from the pool, which must have as many keys as there are callers.
  func take() -> WatchedKey { free.withLock { $0.removeLast() } }
}
