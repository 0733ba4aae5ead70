import DiskIO
import Essentials
import Keyspace
import ShellLanguage

/// The directory of `--data-dir`. A mistyped path gives an empty node, which must not pass for the intended one.
package struct DataDirectory: Sendable {
  package let path: String
  /// True if the directory held no node when the session began.
  package let isNew: Bool

  package init(_ path: String) {
    self.path = path
    // If the path is unreadable, a file, or inside a data directory, starting the node reports that.
    do {
      isNew = try !PosixDisk().exists(path) || Set(PosixDisk().list(path)).isDisjoint(with: Self.firstEntries + ["wal"])
    } catch {
      isNew = false
    }
  }

  /// What a single node and a cluster create at their first start.
  private static let firstEntries = ["member", "nodes"]

  /// True if a file was last written before this directory got its node, so that it can't be a backup of that node.
  fileprivate func isNewer(than file: String) -> Bool {
    func modified(_ path: String) -> Date? {
      let target = URL(filePath: path).resolvingSymlinksInPath().path
      return (try? FileManager.default.attributesOfItem(atPath: target))?[.modificationDate] as? Date
    }
    guard let written = modified(file) else { return false }
    guard let created = Self.firstEntries.compactMap({ modified("\(path)/\($0)") }).first else { return true }
    return written < created
  }
}

extension Guards {
  /// Keeps a data directory that has never held a key from replacing the backup of another one.
  func checkDataDirectoryIsIntended(by parsed: CommandTable.Parsed) async throws(ShellError) {
    guard let directory = session.node.dataDirectory, !session.script.hasWritten else { return }
    if parsed.effects.contains(.judgesHealth) {
      // At a terminal, this was said at the start.
      if directory.isNew, !session.isForPerson {
        session.console.writeErrorLine("note: \(directory.path) is a new data directory")
      }
      return
    }
    let replaced = parsed.replacedFiles(session.variables).filter(hasContent)
    guard let file = replaced.first(where: directory.isNewer), (try? await session.etcd.currentRevision()) == 1 else {
      return
    }
    throw .badArguments(
      "\(parsed.command.name) would replace \(file) with an empty backup",
      cause: "no key has ever been written to the data directory \(directory.path)",
      remedy: "check the path after --data-dir; if you want an empty backup, remove \(file) first")
  }
}
