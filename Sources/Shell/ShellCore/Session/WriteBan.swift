import EtcdAPI
import ShellFlags
import ShellLanguage

/// The reason why a command may not change the cluster.
package enum WriteBan: Sendable {
  case readOnly
  /// `at` has moved the session to a past revision.
  case past(revision: Int64)
  /// The command itself has `--rev`.
  case revisionFlag(revision: Int64)
  /// An enclosing command such as `every` forbids writes, with this error.
  case imposed(ShellError)

  /// The error for any write in the current task, including writes in nested commands and sourced files.
  @TaskLocal private static var current: ShellError?

  /// Nil if commands may write.
  package init?(_ settings: Settings, _ viewpoint: Viewpoint) {
    if let refusal = Self.current {
      self = .imposed(refusal)
    } else if settings.isReadOnly, !settings.writes.isDryRun {
      self = .readOnly
    } else if viewpoint.revision != 0 {
      self = .past(revision: viewpoint.revision)
    } else {
      return nil
    }
  }

  /// The ban for a running command, which may learn only now that it is going to write. Nil if it may write.
  package init?(for invocation: Invocation) {
    self.init(invocation.session.settings, invocation.viewpoint)
    if case .past(let revision) = self, invocation.isGiven(Revision.read) { self = .revisionFlag(revision: revision) }
  }

  package static func imposing(_ refusal: ShellError, during body: () async throws -> Void) async rethrows {
    try await $current.withValue(refusal, operation: body)
  }

  package func refusal(of command: Command, _ mode: Session.Mode) -> ShellError {
    let name = command.name
    var error: ShellError
    switch self {
    case .imposed(let refusal): return refusal
    case .readOnly:
      error = ShellError(
        "\(name) can modify the cluster, but this session is read-only")
      if mode == .oneShot {
        error.remedy = "to allow writes, use `etch … -c ':set readonly off' -c COMMAND`"
      } else {
        error.remedy = "to allow writes, turn off read-only mode"
        error.commands = [":set readonly off"]
      }
    case .past(let revision), .revisionFlag(let revision):
      if case .past = self {
        error = ShellError("\(name) cannot write while viewing past revision \(revision)")
        error.remedy = "return to the current revision"
        error.commands = ["at now"]
      } else {
        error = ShellError("\(name) cannot write while reading past revision \(revision)")
        error.remedy = "remove --rev, which applies only to reads"
      }
    }
    error.status = ExitStatus.unsupported
    return error
  }
}
