/// `--dry-run`: shows what a command would write. With this flag, a command also runs in a read-only session.
package enum DryRun {
  package static let flag = described("list the keys to create (+), overwrite (~) and delete (-), and change nothing")

  package static func described(_ summary: String) -> TypedFlag<Bool> { Flag.bool("dry-run", summary) }
}
