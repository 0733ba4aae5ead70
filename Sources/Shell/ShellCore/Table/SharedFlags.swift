/// `--dry-run`: shows what a command would write. With this flag, a command also runs in a read-only session.
package enum DryRun {
  package static let flag = described(
    "list the keys that would be created (+), overwritten (~) or deleted (-), without changing them")

  package static func described(_ summary: String) -> TypedFlag<Bool> { Flag.bool("dry-run", summary) }
}

/// The two ways to name many keys. A command's body gets `-r X` as `--prefix X/`, unless it has a `-r` of its own.
package enum Scope {
  package static let prefix = Flag.scope("prefix", "apply to all keys that start with the specified prefix")
  package static let directory = Flag.scope("recursive", short: "r", "apply to all keys under the specified directory")
}

/// `--rev`. A command's body gets every spelling of a revision as a number.
package enum Revision {
  /// Becomes the revision of ``Invocation/viewpoint``.
  package static let read = Flag.revision(
    "rev", "read the keys as they were at this revision (-3 means three revisions ago)")
  /// For commands about changes. Read it with ``Invocation/given(_:)``; 0 is `now`.
  package static let start = Flag.revision("rev", "start from this revision (-3 means three revisions ago)")
}

extension [Flag] {
  /// Adds the flags that follow from a command's parameters and effects, and from its other flags.
  func completed(for parameters: [Parameter], _ effects: Effects) -> [Flag] {
    var implied: [Flag] = []
    let scopes = Flag.list(Scope.prefix, Scope.directory)
    if parameters.contains(where: \.isPrefix) || scopes.contains(where: hasScope) { implied += scopes }
    if effects.contains(.readsKeys) {
      implied.append(Revision.read.flag)
    } else if parameters.first?.isKey == true, parameters.contains(where: { $0.kind == .revision }) {
      implied.append(Revision.start.flag)
    }
    if effects.contains(.writesKeys) { implied += Flag.list(DryRun.flag, Confirmation.yes) }
    return self + implied.filter { flag in !contains { $0.name == flag.name } }
  }

  func hasScope(_ flag: Flag) -> Bool { contains { $0.role == .scope && $0.name == flag.name } }
}
