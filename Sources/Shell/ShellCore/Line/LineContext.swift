import ShellSyntax

/// The facts about a line that its words don't show. They belong to the line and not to the session's settings, because
/// a background job outlives its line.
package struct LineContext: Sendable {
  package enum Syntax: Sendable {
    case own
    /// Written for Bash, as `etch get /a` or `etcdctl get /a`.
    case etchInBash, etcdctlInBash
  }

  package var syntax = Syntax.own
  /// True for the part of the line before `| put KEY`.
  package internal(set) var feedsPut = false
  /// True for the part of the line before `| each`.
  var feedsLoop = false
  /// True if the line sends the command's output to a file, directly or through programs.
  var feedsFile = false

  /// True if the script branches on the command's "no". A command such as `diff` then fails for it.
  package var wantsAnswer = false
  /// True in a condition and before `||`, where the prompt must not answer for a name that it has guessed.
  var decidesBranch = false
  package internal(set) var streams = Streams()

  package var isForEtcdctl: Bool { syntax == .etcdctlInBash }

  /// True if a loop, a file or an export gets the keys that the command selects. It then has the guards of a write.
  func selectsForWrite(in command: Command) -> Bool { feedsLoop || feedsFile || command.effects.contains(.backsUp) }
}
