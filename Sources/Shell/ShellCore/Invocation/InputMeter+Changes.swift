import Keyspace
import ShellInput
import ShellLanguage

extension InputMeter {
  /// Counts a change that is kept in memory.
  package mutating func add(_ change: KeyChange) throws(ShellError) {
    try add(key: change.key.count, value: (change.old?.value.count ?? 0) + (change.new?.value.count ?? 0))
  }

  package mutating func add(_ step: ChangeSet.Step) throws(ShellError) {
    try add(values: 1)
    for change in step.changes { try add(change) }
  }
}
