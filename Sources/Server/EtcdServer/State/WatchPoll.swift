import EtcdState
import MVCC

/// The result of polling the state machine for a watch's next delivery.
enum WatchPoll {
  case delivery(WatchDelivery)
  case nothing
  /// There is too much history to read it under the lock.
  case behind
  case closed
}

extension StateMachine.Core {
  mutating func pollWatch(_ id: WatchTable.ID) -> WatchPoll {
    if let delivery = watches.takeQueued(id) { return .delivery(delivery) }
    if let backlog = watches.backlog(id), hasLongHistory(since: backlog.from) { return .behind }
    if let delivery = watches.take(id, from: state.store) { return .delivery(delivery) }
    return isClosed ? .closed : .nothing
  }

  /// Whether the history is too long to read under the lock. Counts records, because one revision can have millions.
  private func hasLongHistory(since revision: Int64) -> Bool {
    if state.store.revision - revision > Self.effortLimit { return true }
    var count = 0
    state.store.forEachRecord(since: revision) { _ in
      count += 1
      return count <= Self.effortLimit
    }
    return count > Self.effortLimit
  }
}
