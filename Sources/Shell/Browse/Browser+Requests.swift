import Essentials
import EtcdAPI
import Keyspace
import ShellFlags

extension Browser {
  /// Work for ``BrowsedCluster``. Each `number` identifies a listing or ranking, so that stale replies are ignored.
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
    /// Measures every entry below a prefix for sorting. Sorting by name only cancels the current measurement.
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
    /// Changes from the watch on the directory with this number.
    case events([Event], number: Int)
    /// The running command asks for confirmation.
    case question(String, facts: [String])
  }

  enum Reply: Sendable {
    /// The next entries of a directory. All names before `frontier` are now known; it is nil at the end.
    case names([Data], frontier: Data?, revision: Int64)
    case facts(KeyFacts)
    /// - hasMissedEvents: the watch was given up because there were too many changes.
    case watchEnded(hasMissedEvents: Bool)
    case historyWentBack
    case past(KeyValue?, isCompacted: Bool)
    case leases([Int64])
    case lease(LeaseFacts)
    case revision(Int64)
    /// The first entries in their order, and whether there are no others.
    case ranking([EntryUsage], isWhole: Bool)
    case none
    /// A command has succeeded, with this message.
    case done(String)
    /// - isPermanent: the server has answered, and would give the same answer again.
    case failed(String, isPermanent: Bool)
  }
}
