import EtcdAPI
import EtcdServer
import EtcdState
import TestSupport

extension SnapshotMessage {
  /// A snapshot at index 70 with some keys, all with the same value.
  static func sample(to member: UInt64, keys: Int, valueSize: Int = 100) -> SnapshotMessage {
    var state = ClusterState()
    for id in [1, 2] as [UInt64] {
      let member = Station.member(id, ["http://127.0.0.1:\(id)"])
      _ = state.apply(.membership(RaftConfChange(adding: member)), by: .root)
    }
    for index in 0..<keys {
      let put = PutRequest("key-\(index)", String(repeating: "v", count: valueSize))
      _ = state.apply(.put(put), by: .root)
    }
    let message = RaftMessage.with { message in
      (message.type, message.from, message.to, message.term) = (.msgSnap, 1, member, 4)
      message.snapshot.metadata.index = 70
      message.snapshot.metadata.term = 3
      message.snapshot.metadata.confState = state.membership.confState
    }
    return SnapshotMessage(
      message: message, checkpoint: Checkpoint(state: state, position: LogPosition(index: 70, term: 3)))
  }
}
