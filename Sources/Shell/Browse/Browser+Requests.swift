import Essentials
import EtcdAPI
import ShellCore

extension Browser {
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
    // The user's commands.
    case edit(Data)
    case delete(Data, isDirectory: Bool)
    /// - replacing: the user has agreed to replace what was there at this revision; 0 to replace nothing.
    case copy(Copy, replacing: Int64)

    var isCommand: Bool {
      switch self {
      case .edit, .delete, .copy: true
      default: false
      }
    }
  }

  struct Copy: Sendable, Hashable {
    var source: Data
    var target: Data
    var isDirectory: Bool
  }

  enum Answer: Sendable {
    /// The end of a request.
    case reply(Request, Reply)
    /// Changes from the watch on the directory with this number.
    case events([Event], number: Int)
  }

  enum Reply: Sendable {
    case names([Data], frontier: Data?, revision: Int64)
    case facts(KeyFacts)
    /// - hasMissedSome: the watch was given up because there were too many changes.
    case watchEnded(hasMissedSome: Bool)
    case past(KeyValue?, isCompacted: Bool)
    case leases([Int64])
    case lease(LeaseFacts)
    case revision(Int64)
    /// Nothing was copied yet, because the target exists at this revision.
    case targetExists(revision: Int64)
    /// A command has succeeded, with this message.
    case done(String)
    /// - isLasting: the server has answered, and would give the same answer again.
    case failed(String, isLasting: Bool)
  }
}
