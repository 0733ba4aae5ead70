/// The side effects that a command may have. Checks such as read-only mode use these instead of command names.
package struct Effects: OptionSet, Sendable {
  package let rawValue: Int

  package init(rawValue: Int) { self.rawValue = rawValue }

  /// Replaces the generic default implementation, which takes 4,000 instructions when it isn't specialised.
  package init(arrayLiteral elements: Effects...) { rawValue = elements.reduce(0) { $0 | $1.rawValue } }

  /// Changes keys, so that `undo` can revert it.
  package static let writesKeys = Effects(rawValue: 1 << 0)
  /// Changes something that `undo` can't revert: leases, locks, users, members, the history.
  package static let administers = Effects(rawValue: 1 << 1)
  package static let undoes = Effects(rawValue: 1 << 2)
  /// Reads local files. A file parameter or flag implies this, unless the command writes files.
  package static let readsFiles = Effects(rawValue: 1 << 3)
  package static let writesFiles = Effects(rawValue: 1 << 11)
  package static let runsPrograms = Effects(rawValue: 1 << 4)
  /// Runs further commands, as `source` and `txn` do. Each of those is checked when it is read.
  package static let runsLines = Effects(rawValue: 1 << 5)
  package static let readsInput = Effects(rawValue: 1 << 6)
  /// Continues until the user ends it.
  package static let keepsRunning = Effects(rawValue: 1 << 7)
  /// Waits for another client.
  package static let waits = Effects(rawValue: 1 << 8)
  /// Grants or revokes a lease, which a dry run can imitate and a transaction can't contain.
  package static let changesLeases = Effects(rawValue: 1 << 9)
  /// Only changes how the session reads later lines, as `alias` does. `--check` runs such commands.
  package static let configures = Effects(rawValue: 1 << 10)
  /// Reads keys, at the revision of `at` or `--rev`.
  package static let readsKeys = Effects(rawValue: 1 << 12)
  /// Saves a backup of the node's keys.
  package static let backsUp = Effects(rawValue: 1 << 13)
  package static let judgesHealth = Effects(rawValue: 1 << 14)
  package static let maintains = Effects(rawValue: 1 << 15)
  /// Switches the session to another cluster or user, on which the following lines depend.
  package static let connects = Effects(rawValue: 1 << 16)

  /// The effects that are pointless on a node that has just been created.
  package static let needsExistingData: Effects = [.backsUp, .judgesHealth, .maintains]

  package var usesFiles: Bool { !isDisjoint(with: [.readsFiles, .writesFiles]) }

  /// True if the cluster may change.
  package var writes: Bool { !isDisjoint(with: [.writesKeys, .administers, .undoes]) }

  /// These effects if the condition holds, otherwise none.
  package func when(_ condition: Bool) -> Effects { condition ? self : [] }
}
