import Essentials
import EtcdAPI
import EtcdState
import ProtobufWire

/// Membership changes that a node writes into its log before it starts.
extension RecoveredState {
  /// Appends a committed entry for each initial member, in the order of their IDs. All members write the same entries.
  /// - Returns: the new entries.
  mutating func beginCluster(of initialMembers: [Member]) -> [RaftEntry] {
    append(initialMembers.map { RaftConfChange(adding: $0) }, term: 1)
  }

  /// Drops all uncommitted entries, promotes this member if it is a learner, and removes all other members.
  /// - Returns: the new entries.
  mutating func removeOtherMembers() throws(EtcdError) -> [RaftEntry] {
    entries.removeAll { $0.index > hardState.commit }
    var committedState = state
    for entry in entries where entry.type == .entryConfChange {
      guard let change = try? RaftConfChange(serializedBytes: entry.data) else {
        throw EtcdError(.dataLoss, "entry \(entry.index) of the log cannot be read")
      }
      _ = committedState.apply(.membership(change), by: .root)
    }
    var changes: [RaftConfChange] = []
    if let ownMember = committedState.membership[identity.nodeID], ownMember.isLearner {
      changes.append(RaftConfChange(promoting: identity.nodeID))
    }
    for other in committedState.membership.members where other.id != identity.nodeID {
      changes.append(RaftConfChange(removing: other.id))
    }
    return append(changes, term: max(hardState.term, 1))
  }

  private mutating func append(_ changes: [RaftConfChange], term: UInt64) -> [RaftEntry] {
    let previousCount = entries.count
    for change in changes {
      entries.append(RaftEntry(change, index: (entries.last?.index ?? position.index) + 1, term: term))
    }
    hardState.term = max(hardState.term, term)
    hardState.commit = entries.last?.index ?? position.index
    return Array(entries.dropFirst(previousCount))
  }
}

extension RaftEntry {
  /// The log entry of a membership change that no client has requested.
  package init(_ change: RaftConfChange, index: UInt64, term: UInt64) {
    self.init()
    type = .entryConfChange
    self.index = index
    self.term = term
    // Each member of a new cluster creates these entries itself, so encode them exactly as etcd 3.7 does: with the type
    // even if it is 0, and without the request ID (field 1).
    var bytes = ProtobufFields.Value.number(UInt64(change.type.rawValue)).field(2)
    bytes += ProtobufFields.Value.number(change.nodeID).field(3)
    if !change.context.isEmpty { bytes += ProtobufFields.Value.bytes(ArraySlice(change.context)).field(4) }
    data = Data(bytes)
  }
}
