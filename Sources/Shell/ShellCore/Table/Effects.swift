/// The things that a command may do besides reading the cluster. Every guard asks this, and none knows a command by name.
package struct Effects: OptionSet, Sendable {
  package let rawValue: Int

  package init(rawValue: Int) { self.rawValue = rawValue }

  /// Changes keys, so that `undo` can take it back.
  package static let writesKeys = Effects(rawValue: 1 << 0)
  /// Changes something that `undo` can't take back: leases, locks, users, members, the history.
  package static let administers = Effects(rawValue: 1 << 1)
  /// Takes back an earlier command.
  package static let undoes = Effects(rawValue: 1 << 2)
  /// Follows from a parameter or a flag that names a file.
  package static let usesFiles = Effects(rawValue: 1 << 3)
  package static let runsPrograms = Effects(rawValue: 1 << 4)
  /// Runs lines that aren't known yet. Each meets the guards when it has been read.
  package static let runsLines = Effects(rawValue: 1 << 5)
  package static let readsInput = Effects(rawValue: 1 << 6)
  /// Goes on until the user ends it.
  package static let keepsRunning = Effects(rawValue: 1 << 7)
  /// Waits for another client.
  package static let waits = Effects(rawValue: 1 << 8)
  /// Beside `administers`: only grants or revokes a lease, which a dry run can imitate.
  package static let changesLeases = Effects(rawValue: 1 << 9)
  /// Only changes how the session reads its later lines, so that `--check` runs it.
  package static let configures = Effects(rawValue: 1 << 10)

  /// True if the cluster may change.
  package var writes: Bool { !isDisjoint(with: [.writesKeys, .administers, .undoes]) }

  /// These effects if the condition holds, otherwise none.
  package func when(_ condition: Bool) -> Effects { condition ? self : [] }
}

extension CommandTable.Parsed {
  /// The effects of this line, without those of a command that it wraps; see ``Session/layers(of:)``.
  package var effects: Effects {
    var effects = command.effects
    if let exceptions = command.exceptions { effects.subtract(exceptions(self)) }
    if flags[DryRun.flag] { effects.subtract([.writesKeys, .administers, .undoes]) }
    if command.fileFlags.contains(where: { flags.isGiven($0) }) { effects.insert(.usesFiles) }
    return effects
  }
}
