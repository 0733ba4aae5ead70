import Connections
import ShellLanguage
import ShellOutput

/// The way in which a script's writes reach the cluster.
package enum WriteMode: Sendable, Equatable {
  case direct
  /// Consecutive writes are sent together.
  case batched
  /// Writes are collected, and committed in one transaction at the end.
  case atomic
  /// Writes are collected, and only shown at the end. With `runsKeptPrograms`, programs that `let` captures still run.
  case dryRun(isAtomic: Bool = false, runsKeptPrograms: Bool = false)

  package var isHeldBack: Bool { self != .direct && self != .batched }
  package var isDryRun: Bool { isHeldBack && self != .atomic }
  package var isAtomic: Bool { if case .dryRun(let isAtomic, _) = self { isAtomic } else { self == .atomic } }
  package var runsKeptPrograms: Bool { if case .dryRun(_, true) = self { true } else { false } }
}

/// The messages that `--warnings-as-errors` turns into errors. The raw values are those of `:set`.
package enum WarningsAsErrors: String, CaseIterable, Sendable {
  case on, off
  /// Also the notes about a possible mistake.
  case all
}

/// The settings that `:set` changes, and the names defined by `alias` and `context`.
package struct Settings: Sendable {
  package var format = OutputFormat.simple
  package var isHex = false
  package internal(set) var showsTiming = false
  package var isReadOnly = false
  /// True if the user, rather than a context, turned on read-only mode, so that it survives switching clusters.
  package var staysReadOnly = false
  package var keepsGoing = false
  /// Adds checks that a correct job can fail, such as for the unknown columns of a CSV file.
  package var isStrict = false
  package var warningsAsErrors = WarningsAsErrors.off
  /// Gives wildcards, quotes and a final slash in a script's key names the meaning that they have at the prompt.
  package var expandsPatterns = false
  /// Prints each line of a script before it runs.
  package var echoes = false
  /// Turns masking off, except for the history and login passwords.
  package var showsSecrets = false
  /// Prints a line with the status after each command of a script.
  package var showsFrames = false
  package var writes = WriteMode.direct
  package var isColored = true
  /// Lays out JSON, protobuf and Kubernetes objects on a terminal.
  package var decodesValues = true
  /// Shows output in a pager if it doesn't fit on the screen.
  var isPaging = true
  /// The names defined by `alias`, with their words as they were read. The first of those is a command.
  package var aliases: [String: [Word]] = [:]
  /// The names defined by `context`.
  package var contexts: [String: Connection] = [:]

  package init() {}

  package var treatsWarningsAsErrors: Bool { warningsAsErrors != .off }
}
