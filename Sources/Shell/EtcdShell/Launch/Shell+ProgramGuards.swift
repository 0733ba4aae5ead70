import ShellTerminal

extension Shell {
  /// Call this at startup. It doesn't return if a ``ProgramGuard`` has started the process.
  package static func enableProgramGuards() { ProgramGuard.enableOrTakeOver() }
}
