import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

/// What a command does with a key that it can write only by changing the key's lease. A running program may own it.
enum LeasedKeys {
  case refuse, skip, change

  static let skipFlag = Flag.bool("skip-leased", "skip and name the keys that would lose their leases")

  /// `--skip-leased` wins over `--yes`, which may be there only to avoid a question.
  init(for invocation: Invocation) {
    self =
      if invocation.flags[Self.skipFlag] {
        .skip
      } else if invocation.mayMakeKeysPermanent {
        .change
      } else {
        .refuse
      }
  }

  static func refusal(of keys: ChangeSet.Sample, cause: String) -> ShellError {
    ShellError(
      "these keys would lose their leases: \(keys.listed)", cause: cause,
      remedy: "add --skip-leased to leave these keys alone, or --yes to take them from their leases",
      status: ExitStatus.invalidInput)
  }
}

extension KeyChange {
  /// True if the key has a lease before the change, and afterwards is gone, or has another lease or none.
  var leavesLease: Bool { old.map { $0.lease != 0 && $0.lease != new?.lease } ?? false }
}

extension Invocation {
  /// True if a key that had a lease may be written without one: with `--yes`, or if a person is asked first.
  var mayMakeKeysPermanent: Bool { flags[Confirmation.yes] || asksForConfirmation }
}
