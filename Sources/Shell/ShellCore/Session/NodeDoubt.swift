import ShellLanguage

/// What happens when a command uses a node that may not be the one that the user meant.
package enum NodeDoubt: Sendable {
  /// The first such command gets this warning.
  case warning(Warning)
  /// Every such command fails with this error.
  case refusal(ShellError)
  /// Like `refusal`, after a script has failed to switch to another cluster or user.
  case failedSwitch(ShellError)
}
