/// Remedies for tasks that people look for under `snapshot`, but that other commands or flags perform.
package enum SnapshotAdvice {
  /// For an unknown subcommand.
  package static func remedy(forSubcommand name: String, of family: String) -> String? {
    guard family == "snapshot" else { return nil }
    switch name {
    case "get", "ls", "keys", "tree", "find", "grep", "du", "log", "export":
      return "to read a snapshot, use `etch --from-snapshot FILE \(name) …`"
    case "open", "browse", "read", "cat", "dump": return "to read a snapshot, use `etch --from-snapshot FILE`"
    case "diff", "compare": return "to compare keys with a snapshot, use `diff PREFIX --with FILE`"
    case "verify", "check", "validate": return "to verify a snapshot, use `snapshot status FILE`"
    default: return nil
    }
  }

  /// For an unknown flag.
  package static func remedy(forFlag name: String, of command: String?) -> String? {
    guard command == "snapshot restore", ["rev", "revision", "to-revision", "at", "until", "replay"].contains(name)
    else { return nil }
    return """
      to restore to a revision, first save a snapshot of it with `etch --from-snapshot FILE --replay DATA-DIR --until \
      REVISION snapshot save NEW-FILE`; see `help replay`
      """
  }
}
