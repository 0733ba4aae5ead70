import EtcdAPI
import GRPCWire
import NIOCore
import Synchronization

/// Lists the watches of one stream, and reports their creation, events and end to a `CallMonitor`.
///
/// ``WatchCall`` reports each step directly, because the raw messages don't show which request a response answers.
final class MonitoredWatchStream: CallInspector, Sendable {
  let peer: Peer
  private let router: MonitorRouter
  private let watches = Mutex<[Int64: ClientCall.Keys]>([:])

  init(of peer: Peer, _ router: MonitorRouter) {
    self.peer = peer
    self.router = router
    router.watchStreams.withLock { $0[ObjectIdentifier(self)] = self }
  }

  var watchedKeys: [ClientCall.Keys] { watches.withLock { $0 }.sorted { $0.key < $1.key }.map(\.value) }

  /// - Parameter result: the ID of the new watch, or the reason why it was refused.
  func answered(_ request: WatchCreateRequest, with result: Result<Int64, EtcdError>) {
    let keys = ClientCall.Keys(request.key, to: request.rangeEnd)
    if case .success(let id) = result { watches.withLock { $0[id] = keys } }
    publish([keys]) { summary in
      summary.add("rev", request.startRevision)
      switch result {
      case .success: summary.result = "created"
      case .failure(let error): summary.describe(failure: GRPCStatus(error))
      }
    }
  }

  func sent(eventCount: Int, to id: Int64) {
    guard router.monitor.isActive, eventCount > 0, let keys = watches.withLock({ $0[id] }) else { return }
    publish([keys]) { $0.result = eventCount == 1 ? "1 event" : "\(eventCount) events" }
  }

  /// - Parameter error: nil if the client has cancelled the watch.
  func canceled(_ id: Int64, because error: EtcdError? = nil) {
    guard let keys = watches.withLock({ $0.removeValue(forKey: id) }) else { return }
    publish([keys]) { summary in
      if let error { summary.describe(failure: GRPCStatus(error)) } else { summary.result = "canceled" }
    }
  }

  func received(_ message: ByteBuffer) {}
  func sent(_ message: UnsafeRawBufferPointer) {}

  func ended(_ status: GRPCStatus) {
    router.watchStreams.withLock { $0[ObjectIdentifier(self)] = nil }
    let keys = watchedKeys
    if !status.isNormalEndOfStream {
      publish(keys) { $0.describe(failure: status) }
    } else if !keys.isEmpty {
      publish(keys) { $0.result = "canceled" }
    }
  }

  private func publish(_ keys: [ClientCall.Keys], _ fillIn: (inout ClientCall) -> Void) {
    guard router.monitor.isActive else { return }
    var summary = router.summary(of: RPCs.watch.path, from: peer)
    summary.keys = keys
    fillIn(&summary)
    router.monitor.publish(summary)
  }
}
