import Essentials
import EtcdAPI
import Keyspace
import ShellFlags

extension Browser {
  /// Work for ``BrowsedCluster``. Each `number` identifies a listing or a sort, so that stale replies are ignored.
  enum Request: Sendable, Hashable {
    /// Reads the next names below a prefix.
    case list(Data, number: Int)
    case facts(Data, isDirectory: Bool)
    /// Follows the changes below a prefix.
    case watch(Data, from: Int64, number: Int)
    /// Reads a key as it was at a revision.
    case past(Data, at: Int64)
    case leases
    case lease(Int64)
    case revision
    /// Measures every entry below a prefix for sorting. A request to sort by name only cancels the running measurement.
    case rank(Data, by: ListOrder, number: Int)
    case run(Action)
    /// Answers the running command's confirmation question.
    case answer(isYes: Bool)
  }

  /// A command that is bound to a keystroke.
  enum Action: Sendable, Hashable {
    case edit(Data)
    case delete(Data, isDirectory: Bool)
    case copy(Data, to: Data, isDirectory: Bool)
    case restore(Data, revision: Int64)
  }

  enum Answer: Sendable {
    /// The end of a request.
    case reply(Request, Reply)
    /// Changes from the watch that belongs to the listing `number`.
    case events([Event], number: Int)
    /// The running command asks for confirmation.
    case question(String, facts: [String])
  }

  enum Reply: Sendable {
    /// The next entries of a directory. All names before `frontier` are now known; it is nil at the end.
    case names([Data], frontier: Data?, revision: Int64)
    case facts(KeyFacts)
    /// The watch has ended. `hasMissedEvents` is true if it was cancelled because there were too many changes.
    case watchEnded(hasMissedEvents: Bool)
    case historyWentBack  // The cluster was wiped or restored.
    case past(KeyValue?, isCompacted: Bool)
    case leases([Int64])
    case lease(LeaseFacts)
    case revision(Int64)
    /// The first entries in the requested order. `isWhole` is true if the directory has no other entries.
    case ranking([EntryUsage], isWhole: Bool)
    case none
    /// A command has succeeded, with this message.
    case done(String)
    /// The request has failed. `isPermanent` is true if repeating it would give the same error.
    case failed(String, isPermanent: Bool)
  }
}
