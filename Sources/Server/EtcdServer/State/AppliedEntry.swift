import EtcdAPI
import EtcdState
import SwiftProtobuf

/// What the caller of a command needs of its reply.
enum ReplyDemand: Sendable {
  /// Nobody waits on this member: the entry is replayed, or another member has proposed it.
  case none
  /// The reply has at most one key.
  case small
  /// Memory is reserved for a reply of this many bytes.
  case reserved(Int)
}

/// An entry of the log as the state machine applies it.
package struct AppliedEntry: Sendable {
  /// Nil on an in-memory node, which has no log. The entry then takes the next index.
  var position: LogPosition?
  /// The command; nil for an entry that changes nothing, such as a new leader's empty entry.
  package var command: LogCommand?
  package var caller = Caller.anonymous
  var demand = ReplyDemand.small
  /// Identifies the request that the entry was proposed for.
  var requestID: UInt64?
  /// True if the entry only announces a downgrade of the cluster. It changes no data.
  var announcesDowngrade = false

  /// True if etcd 3.4 would crash on this entry, which shows that no member runs that release.
  var excludesEtcd34 = false

  var isMembershipChange: Bool { if case .membership? = command { true } else { false } }
  var isLeaseGrant: Bool { if case .leaseGrant? = command { true } else { false } }

  var writesKeys: Bool {
    switch command {
    case .put?, .deleteRange?, .txn?: true
    default: false
    }
  }
}

extension AppliedEntry {
  /// Decodes an entry of the log.
  /// - Parameter hash: hashes a password that the entry has in clear text.
  package init(_ entry: RaftEntry, hashingPasswordsWith hash: (String) throws(EtcdError) -> [UInt8]) throws(EtcdError) {
    self.init(position: LogPosition(index: entry.index, term: entry.term), demand: .none)
    switch entry.type {
    case .entryNormal:
      if entry.data.isEmpty { return }
      // Raise the depth limit, so that every request that etcd accepts can be decoded: up to 128 nested transactions,
      // each of which takes two levels.
      var options = BinaryDecodingOptions()
      options.messageDepthLimit = 1000
      // Try v2 first, because the v3 decoder skips fields of the wrong type, and would mistake a v2 request for a put.
      if let request = V2Request(entry.data) {
        command = try request.command()
        caller = .root
        requestID = request.id
      } else if let request = try? InternalRaftRequest(serializedBytes: entry.data, options: options) {
        command = LogCommand.of(request)
        excludesEtcd34 = request.hasClusterVersionSet || request.hasClusterMemberAttrSet
        announcesDowngrade = request.hasDowngradeInfoSet && request.downgradeInfoSet.enabled
        // etcd before 3.5 wrote passwords to its log in clear text.
        if let command, command.hasPlaintextPassword { self.command = try command.hashingPassword(hash) }
        caller = Caller(request.header)
        requestID = request.header.id
      } else {
        throw EtcdError(.dataLoss, "entry \(entry.index) of the log cannot be read")
      }
    case .entryConfChange:
      guard let change = try? RaftConfChange(serializedBytes: entry.data) else {
        throw EtcdError(.dataLoss, "entry \(entry.index) of the log cannot be read")
      }
      command = .membership(change)
      requestID = change.id
    case .entryConfChangeV2, .UNRECOGNIZED:
      throw EtcdError(.dataLoss, "entry \(entry.index) of the log has a type that etcd never writes")
    }
  }
}
