import EtcdState
import MVCC

/// The state's news for a watch.
enum WatchPoll {
  case delivery(WatchDelivery)
  case nothing
  /// There is too much history to read it under the lock.
  case behind
  case closed
}

extension StateMachine.Core {
  /// A watch that is further behind than this reads the history from a snapshot.
  private static let longBacklog: Int64 = 1000

  mutating func pollWatch(_ id: WatchTable.ID) -> WatchPoll {
    if let delivery = watches.takeQueued(id) { return .delivery(delivery) }
    if let backlog = watches.backlog(id), state.store.revision - backlog.from > Self.longBacklog { return .behind }
    if let delivery = watches.take(id, from: state.store) { return .delivery(delivery) }
    return isClosed ? .closed : .nothing
  }
}
