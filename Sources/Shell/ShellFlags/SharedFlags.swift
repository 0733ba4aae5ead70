/// `--dry-run`: shows what a command would write. With this flag, a command also runs in a read-only session.
package enum DryRun {
  package static let flag = described(
    "list the keys that would be created (+), overwritten (~) or deleted (-), without changing them")

  package static func described(_ summary: String) -> TypedFlag<Bool> { Flag.bool("dry-run", summary) }
}

/// The flags that select many keys. `-r X` is rewritten to `--prefix X/`, unless the command defines its own `-r`.
package enum Scope {
  package static let prefix = Flag.scope("prefix", "apply to all keys that start with the specified prefix")
  package static let directory = Flag.scope("recursive", short: "r", "apply to all keys under the specified directory")
  package static let exclusions = Flag.bytes(
    "exclude", "leave out the keys and directories that match this pattern, as in `find`; may be repeated"
  ).withPlaceholder("PATTERN")
  package static let optionalExclusions = Flag.bytes(
    "exclude-optional", "like --exclude, for a pattern that may match nothing, even if it resembles a name"
  ).withPlaceholder("PATTERN")
}

/// The two meanings of `--rev`. Forms such as `-3` and `now` are resolved to a number before the command runs.
package enum Revision {
  /// For commands that read keys. Its value becomes the revision of ``Invocation/viewpoint``.
  package static let read = Flag.revision(
    "rev", "read the keys as they were at this revision (-3 means three revisions ago)")
  /// For commands about changes. Read it with ``Invocation/given(_:)``; 0 is `now`.
  package static let start = Flag.revision("rev", "start from this revision (-3 means three revisions ago)")
}

/// `--yes`, for commands that ask for confirmation before a destructive action.
package enum Confirmation {
  package static let yes = Flag.bool("yes", short: "y", "do not ask for confirmation")
}
