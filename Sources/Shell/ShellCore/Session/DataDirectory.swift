import DiskIO
import Essentials
import ShellInput

/// The directory of `--data-dir`. Tracks whether it is new, since a mistyped path silently gives an empty node.
package struct DataDirectory: Sendable {
  package let path: String
  /// True if the directory held no node when the session began.
  package let isNew: Bool

  package init(_ path: String) {
    self.path = path
    // A directory is new if it is missing, or has none of a node's subdirectories. One that is unreadable or directly
    // contains `wal` doesn't count as new, because the node will reject it.
    do {
      isNew = try !PosixDisk().exists(path) || Set(PosixDisk().list(path)).isDisjoint(with: Self.firstEntries + ["wal"])
    } catch {
      isNew = false
    }
  }

  /// The subdirectories that a single node (`member`) and an embedded cluster (`nodes`) create at their first start.
  private static let firstEntries = ["member", "nodes"]

  /// True if the node was created after `file` was last modified, so that the file can't be a backup of this node.
  func isNewer(than file: String) -> Bool {
    guard let written = modificationDate(of: file) else { return false }
    guard let created = Self.firstEntries.compactMap({ modificationDate(of: "\(path)/\($0)") }).first else {
      return true
    }
    return written < created
  }
}
