import Essentials
import EtcdAPI

/// Why a proposal was refused. It had no effect and can be repeated.
public enum ProposalError: Error, Sendable, Equatable {
  /// No leader is known.
  case noLeader
  case transferring
  /// Too many bytes are waiting to be committed.
  case tooMuchUncommitted
  /// This leader is no longer a member of the cluster.
  case removed
  /// Another membership change is not yet applied.
  case membershipChanging
  /// The membership change is invalid for the current configuration.
  case impossibleChange(MembershipError)
}

/// Where the leader put proposed entries. If an entry of another term is applied at one of these indices, a later
/// leader has replaced the proposal.
public struct ProposalPlace: Sendable, Equatable {
  public var indices: Range<UInt64>
  public var term: UInt64
}

extension Raft {
  /// Proposes entries, which stay in this order with no others between them.
  ///
  /// - Returns: the entries' place in the log, or nil on a follower. A follower forwards the entries to the leader,
  ///   with no guarantee of delivery.
  @discardableResult
  public mutating func propose(_ data: [Data]) throws(ProposalError) -> ProposalPlace? {
    try propose(
      data.map {
        var entry = RaftEntry()
        entry.data = $0
        return entry
      })
  }

  /// Proposes a membership change in the older form, which all of etcd's releases understand.
  @discardableResult
  public mutating func propose(_ change: RaftConfChange) throws(ProposalError) -> ProposalPlace? {
    var entry = RaftEntry()
    entry.type = .entryConfChange
    entry.data = encoded(change)
    return try propose([entry])
  }

  @discardableResult
  public mutating func propose(_ entries: [RaftEntry]) throws(ProposalError) -> ProposalPlace? {
    guard role == .leader else {
      guard leader != 0 else { throw .noLeader }
      // Don't forward an empty proposal, because it makes etcd's leader panic.
      guard !entries.isEmpty else { return nil }
      var message = RaftMessage()
      message.type = .msgProp
      message.from = id
      message.entries = entries
      forward(message)
      return nil
    }
    guard position(of: id) != nil else { throw .removed }
    guard transferee == 0 else { throw .transferring }
    try checkMembershipChange(in: entries)
    let byteCount = entries.reduce(0) { $0 + $1.data.count }
    // Exempt proposals without data from the limit. Also accept any size if nothing else is uncommitted, because an
    // entry above the limit could otherwise never be proposed.
    guard uncommittedByteCount == 0 || byteCount == 0 || uncommittedByteCount + byteCount <= settings.uncommittedBytes
    else { throw .tooMuchUncommitted }
    let first = log.lastIndex + 1
    append(entries)
    return ProposalPlace(indices: first..<log.lastIndex + 1, term: term)
  }

  /// Proposes a command that a follower forwarded. Refusals aren't reported to the follower.
  mutating func handle(forwardedProposal message: RaftMessage) {
    guard role == .leader else {
      if leader != 0, leader != message.from { forward(message) }
      return
    }
    do throws(ProposalError) {
      try propose(message.entries)
    } catch {
      // If the message mixes normal entries with membership changes, which may be the cause, retry the normal ones.
      let normalEntries = message.entries.filter { $0.type == .entryNormal }
      if !normalEntries.isEmpty, normalEntries.count < message.entries.count { _ = try? propose(normalEntries) }
    }
  }

  /// Forwards a message to the leader without setting its term, so that a change of term doesn't invalidate it.
  mutating func forward(_ message: RaftMessage) {
    var message = message
    message.to = leader
    outgoing.messages.append(message)
  }

  /// Refuses a membership change if another is still unapplied (thesis, 4.1), or if the change is invalid. An invalid
  /// change must not be committed, because etcd's members panic when they apply it.
  private func checkMembershipChange(in entries: [RaftEntry]) throws(ProposalError) {
    guard let first = entries.firstIndex(where: { $0.type != .entryNormal }) else { return }
    let isOnlyChange = entries[(first + 1)...].allSatisfy { $0.type == .entryNormal }
    guard isOnlyChange, pendingConfIndex <= log.applied else { throw .membershipChanging }
    do {
      _ = try configuration.applying(RaftConfChangeV2(entry: entries[first]))
    } catch {
      throw error == .alreadyJoint ? .membershipChanging : .impossibleChange(error)
    }
  }

  mutating func append(_ entries: [RaftEntry]) {
    for (offset, entry) in entries.enumerated() {
      uncommittedByteCount += entry.data.count
      if entry.type != .entryNormal { pendingConfIndex = log.lastIndex + UInt64(offset) + 1 }
    }
    log.append(entries, term: term)
  }

  func encoded(_ change: RaftConfChange) -> Data {
    do {
      return try change.serializedBytes()
    } catch {
      preconditionFailure("a membership change has no required fields: \(error)")
    }
  }
}
