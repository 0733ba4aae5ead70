import Keyspace
import ShellCore

extension Session {
  /// Prints changes as `diff` does.
  package func show(_ changes: [KeyChange], between revisions: (old: Int64, new: Int64)) {
    let diff = Invocation(
      CommandTable.Parsed(command: .diff), session: self, viewpoint: Viewpoint(), console: console, etcd: etcd)
    for change in changes { diff.show(change, between: revisions) }
  }
}
