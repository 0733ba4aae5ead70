import ShellFlags

extension CommandTable.Parsed {
  /// The effects of this line, without those of a command that it wraps; see ``allEffects``.
  package var effects: Effects {
    var effects = command.effects
    if let exceptions = command.exceptions { effects.subtract(exceptions(self)) }
    if flags.isEmpty { return effects }
    if flags[DryRun.flag] { effects.subtract([.writesKeys, .administers, .undoes, .changesLeases]) }
    for flag in command.flagsWithEffects where flags.isGiven(flag) { effects.formUnion(flag.effects) }
    return effects
  }

  /// True if this line needs no node, for example because it works on local files.
  package var isOffline: Bool { command.place == .offline || (command.place == .nodeOrFile && effects.usesFiles) }

  package var selectsForWrite: Bool { context.selectsForWrite(in: command) }

  package var usesNode: Bool { command.needsNode && !isOffline }
}
